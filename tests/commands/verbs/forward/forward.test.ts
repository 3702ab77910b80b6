import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server } from "node:net";
import { text } from "node:stream/consumers";

import { Ssh } from "../../../../commands/remote/ssh";
import { tcpPort } from "../../../../commands/usage/options";
import { listen } from "../../../../commands/verbs/forward/listen";
import { Relay } from "../../../../commands/verbs/forward/relay";
import { needing } from "../../../needs";
import { FakePrograms } from "../../helpers/fake-programs";
import { CLUSTER } from "../../helpers/fixtures";

const servers: Server[] = [];
afterEach(() => servers.splice(0).forEach(server => server.close()));

function newServer(): Server {
  const server = createServer({ allowHalfOpen: true });
  servers.push(server);
  return server;
}

async function portOf(server: Server, host = "127.0.0.1"): Promise<number> {
  await once(server.listen(0, host), "listening");
  return (server.address() as AddressInfo).port;
}

const localDatabase = () => newServer().on("connection", client => client.destroy());

test("tunnels listen only on loopback: the first on the service's port, and the next on others", async () => {
  const former = newServer();
  const port = await portOf(former);
  await once(former.close(), "close");

  const ports: number[] = [];
  for (const server of [localDatabase(), localDatabase(), localDatabase()]) {
    ports.push(await listen(server, port));
    expect(server.address()).toMatchObject({ address: "127.0.0.1", port: ports.at(-1) });
  }
  expect([ports[0], new Set(ports).size]).toEqual([port, 3]);
});

needing("ipv6")("a port that a local database serves is avoided, even if it could be bound", async () => {
  const port = await portOf(localDatabase(), "::1");
  expect(await listen(newServer(), port)).not.toBe(port);
});

test.each(["0", "65536", "15432:5432", "53/udp", ""])("%j is refused as a port", typed => {
  expect(() => tcpPort(typed)).toThrow("such as 5432");
});

/** Sends a request through a relay whose `ssh` is this script, and returns the response. */
async function request(script: string): Promise<string> {
  const fake = new FakePrograms({ ssh: `read -r modules; ${script}` });
  return Ssh.within(CLUSTER, async ssh => {
    const server = newServer();
    const port = await portOf(server);
    const relay = await Relay.open(ssh, { node: "web-0", id: "c1" }, 5432);
    const served = new Promise(resolve => server.on("connection", client => resolve(relay.serve(client))));
    const [response] = await Promise.all([text(connect(port, "127.0.0.1").end("query")), served]);
    return response;
  }).finally(() => fake.remove());
}

test("a client gets all of the server's output, and none of the login's", async () => {
  expect(await request(String.raw`printf 'Welcome\ndigitalocean-swarm: connected\nhello ' | cat; cat`)).toBe(
    "hello query",
  );
});

test.each([
  ["echo 'its task has exited' >&2; exit 1", "its task has exited"],
  [
    "echo 'digitalocean-swarm: connected'; cat; echo 'mux_client_request_session: refused' >&2; exit 255",
    "the SSH connection was lost",
  ],
])("a relay that fails gives the reason (%#)", async (script, reason) => {
  await expect(request(script)).rejects.toThrow(reason);
});
