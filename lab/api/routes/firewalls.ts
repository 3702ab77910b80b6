/** The API routes for cloud firewalls: `/v2/firewalls`. A firewall can only be replaced as a whole, not rule by rule. */
import { randomUUID } from "node:crypto";

import { Type } from "@fastify/type-provider-typebox";

import { timestamp } from "../actions";
import type { App, Context } from "../context";
import { existing, unprocessable } from "../errors";
import { FirewallBody, readFirewall } from "../firewall-input";
import { PageQuery, paginate } from "../paging";
import type { FirewallRecord } from "../records";
import { firewallShape } from "../shapes";
import type { Store } from "../store";

/** The parameters of a path with a firewall's id. */
const FirewallParams = Type.Object({ id: Type.String() });

/** Returns the firewall with this id. @throws 404 if there is none. */
function requireFirewall(store: Store, id: string): FirewallRecord {
  return existing(store.firewalls.get(id));
}

/** Serves firewalls: create, list, get, replace, delete. */
export function firewallRoutes(app: App, context: Context): void {
  const { store, firewalls, behaviour } = context;
  const refuseNewTags = (content: ReturnType<typeof readFirewall>) => {
    const inRules = [...content.inbound, ...content.outbound].flatMap(({ target }) => target.tags ?? []);
    const tag = [...content.tags, ...inRules].find(name => behaviour.isLagging("newResourceLagMs", name));
    if (tag !== undefined) throw unprocessable(`tag ${tag} does not exist`);
    return content;
  };
  const params = FirewallParams;
  const changed = (): void => {
    store.changed();
    firewalls.changed();
  };

  app.post("/v2/firewalls", { schema: { body: FirewallBody } }, (request, reply) => {
    const firewall: FirewallRecord = {
      id: randomUUID(),
      ...refuseNewTags(readFirewall(store, request.body)),
      createdAt: timestamp(),
    };
    store.firewalls.put(firewall);
    changed();
    return reply.code(202).send({ firewall: firewallShape(context, firewall) });
  });

  app.get("/v2/firewalls", { schema: { querystring: PageQuery } }, request =>
    paginate(request, "firewalls", store.firewalls.all(), firewall => firewallShape(context, firewall)),
  );

  app.get("/v2/firewalls/:id", { schema: { params } }, request => ({
    firewall: firewallShape(context, requireFirewall(store, request.params.id)),
  }));

  app.put("/v2/firewalls/:id", { schema: { params, body: FirewallBody } }, request => {
    const firewall = requireFirewall(store, request.params.id);
    Object.assign(firewall, refuseNewTags(readFirewall(store, request.body, firewall)));
    changed();
    return { firewall: firewallShape(context, firewall) };
  });

  app.delete("/v2/firewalls/:id", { schema: { params } }, (request, reply) => {
    store.firewalls.delete(requireFirewall(store, request.params.id).id);
    changed();
    return reply.code(204).send();
  });
}
