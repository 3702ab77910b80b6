/**
 * The API routes under `/v2/projects`, and the resources in projects. In a path, the id `default` means the default project.
 */
import { randomUUID } from "node:crypto";

import { Type } from "@fastify/type-provider-typebox";

import { timestamp } from "../actions";
import { type App, baseOf, type Context } from "../context";
import { ApiError, existing } from "../errors";
import { PageQuery, paginate } from "../paging";
import { findProject, type ProjectResource, projectResources } from "../projects";
import type { ProjectRecord } from "../records";
import { projectShape, type Shape } from "../shapes";

const CreateBody = Type.Object({
  name: Type.String({ minLength: 1 }),
  purpose: Type.String({ minLength: 1 }),
});

/**
 * The resource types that DigitalOcean's Projects API accepts, spelled as in its error message. The API calls a reserved IP
 * `FloatingIp`, but also accepts `reservedip`.
 */
const KINDS =
  "AppPlatformApp Bucket Database Domain DomainRecord Droplet Firewall FloatingIp Image Kubernetes LoadBalancer " +
  "MarketplaceApp Saas Volume";
const ACCEPTED_KINDS = new Set(["reservedip", "space", "dbaas", ...KINDS.toLowerCase().split(" ")]);

/** Serves projects (create, list, get, delete) and their resources (list, move into a project). */
export function projectRoutes(app: App, context: Context): void {
  const { store, behaviour } = context;
  const params = Type.Object({ id: Type.String() });
  const find = (id: string): ProjectRecord => existing(findProject(store, id));
  const resourcesOf = ({ id }: ProjectRecord) =>
    projectResources(store).filter(({ project }) => project.id === id);

  app.post("/v2/projects", { schema: { body: CreateBody } }, (request, reply) => {
    const { name, purpose } = request.body;
    if (store.projects.all().some(other => other.name === name))
      throw new ApiError(409, "name is already in use");
    const project: ProjectRecord = {
      id: randomUUID(),
      name,
      purpose,
      isDefault: false,
      createdAt: timestamp(),
    };
    store.projects.put(project);
    store.changed();
    return reply.code(201).send({ project: projectShape(project) });
  });

  app.get("/v2/projects", { schema: { querystring: PageQuery } }, request => {
    const all = store.projects.all();
    return paginate(request, "projects", all, projectShape);
  });

  app.get("/v2/projects/:id", { schema: { params } }, request => ({
    project: projectShape(find(request.params.id)),
  }));

  app.delete("/v2/projects/:id", { schema: { params } }, (request, reply) => {
    const project = find(request.params.id);
    if (project.isDefault) throw new ApiError(412, "cannot delete the default project");
    // According to the DigitalOcean provider's authors, DigitalOcean refuses to delete a project for a while after its last
    // resource was moved out.
    const leaving = Date.now() - (project.resourceLeftAt ?? 0) < behaviour.current.membersMs;
    if (leaving || resourcesOf(project).length > 0) {
      throw new ApiError(412, "cannot delete a project with resources. move or remove the resources first");
    }
    store.projects.delete(project.id);
    store.changed();
    return reply.code(204).send();
  });

  app.get("/v2/projects/:id/resources", { schema: { params, querystring: PageQuery } }, request => {
    const all = resourcesOf(find(request.params.id));
    const base = baseOf(request);
    return paginate(request, "resources", all, resource => resourceShape(resource, base, "ok"));
  });

  const AssignBody = Type.Object({ resources: Type.Array(Type.String(), { minItems: 1 }) });
  app.post("/v2/projects/:id/resources", { schema: { params, body: AssignBody } }, request => {
    const project = find(request.params.id);
    const base = baseOf(request);
    const all = new Map(projectResources(store).map(resource => [resource.urn, resource]));
    const requested = request.body.resources.map(urn => ({ urn, resource: all.get(canonicalUrn(urn)) }));
    const moving = requested.flatMap(({ resource }) =>
      resource?.project.id === project.id ? [] : (resource ?? []),
    );
    if (moving.some(({ held }) => held)) {
      throw new ApiError(
        412,
        "Cannot move a Reserved IP with an associated Droplet. Move the Droplet instead",
      );
    }
    const to = { id: project.id, since: timestamp() };
    const resources = requested.map(({ urn, resource }) => {
      if (resource === undefined) return { urn, status: "not_found" };
      if (resource.project.id === project.id) return resourceShape(resource, base, "already_assigned");
      resource.move(to);
      const from = store.projects.get(resource.project.id);
      if (from !== undefined) from.resourceLeftAt = Date.now();
      return resourceShape({ ...resource, project: to }, base, "assigned");
    });
    store.changed();
    return { resources };
  });
}

/** Returns the canonical form of a resource's URN. @throws 400 if the Projects API does not accept the resource type. */
function canonicalUrn(urn: string): string {
  const [, kind = "", id = ""] = /^do:([a-z]+):(.+)$/.exec(urn) ?? [];
  if (!ACCEPTED_KINDS.has(kind)) {
    throw new ApiError(400, `resource types must be one of the following: ${KINDS}`);
  }
  return kind === "reservedip" ? `do:floatingip:${id}` : urn;
}

function resourceShape({ urn, path, project }: ProjectResource, base: string, status: string): Shape {
  return { urn, assigned_at: project.since, links: { self: `${base}/v2/${path}` }, status };
}
