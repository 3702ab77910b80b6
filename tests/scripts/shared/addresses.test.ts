/** A node is promoted only if its advertised address leads to that node. */
import { createSocket, type Socket } from "node:dgram";

import { FakeHost } from "../helpers/fake-host";
import { roster, variables } from "../helpers/pool-input";

const SOURCE = "127.0.0.81";
const OTHER = "127.0.0.82";
let responder: Socket | undefined;
afterEach(() => {
  responder?.close();
  responder = undefined;
});

/** Promotes a worker that connects from SOURCE. @param reply - What the host at OTHER replies to a port check. */
async function promote(address: string, reply?: string) {
  const socket = (responder = createSocket("udp4"));
  socket.on("message", (_, from) => reply && socket.send(reply, from.port, from.address));
  await new Promise<void>(resolve => socket.bind(0, OTHER, resolve));

  const host = new FakeHost().manager();
  host.node("new", { Address: SOURCE, labels: { "digitalocean-swarm.node": "node-0" } });
  const ROSTER = roster({ nodeId: "new" }).map(entry => ({ ...entry, address }));
  const { code, stderr } = await host.run("reconcile-pool", variables("manager", ROSTER), {
    bounds: { WAIT_SECONDS: 4 },
    env: { GOSSIP_PORT: String(socket.address().port) },
  });
  return { code, stderr, role: host.engine.node("new").Spec.Role };
}

test.each([
  ["connects from that address", SOURCE, undefined],
  ["is behind NAT, and replies at that address", OTHER, "!node-0"],
])("a node is promoted if it %s", async (_, address, reply) => {
  expect(await promote(address, reply)).toMatchObject({ code: 0, role: "manager" });
});

test.each([
  ["another node replies", "!node-1"],
  ["nobody replies", undefined],
])("a node stays a worker if %s at its address", async (_, reply) => {
  const { code, stderr, role } = await promote(OTHER, reply);
  expect([code, role]).toEqual([1, "worker"]);
  expect(stderr).toContain(`does not respond at its address ${OTHER}. It connects from ${SOURCE}.`);
});
