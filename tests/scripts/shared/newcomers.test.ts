import { createSocket, type Socket } from "node:dgram";
import { type AddressInfo, createServer, type Server } from "node:net";

import { FakeHost } from "../helpers/fake-host";
import { ROLE_REPORT, roster, variables } from "../helpers/pool-input";

/** An address at which only the ports that a test opens answer. */
const NEW = "127.0.0.77";
const KNOWN = { "digitalocean-swarm.node": "node-1", "digitalocean-swarm.availability": "active" };
const open: (Server | Socket)[] = [];
afterEach(() => {
  for (const one of open.splice(0)) one.close();
});

async function tcp(port = 0): Promise<number> {
  const server = createServer(socket => socket.destroy());
  open.push(server);
  await new Promise<void>(resolve => server.listen(port, NEW, resolve));
  return (server.address() as AddressInfo).port;
}
/** Opens a UDP port that answers the cluster's port check, and returns it. With `deaf` the port is open, but silent. */
async function udp(port = 0, deaf = false): Promise<number> {
  const socket = createSocket("udp4");
  open.push(socket);
  socket.on("message", (question, from) => {
    if (!deaf && question.toString() === "digitalocean-swarm the-cluster?")
      socket.send("!", from.port, from.address);
  });
  await new Promise<void>(resolve => socket.bind(port, NEW, resolve));
  return socket.address().port;
}

/** Reconciles three nodes: `new`, the manager `me` that checks, and `known`, which has a name. The last two are unreachable. */
function look(host: FakeHost, gossip: number, dataPath: number) {
  host.manager("the-cluster", "me").node("me", { Address: "127.0.0.78" });
  host.node("known", { Address: "127.0.0.79", labels: KNOWN }).node("new", { Address: NEW });
  const text = roster({ nodeId: "me" }, { nodeId: "known" }, { nodeId: "new" });
  return host.run(
    "reconcile-pool",
    { ...variables("worker", text), DATA_PATH_PORT: dataPath },
    { bounds: { WAIT_SECONDS: 4 }, env: { GOSSIP_PORT: String(gossip) } },
  );
}

test("a new node passes if its ports respond; the manager itself and nodes with a name are not checked", async () => {
  const gossip = await tcp();
  await udp(gossip);
  expect(await look(new FakeHost(), gossip, await udp())).toEqual({
    code: 0,
    stdout: ROLE_REPORT,
    stderr: "",
  });
});

describe("a closed port is an error that names node and port", () => {
  const refused = async (gossip: number, dataPath: number) => {
    const host = new FakeHost();
    const { code, stderr } = await look(host, gossip, dataPath);
    expect([code, host.engine.changes]).toEqual([1, []]);
    return /web-0: error: does not reach: ([^.]*\.[^.]*\.[^.]*\.[^.]*)\. The cloud firewall/.exec(
      stderr,
    )?.[1];
  };

  test("by TCP", async () => {
    const gossip = await udp();
    expect(await refused(gossip, await udp())).toBe(`node-2 (${NEW}) ${gossip}/tcp`);
  });

  test("by UDP, whether nobody responds or the kernel refuses", async () => {
    const gossip = await tcp();
    await udp(gossip, true);
    const port = await udp();
    (open.pop() as Socket).close();
    expect(await refused(gossip, port)).toBe(`node-2 (${NEW}) ${gossip}/udp ${port}/udp`);
  });
});

test("if the data path does not use the advertised address, its port is not checked", async () => {
  const gossip = await tcp();
  await udp(gossip);
  expect(await look(new FakeHost(), gossip, 0)).toMatchObject({ code: 0 });
});
