/** `forward` with the real psql. The database is on an internal network, and publishes no port. */
import * as assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { text } from "node:stream/consumers";

import { execa } from "execa";

import { ensurePrerequisites } from "../../../../lab/engine/prerequisites";
import { run, swarm } from "../../clients/commands";
import { DirectStack, onThreeNodes } from "../../clients/direct-stack";
import { loadImage } from "../../fixtures/public-images/images";
import { say } from "../../runner/make-world";
import type { World } from "../../runner/world";

const PSQL = {
  command: "psql",
  probe: "psql --version",
  package: "postgresql-client",
  why: "connects through `forward`",
};
const PASSWORD = "Vt8qLm2Xw9Rk4ZpN";
/** More than the ten sessions that sshd allows in one login. */
const CLIENTS = 25;

export const FORWARD = onThreeNodes(
  "forward: psql reaches a database on a manager and on a worker, also after its task was replaced",
  async world => {
    await ensurePrerequisites([PSQL], world.report);
    await loadImage(world, "postgres", "17", [world.node("manager-0"), world.node("worker-0")]);

    // Stands for the developer's own database, which has the same port.
    const local = createServer(client => client.destroy()).listen(0, "127.0.0.1");
    await once(local, "listening");
    await followDatabase(world, (local.address() as AddressInfo).port).finally(() => local.close());
  },
);

async function followDatabase(world: World, port: number): Promise<void> {
  const stack = new DirectStack(world, "tunnel");
  await stack.deploy(composeFile(world, "manager-0", port));
  assert.match(await run(world, "forward tunnel_db 81", 2), /on manager-0: nothing listens on TCP port 81/);

  const printed = await withTunnel(world, "tunnel_db", port, async localPort => {
    assert.equal(await psql(localPort, "SHOW cluster_name"), "manager-0");
    await assert.rejects(psql(localPort, "SELECT 1", "wrong"), /password authentication failed/);
    await largeValue(localPort);
    await manyClients(localPort);

    await stack.deploy(composeFile(world, "worker-0", port));
    assert.equal(await psql(localPort, "SHOW cluster_name"), "worker-0");

    await world.onControl("docker service scale tunnel_db=0");
    await world.eventually(60, "the database to stop", () =>
      assert.rejects(psql(localPort, "SELECT 1"), /server closed/),
    );
    await world.onControl("docker service scale tunnel_db=1");
    await manyClients(localPort);
  });
  say(printed);
  assert.match(printed, /is taken[^]*another task: .* on worker-0[^]*tunnel_db runs no task[^]*another task/);

  await withTunnel(world, "tunnel_counter", port, async localPort => {
    assert.equal(await text(connect(localPort, "127.0.0.1").end("12345")), "hello\n5\n");
    // This connection is still open at Ctrl-C.
    await once(connect(localPort, "127.0.0.1"), "data");
  });
  await world.eventually(60, "all relays to exit", async () => {
    for (const node of world.nodes)
      assert.equal(
        (await world.inside(node, "grep -ls 'cli[.]relay' /proc/[0-9]*/cmdline")).stdout.trim(),
        "",
      );
  });
}

function composeFile(world: World, node: string, port: number): object {
  const db = {
    image: "postgres:17",
    command: ["postgres", "-c", `cluster_name=${node}`],
    environment: { POSTGRES_PASSWORD: PASSWORD, PGPORT: String(port) },
    healthcheck: { test: "pg_isready --host 127.0.0.1", interval: "2s", start_period: "5m" },
    labels: { "digitalocean-swarm.disposable": "true" },
    deploy: { placement: { constraints: [`node.hostname == ${world.node(node).hostname}`] } },
  };
  // It speaks first, and responds only when the client has finished sending.
  const counter = {
    image: "lab/workload:1",
    command: ["nc", "-ll", "-p", String(port), "-e", "sh", "-c", "echo hello; wc -c"],
    stop_signal: "SIGKILL",
  };
  return { services: { db, counter }, networks: { default: { internal: true } } };
}

/** Runs `forward` during `act`, presses Ctrl-C, and returns its messages. */
async function withTunnel(
  world: World,
  service: string,
  port: number,
  act: (localPort: number) => Promise<void>,
): Promise<string> {
  const { exitCode, stdout, stderr } = await swarm(world, ["forward", service, String(port)], {
    meanwhile: line => act(Number(/^Forwarding 127\.0\.0\.1:(\d+) /.exec(line)?.[1])),
  });
  assert.equal(exitCode, 130, stderr);
  return `${stdout}\n${stderr}`;
}

async function psql(port: number, input: string, password = PASSWORD): Promise<string> {
  const flags = ["--no-psqlrc", "--tuples-only", "--no-align", "--set=ON_ERROR_STOP=1"];
  const url = `postgresql://postgres@127.0.0.1:${port}`;
  const { stdout } = await execa("psql", [...flags, url], {
    input,
    env: { PGPASSWORD: password },
    timeout: 240_000,
  });
  return stdout;
}

async function largeValue(port: number): Promise<void> {
  const hash = (content: string) => createHash("sha256").update(content).digest("hex");
  const value = randomBytes(10_000_000).toString("hex");
  assert.equal(hash(await psql(port, `SELECT '${value}'`)), hash(value));
}

/** Each client stays connected until all have arrived. */
async function manyClients(port: number): Promise<void> {
  await psql(port, "CREATE TABLE arrivals (client int)");
  const wait = `DO $$ BEGIN WHILE (SELECT count(*) FROM arrivals) < ${CLIENTS} LOOP PERFORM pg_sleep(0.5); END LOOP; END $$`;
  const clients = Array.from({ length: CLIENTS }, async (_, client) => {
    const output = await psql(port, `INSERT INTO arrivals VALUES (${client}) RETURNING client; ${wait}`);
    assert.equal(parseInt(output), client);
  });
  await Promise.all(clients);
  await psql(port, "DROP TABLE arrivals");
}
