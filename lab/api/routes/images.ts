/** The API routes under `/v2/images`, and the snapshots of a droplet. */
import { Type } from "@fastify/type-provider-typebox";

import type { App, Context } from "../context";
import { existing } from "../errors";
import { allImages, findImage, hostSnapshot, snapshotImage } from "../images";
import { PageQuery, paginate } from "../paging";
import { DropletParams, requireDroplet } from "./droplets";

/** Serves images: list, get, delete. `droplet-actions.ts` makes snapshots. */
export function imageRoutes(app: App, { store, hosts }: Context): void {
  const ImagesQuery = Type.Object({
    ...PageQuery.properties,
    type: Type.Optional(Type.Literal("distribution")),
    private: Type.Optional(Type.Boolean()),
  });
  app.get("/v2/images", { schema: { querystring: ImagesQuery } }, request => {
    const { type, private: own } = request.query;
    // Every public image in the lab is a Linux distribution, so `type=distribution` selects exactly the public images.
    const chosen = allImages(store).filter(image => (image.public ? own !== true : type === undefined));
    return paginate(request, "images", chosen);
  });

  const params = Type.Object({ key: Type.String() });
  app.get("/v2/images/:key", { schema: { params } }, request => {
    const image = existing(findImage(store, request.params.key));
    return { image };
  });

  app.delete("/v2/images/:key", { schema: { params } }, async (request, reply) => {
    const snapshot = existing(store.snapshots.get(Number(request.params.key)));
    await hosts.removeSnapshot(hostSnapshot(snapshot.id));
    store.snapshots.delete(snapshot.id);
    store.changed();
    return reply.code(204).send();
  });

  app.get(
    "/v2/droplets/:id/snapshots",
    { schema: { params: DropletParams, querystring: PageQuery } },
    request => {
      const droplet = requireDroplet(store, request.params.id);
      const all = store.snapshots.all().filter(({ dropletId }) => dropletId === droplet.id);
      return paginate(request, "snapshots", all, snapshotImage);
    },
  );
}
