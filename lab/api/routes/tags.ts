/** The API routes under `/v2/tags`, and the tags of droplets and volumes. */
import { type Static, Type } from "@fastify/type-provider-typebox";

import type { App, Context } from "../context";
import { existing, notFound, unprocessable } from "../errors";
import { PageQuery, paginate } from "../paging";
import type { DropletRecord, TagRecord, VolumeRecord } from "../records";
import { tagShape } from "../shapes";
import { ensureTag } from "../tagging";

const Resources = Type.Object({
  resources: Type.Array(
    Type.Object({
      resource_id: Type.Union([Type.String(), Type.Integer()]),
      resource_type: Type.String(),
    }),
    { minItems: 1 },
  ),
});

/**
 * Serves tags: create, list, get, delete, add to resources, and remove from them. A droplet's tags decide which firewalls apply
 * to it.
 */
export function tagRoutes(app: App, context: Context): void {
  const { store, firewalls, behaviour } = context;
  const params = Type.Object({ name: Type.String() });
  const find = (name: string): TagRecord => existing(store.tags.get(name));
  const resources = (body: Static<typeof Resources>): (DropletRecord | VolumeRecord)[] =>
    body.resources.map(({ resource_id, resource_type }) => {
      if (resource_type !== "droplet" && resource_type !== "volume") {
        throw unprocessable(`the lab does not support tags on resources of type ${resource_type}`);
      }
      const found =
        resource_type === "droplet"
          ? store.droplets.get(Number(resource_id))
          : store.volumes.get(String(resource_id));
      if (found === undefined) throw notFound();
      return found;
    });
  const changed = (): void => {
    store.changed();
    firewalls.changed();
  };

  app.post("/v2/tags", { schema: { body: Type.Object({ name: Type.String() }) } }, (request, reply) => {
    // The DigitalOcean provider creates a tag each time that it tags a droplet, so it is not an error if the tag exists.
    if (!store.tags.get(request.body.name)) behaviour.startLag("newResourceLagMs", request.body.name);
    const tag = ensureTag(store, request.body.name);
    return reply.code(201).send({ tag: tagShape(context, tag) });
  });

  app.get("/v2/tags", { schema: { querystring: PageQuery } }, request =>
    paginate(request, "tags", store.tags.all(), tag => tagShape(context, tag)),
  );

  app.get("/v2/tags/:name", { schema: { params } }, request => ({
    tag: tagShape(context, find(request.params.name)),
  }));

  app.delete("/v2/tags/:name", { schema: { params } }, (request, reply) => {
    const { name } = find(request.params.name);
    const others = (tags: readonly string[]): string[] => tags.filter(tag => tag !== name);
    store.tags.delete(name);
    for (const tagged of [...store.droplets.all(), ...store.volumes.all()]) tagged.tags = others(tagged.tags);
    for (const firewall of store.firewalls.all()) {
      firewall.tags = others(firewall.tags);
      for (const { target } of [...firewall.inbound, ...firewall.outbound]) {
        if (target.tags !== undefined) target.tags = others(target.tags);
      }
    }
    changed();
    return reply.code(204).send();
  });

  app.post("/v2/tags/:name/resources", { schema: { params, body: Resources } }, (request, reply) => {
    const { name } = find(request.params.name);
    for (const found of resources(request.body)) found.tags = [...new Set([...found.tags, name])];
    changed();
    return reply.code(204).send();
  });

  app.delete("/v2/tags/:name/resources", { schema: { params, body: Resources } }, (request, reply) => {
    const { name } = find(request.params.name);
    for (const found of resources(request.body)) found.tags = found.tags.filter(tag => tag !== name);
    changed();
    return reply.code(204).send();
  });
}
