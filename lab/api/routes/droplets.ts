/** The API routes under `/v2/droplets`: reading and deleting. Creating is in `droplet-create.ts`. */
import { Type } from "@fastify/type-provider-typebox";

import type { App, Context } from "../context";
import { existing, unprocessable } from "../errors";
import { PageQuery, paginate } from "../paging";
import type { DropletRecord } from "../records";
import { dropletShape } from "../shapes";
import type { Store } from "../store";

/** The parameters of a path with a droplet's id. */
export const DropletParams = Type.Object({ id: Type.Integer() });

/** Returns the droplet with this id. @throws 404 if there is none. */
export function requireDroplet(store: Store, id: number): DropletRecord {
  return existing(store.droplets.get(id));
}

/** Serves droplets: list, get, delete. */
export function dropletRoutes(app: App, context: Context): void {
  const { store, machines } = context;
  const ListQuery = Type.Object({
    ...PageQuery.properties,
    tag_name: Type.Optional(Type.String()),
    type: Type.Optional(Type.Union([Type.Literal("droplets"), Type.Literal("gpus")])),
  });
  const withTag = (tag: string): DropletRecord[] =>
    store.droplets.all().filter(droplet => droplet.tags.includes(tag));
  // A client that lost its connection may repeat the DELETE while the droplet is being removed. The repeat succeeds too.
  const remove = (droplet: DropletRecord): void => {
    if (!droplet.deleting) machines.remove(droplet);
  };

  app.get("/v2/droplets", { schema: { querystring: ListQuery } }, request => {
    const { tag_name, type } = request.query;
    if (tag_name !== undefined && type !== undefined)
      throw unprocessable("type cannot be combined with tag_name");

    // DigitalOcean lists GPU droplets only with `type=gpus`, and then lists no other droplets.
    const all = (tag_name === undefined ? store.droplets.all() : withTag(tag_name)).filter(
      ({ size }) => size.startsWith("gpu-") === (type === "gpus"),
    );
    return paginate(request, "droplets", all, droplet => dropletShape(context, droplet));
  });

  app.get("/v2/droplets/:id", { schema: { params: DropletParams } }, request => {
    return { droplet: dropletShape(context, requireDroplet(store, request.params.id)) };
  });

  app.delete("/v2/droplets/:id", { schema: { params: DropletParams } }, (request, reply) => {
    remove(requireDroplet(store, request.params.id));
    return reply.code(204).send();
  });
}
