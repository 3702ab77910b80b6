/** The API routes for load balancers: `/v2/load_balancers`. */
import { randomUUID } from "node:crypto";

import { type Static, Type } from "@fastify/type-provider-typebox";

import { timestamp } from "../actions";
import { newAddresses } from "../address-pools";
import { BalancerBody, nonEmpty, readBalancer } from "../balancers/input";
import type { LoadBalancerRecord } from "../balancers/record";
import { findRegion, requireRegion } from "../catalog";
import type { App, Context } from "../context";
import { existing, unprocessable } from "../errors";
import { PageQuery, paginate } from "../paging";
import { assignment } from "../projects";
import type { VpcRecord } from "../records";
import type { Shape } from "../shapes";
import { defaultVpc } from "../vpcs";

/** Serves load balancers: create, list, get, replace, delete. */
export function loadBalancerRoutes(app: App, context: Context): void {
  const { store, balancers, firewalls } = context;
  const params = Type.Object({ id: Type.String() });
  const find = (id: string): LoadBalancerRecord => existing(store.loadBalancers.get(id));
  const checkName = (name: string, self?: LoadBalancerRecord): void => {
    if (store.loadBalancers.all().some(other => other.name === name && other !== self))
      throw unprocessable("Load Balancer name must be unique per account");
  };

  app.post("/v2/load_balancers", { schema: { body: BalancerBody } }, async (request, reply) => {
    const { body } = request;
    const vpc = await vpcFor(context, body);
    checkName(body.name);
    const balancer: LoadBalancerRecord = {
      id: randomUUID(),
      name: body.name,
      content: readBalancer(store, body),
      region: vpc.region,
      vpcId: vpc.id,
      ...newAddresses(context, vpc),
      status: "new",
      hostId: store.newId(),
      project: assignment(store, nonEmpty(body.project_id)),
      createdAt: timestamp(),
    };
    store.loadBalancers.put(balancer);
    store.changed();
    firewalls.changed();
    balancers.boot(balancer);
    return reply.code(202).send({ load_balancer: loadBalancerShape(balancer) });
  });

  app.get("/v2/load_balancers", { schema: { querystring: PageQuery } }, request => {
    const all = store.loadBalancers.all();
    return paginate(request, "load_balancers", all, loadBalancerShape);
  });

  app.get("/v2/load_balancers/:id", { schema: { params } }, request => ({
    load_balancer: loadBalancerShape(find(request.params.id)),
  }));

  app.put("/v2/load_balancers/:id", { schema: { params, body: BalancerBody } }, request => {
    const balancer = find(request.params.id);
    const { name, region, vpc_uuid } = request.body;
    checkName(name, balancer);
    if ((nonEmpty(region) ?? balancer.region) !== balancer.region)
      throw unprocessable("region cannot be changed");
    if ((nonEmpty(vpc_uuid) ?? balancer.vpcId) !== balancer.vpcId)
      throw unprocessable("vpc_uuid cannot be changed");
    Object.assign(balancer, { name, content: readBalancer(store, request.body) });
    store.changed();
    balancers.changed();
    return { load_balancer: loadBalancerShape(balancer) };
  });

  app.delete("/v2/load_balancers/:id", { schema: { params } }, async (request, reply) => {
    await balancers.remove(find(request.params.id));
    firewalls.changed();
    return reply.code(204).send();
  });
}

async function vpcFor(context: Context, body: Static<typeof BalancerBody>): Promise<VpcRecord> {
  const { region = "", vpc_uuid = "" } = body;
  if (vpc_uuid === "") return defaultVpc(context, requireRegion(region).slug);
  const vpc = context.store.vpcs.get(vpc_uuid);
  if (vpc === undefined) throw unprocessable("the VPC does not exist");
  if (vpc.region !== (nonEmpty(region) ?? vpc.region)) throw unprocessable("the VPC is in another region");
  return vpc;
}

/** Returns the API response for a load balancer, with the fields that the DigitalOcean provider reads. */
function loadBalancerShape(balancer: LoadBalancerRecord): Shape {
  const { status, content } = balancer;
  return {
    id: balancer.id,
    ...content,
    // The API reports a load balancer's address only once the load balancer is active.
    ip: status === "active" ? balancer.publicAddress : "",
    status,
    created_at: balancer.createdAt,
    sticky_sessions: { type: "none" },
    region: findRegion(balancer.region),
    vpc_uuid: balancer.vpcId,
    project_id: balancer.project?.id,
    firewall: { allow: [], deny: [] },
    type: "REGIONAL",
    network: "EXTERNAL",
  };
}
