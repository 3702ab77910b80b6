/**
 * The API routes under `/v2/vpc_nat_gateways`. A NAT gateway lets droplets without a public network make outbound
 * connections. The lab only allows that traffic, and does not translate addresses.
 */
import { randomUUID } from "node:crypto";

import { Type } from "@fastify/type-provider-typebox";

import { timestamp } from "../actions";
import type { App, Context } from "../context";
import { ApiError, unprocessable } from "../errors";
import type { NatGatewayRecord } from "../records";

const body = Type.Object({
  name: Type.String(),
  type: Type.Literal("PUBLIC"),
  region: Type.String(),
  size: Type.Integer({ minimum: 1 }),
  vpcs: Type.Array(Type.Object({ vpc_uuid: Type.String(), default_gateway: Type.Optional(Type.Boolean()) })),
});
const params = Type.Object({ id: Type.String() });

/** Serves NAT gateways: create, get, delete. */
export function natGatewayRoutes(app: App, { store, firewalls }: Context): void {
  const find = (id: string): NatGatewayRecord => {
    const gateway = store.natGateways.get(id);
    // The DigitalOcean provider detects a deleted gateway by this exact message.
    if (!gateway) throw new ApiError(404, `nat gateway with id ${id} not found`);
    return gateway;
  };

  app.post("/v2/vpc_nat_gateways", { schema: { body } }, (request, reply) => {
    if (request.body.vpcs.some(vpc => store.vpcs.get(vpc.vpc_uuid)?.region !== request.body.region))
      throw unprocessable("The VPC must be in the same region as the NAT gateway.");
    const gateway = {
      ...request.body,
      id: randomUUID(),
      state: "ACTIVE",
      egresses: {},
      created_at: timestamp(),
    };
    store.natGateways.put(gateway);
    store.changed();
    firewalls.changed();
    return reply.code(202).send({ vpc_nat_gateway: gateway });
  });

  app.get("/v2/vpc_nat_gateways/:id", { schema: { params } }, request => ({
    vpc_nat_gateway: find(request.params.id),
  }));

  app.delete("/v2/vpc_nat_gateways/:id", { schema: { params } }, (request, reply) => {
    store.natGateways.delete(find(request.params.id).id);
    store.changed();
    firewalls.changed();
    return reply.code(204).send();
  });
}
