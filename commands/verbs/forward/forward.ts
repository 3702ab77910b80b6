/** `forward`: opens a tunnel from this machine's loopback address to a TCP port of a service. */
import { once } from "node:events";
import { createServer, type Socket } from "node:net";

import { print, report } from "../../common/print";
import { messageOf } from "../../common/process";
import { findContainer, findService } from "../../inspect/services";
import { withView } from "../../inspect/swarm";
import type { Source } from "../../pulumi/cli";
import { currentCluster } from "../../pulumi/current-cluster";
import { listen, LOOPBACK } from "./listen";
import { Target } from "./target";

/** Each connection takes memory on the node, which a client that leaks connections must not use up. */
const MAX_CONNECTIONS = 50;

/** `forward`: listens on this machine, and forwards each connection to a port of the service, until Ctrl-C. */
export async function main(source: Source, name: string, port: number): Promise<void> {
  const cluster = await currentCluster(source);
  await withView(cluster, "services", async (session, swarm) => {
    const service = findService(swarm, name);
    const target = new Target(session, service.Spec.Name, port, findContainer(cluster, swarm, service));
    // Report a wrong port now, because a client would only see a closed connection.
    (await target.connect()).close();

    const server = createServer({ allowHalfOpen: true, noDelay: true }, client => void serve(client, target));
    server.maxConnections = MAX_CONNECTIONS;
    server.on("drop", () =>
      report(`A connection was refused, because ${MAX_CONNECTIONS} are open. Close some connections.`),
    );

    const localPort = await listen(server, port);
    target.keepLogin();
    if (localPort !== port)
      report(`Port ${port} of this machine is taken or reserved, so connect to port ${localPort}.`);
    print(`Forwarding ${LOOPBACK}:${localPort} to ${target.title}. Press Ctrl-C to stop.\n`);
    await once(server, "close").finally(() => server.close());
  });
}

/** Forwards one client's connection. A failure is reported, and does not end the tunnel. */
async function serve(client: Socket, target: Target): Promise<void> {
  // A client may reset its connection at any time, which is no failure of the tunnel.
  client.on("error", () => undefined);
  try {
    const relay = await target.connect();
    await relay.serve(client);
  } catch (error) {
    report(`A connection has failed: ${messageOf(error)}`);
  } finally {
    client.destroySoon();
  }
}
