/** An API endpoint with two accounts, between which the token chooses, as at DigitalOcean. */
import { once } from "node:events";
import { createServer, request } from "node:http";
import type { AddressInfo } from "node:net";

import { createApi } from "../../../../../lab/api/server";
import { NoHosts } from "../../../../../lab/hosts/none";
import type { World } from "../../../runner/world";

export interface TwoAccounts {
  readonly endpoint: string;
  /** The requests that the other account has got, such as `GET /v2/account`. */
  readonly otherRequests: string[];
}

/** Serves the lab's account to one token, and an empty account without machines to all others, until the scenario ends. */
export async function serveTwoAccounts(world: World, tokenOfLab: string): Promise<TwoAccounts> {
  const other = await createApi({ hosts: new NoHosts(), publicRange: "198.51.100.0/24" });
  const otherEndpoint = await other.app.listen({ host: "127.0.0.1", port: 0 });
  const otherRequests: string[] = [];

  const server = createServer((incoming, outgoing) => {
    const { method, url = "", headers } = incoming;
    const isForLab = headers.authorization === `Bearer ${tokenOfLab}`;
    if (!isForLab) otherRequests.push(`${method} ${url}`);

    const target = new URL(url, isForLab ? world.lab.endpoint : otherEndpoint);
    const forwarded = request(target, { method, headers }, response =>
      response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers)),
    );
    incoming.pipe(forwarded.on("error", error => outgoing.destroy(error)));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");

  world.pollers.push({
    stop() {
      server.close().closeAllConnections();
      return other.close();
    },
  });
  return { endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, otherRequests };
}
