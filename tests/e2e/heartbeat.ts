/** A receiver of alerts, which droplets reach at the lab's gateway. */
import { once } from "node:events";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";

import type { World } from "./world";

/** It is fixed, so that a kept cluster reaches the receiver of the next run. Each lab has its own gateway. */
const PORT = 9445;
export const CHECK = "/ping/5f1e8c2a-secret-of-the-check";

export interface Ping {
  readonly time: number;
  readonly isFailure: boolean;
  readonly body: string;
}

/** Calls `act` with the ping URL, and the list to which the pings are added. */
export async function withHeartbeat(
  world: World,
  act: (url: string, pings: Ping[]) => Promise<void>,
): Promise<void> {
  const pings: Ping[] = [];
  const server = createServer((request, response) => {
    void text(request).then(body => {
      const isKnown = [CHECK, `${CHECK}/fail`].includes(request.url ?? "");
      if (isKnown) pings.push({ time: Date.now(), isFailure: request.url !== CHECK, body });
      response.writeHead(isKnown ? 200 : 404).end();
    });
  });
  const host = new URL(world.lab.dockerMirror).hostname;
  await once(server.listen(PORT, host), "listening");
  await act(`http://${host}:${PORT}${CHECK}`, pings).finally(() => server.close());
}
