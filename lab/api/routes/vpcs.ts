/** The API routes for VPCs: `/v2/vpcs`. */
import { Type } from "@fastify/type-provider-typebox";

import { requireRegion } from "../catalog";
import type { App, Context } from "../context";
import { ApiError, existing } from "../errors";
import { PageQuery, paginate } from "../paging";
import type { DropletRecord, VpcRecord } from "../records";
import { vpcShape } from "../shapes";
import { checkVpcName, createVpc } from "../vpcs";

const Name = Type.String({ pattern: "^[a-zA-Z0-9.-]+$", maxLength: 255 });
const Description = Type.String({ maxLength: 255 });
const CreateBody = Type.Object({
  name: Name,
  region: Type.String(),
  description: Type.Optional(Description),
  ip_range: Type.Optional(Type.String()),
});
const UpdateBody = Type.Object({
  name: Type.Optional(Name),
  description: Type.Optional(Description),
  default: Type.Optional(Type.Boolean()),
});

/** Serves VPCs: create, list, get, change, delete. */
export function vpcRoutes(app: App, context: Context): void {
  const { store, hosts, lanes, behaviour, addresses } = context;
  const params = Type.Object({ id: Type.String() });
  const find = (id: string): VpcRecord => existing(store.vpcs.get(id));
  const members = (vpc: VpcRecord): DropletRecord[] =>
    store.droplets.all().filter(droplet => droplet.vpcId === vpc.id);

  app.post("/v2/vpcs", { schema: { body: CreateBody } }, async (request, reply) => {
    const { name, region, description = "", ip_range } = request.body;
    requireRegion(region);
    const vpc = await createVpc(context, { name, region, description, range: ip_range });
    behaviour.startLag("newResourceLagMs", vpc.id);
    return reply.code(201).send({ vpc: vpcShape(vpc) });
  });

  app.get("/v2/vpcs", { schema: { querystring: PageQuery } }, request =>
    paginate(request, "vpcs", store.vpcs.all(), vpcShape),
  );

  app.get("/v2/vpcs/:id", { schema: { params } }, request => ({ vpc: vpcShape(find(request.params.id)) }));

  app.route({
    method: ["PUT", "PATCH"],
    url: "/v2/vpcs/:id",
    schema: { params, body: UpdateBody },
    handler: request => {
      const vpc = find(request.params.id);
      const { name = vpc.name, description = vpc.description, default: makeDefault } = request.body;
      checkVpcName(store, name, vpc);
      Object.assign(vpc, { name, description });
      // A request can make a VPC the default of its region. It stays the default until another VPC takes its place.
      if (makeDefault === true) {
        for (const other of store.vpcs.all()) {
          if (other.region === vpc.region) other.isDefault = other === vpc;
        }
      }
      store.changed();
      return { vpc: vpcShape(vpc) };
    },
  });

  app.delete("/v2/vpcs/:id", { schema: { params } }, async (request, reply) => {
    await lanes.run("vpcs", async () => {
      const vpc = find(request.params.id);
      if (vpc.isDefault) throw new ApiError(403, "Can not delete default VPCs");
      // DigitalOcean reportedly refuses to delete a VPC for a while after its last droplet was removed.
      const leaving = Date.now() - (vpc.memberLeftAt ?? 0) < behaviour.current.membersMs;
      const balanced = store.loadBalancers.all().some(({ vpcId }) => vpcId === vpc.id);
      if (leaving || balanced || members(vpc).length > 0)
        throw new ApiError(403, "Can not delete VPC with members");
      // The record is deleted first, so that no droplet can be created in the VPC while its network is being removed.
      store.vpcs.delete(vpc.id);
      try {
        await hosts.removeNetwork({ id: vpc.id, range: vpc.range });
      } catch (error) {
        store.vpcs.put(vpc);
        throw error;
      }
      addresses.forget(vpc.id);
      store.changed();
    });
    return reply.code(204).send();
  });
}
