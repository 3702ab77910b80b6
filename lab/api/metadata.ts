/**
 * The metadata service, which droplets reach at 169.254.169.254. It returns a droplet's own id, host name and user data. It
 * identifies the droplet by the request's source address, and responds with 404 to any other client.
 */
import type { App, Context } from "./context";

const ENTRIES = { id: "id", hostname: "name", "user-data": "userData" } as const;

/** Adds the metadata service's routes to `app`, which must be a separate server from the API. */
export function metadataRoutes(app: App, { store }: Context): void {
  for (const [entry, property] of Object.entries(ENTRIES)) {
    app.get(`/metadata/v1/${entry}`, (request, reply) => {
      const holder = store.reservedIps.get(request.ip)?.dropletId;
      const droplet = store.droplets
        .all()
        .find(({ id, publicAddress }) => publicAddress === request.ip || id === holder);
      if (droplet === undefined || droplet.hostless === true) return reply.code(404).send("not found");
      return reply.send(String(droplet[property]));
    });
  }
}
