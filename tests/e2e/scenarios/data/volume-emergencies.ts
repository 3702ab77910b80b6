/** Commands on a bad day, on a manager and a worker: the manager reboots, memory runs out, or a backup is damaged. */
import * as assert from "node:assert/strict";
import { createWriteStream, openSync, statSync } from "node:fs";
import { readdir, readFile, writeFile } from "node:fs/promises";

import type { Copy } from "../../../../commands/inspect/data";
import { run, startCommand, swarm } from "../../clients/commands";
import { advised, type DirectStack } from "../../clients/direct-stack";
import { must } from "../../faults/fault";
import type { Storage } from "../../fixtures/storage";
import { LIVE, mounting, onNode } from "../../fixtures/workloads";
import { say } from "../../runner/make-world";
import type { World } from "../../runner/world";

const onWorker = (world: World, script: string) => must(world, world.node("worker-0"), script);

/** Makes a program of the worker run a line of shell first. */
export const wrapProgram = (world: World, program: string, script: string) =>
  onWorker(
    world,
    `printf '%s\\n' '#!/bin/sh' '${script}' 'exec /usr/bin/${program} "$@"' >/usr/local/bin/${program}; chmod +x /usr/local/bin/${program}`,
  );

/** Removes a stack with its volumes, so that later backups have less to do. */
async function removeStack({ world, name }: DirectStack): Promise<void> {
  await world.onControl(`docker service ls --quiet --filter name=${name}_ | xargs docker service rm`);
  await world.eventually(120, "the containers to be removed", async () => {
    for (const node of world.nodes)
      assert.equal(await must(world, node, `docker ps --all --quiet --filter name=${name}_`), "");
  });
  const { copies } = JSON.parse(await run(world, "volumes --json")) as { copies: Copy[] };
  for (const copy of copies.filter(copy => copy.name.startsWith(`${name}_`)))
    await run(world, `volumes remove --yes ${copy.name} --from ${copy.hostname}`);
}

/** Starts a command, and calls `interrupt` when the command runs `program` on the worker while `condition` is true. */
async function interruptAt(
  world: World,
  line: string,
  [program, condition]: readonly [string, string],
  interrupt: (kill: () => void) => Promise<void> | void,
): Promise<void> {
  const wait = "touch /run/held; while [ -e /run/held ]; do sleep 1; done; exit 1";
  await wrapProgram(world, program, `if ${condition}; then ${wait}; fi`);
  const child = startCommand(world, line.split(" "), { outputs: {} });
  const printed = child.then(({ stderr }) => stderr);
  try {
    await world.eventually(300, `${line} to run ${program}`, () => onWorker(world, "test -e /run/held"));
    await interrupt(() => child.kill("SIGKILL"));
  } finally {
    await onWorker(world, `rm -f /usr/local/bin/${program} /run/held`);
    say(`$ ${line}\n${await printed}`);
  }
}

export async function stoppedServices(stack: DirectStack): Promise<void> {
  const { world, name } = stack;
  const services = {
    web: mounting("files:/data", onNode("manager-0")),
    db: mounting("rows:/data", { restart: "no" }),
  };
  const write = async (text: string) => {
    for (const service of ["web", "db"]) await stack.exec(service, `echo ${text} >/data/file; sync`);
  };
  const bothHave = (text: string) =>
    world.eventually(240, "the services to start again", async () => {
      for (const service of ["web", "db"]) assert.equal(await stack.exec(service, "cat /data/file"), text);
      assert.doesNotMatch(
        await world.onControl("docker system info --format '{{json .Swarm}}'"),
        /\.lease\./,
      );
    });
  await stack.deploy({ services, volumes: { files: null, rows: null } });
  await write("old");
  await run(world, "volumes backup");
  await write("new");

  for (const line of [`volumes export --stop ${name}_rows`, `volumes move ${name}_rows manager-0`]) {
    await interruptAt(world, line, ["tar", "true"], async () => {
      assert.deepEqual(await stack.containers("db"), []);
      const engineRun = () => world.onControl("systemctl show docker --property InvocationID");
      const before = await engineRun();
      await world.lab.act(world.node("manager-0").hostname, "power_cycle");
      await world.eventually(180, "the reboot", async () => assert.notEqual(await engineRun(), before));
    });
    await bothHave("new");
  }

  // The CLI swaps the manager's volume, and then starts Python on the worker to swap the other volume.
  const restore = `volumes restore ${name}_files ${name}_rows --yes`;
  const isStopped = `[ -z "$(docker ps --quiet --filter volume=${name}_rows)" ]`;
  await interruptAt(world, restore, ["python3", `[ "$1" = -BIS ] && ${isStopped}`], kill => kill());
  await world.eventually(180, "status to report the restore", async () =>
    assert.match(await run(world, "status", 1), /only a part of their data[^]*same `volumes restore`/),
  );
  await world.onControl("systemctl start digitalocean-swarm-minute");
  say(await run(world, "status", 1));
  assert.deepEqual(await stack.containers("(web|db)"), []);
  say(await run(world, restore));
  await bothHave("old");

  const { stderr, exitCode } = await swarm(world, ["volumes", "export", "--stop", `${name}_rows`], {
    stdout: createWriteStream("", { fd: openSync("/dev/full", "w") }),
  });
  assert.equal(exitCode, 2);
  assert.match(stderr, /\nerror: [^\n]* is full[^\n]*$/);
  await bothHave("old");
  await removeStack(stack);
}

/** The stand-in for a database uses the host's Python to take all but some of the worker's memory. */
export async function rehearsalWithoutMemory(stack: DirectStack): Promise<void> {
  const { world, name } = stack;
  const host = ["/usr:/usr:ro", "/usr/lib:/lib:ro", "/usr/lib64:/lib64:ro"];
  const file = (mib: number) => ({
    services: {
      db: mounting(["rows:/data", ...host], {
        command: ["/usr/bin/python3", "-c", `import time; buffers = b'x' * (${mib} << 20); time.sleep(1e9)`],
        ...onNode("worker-0"),
      }),
    },
    volumes: { rows: LIVE },
  });
  await stack.deploy(file(1));
  await onWorker(
    world,
    `cd /var/lib/docker/volumes/${name}_rows/_data; head -c 300M /dev/urandom | split --bytes 20M`,
  );
  await run(world, "volumes backup");

  await stack.deploy(file(800));
  const { id } = await stack.container("db");
  await wrapProgram(world, "restic", "cat /proc/self/oom_score_adj >>/run/scores");
  const { stderr, exitCode } = await swarm(
    world,
    `volumes restore ${name}_rows --as ${name}_copy`.split(" "),
  );
  say(stderr);
  const scores = await onWorker(world, "rm /usr/local/bin/restic; sort -u /run/scores; rm /run/scores");
  assert.equal((await stack.container("db")).id, id);
  assert.equal(scores, "1000");
  if (exitCode !== 0) assert.match(stderr, /memory/);

  await stack.deploy(file(1));
  if (exitCode !== 0) say(await run(world, `volumes restore ${name}_rows --as ${name}_copy`));
  await onWorker(world, `cd /var/lib/docker/volumes; diff -r ${name}_rows/_data ${name}_copy/_data`);
  await removeStack(stack);
}

export async function damagedBackup(stack: DirectStack, storage: Storage): Promise<void> {
  const { world, name } = stack;
  const volume = `${name}_uploads`;
  const sums = async () => (await stack.exec("web", "cd /data; md5sum *")).split("\n");
  await stack.deploy({ services: { web: mounting("uploads:/data") }, volumes: { uploads: LIVE } });
  await stack.exec("web", "for i in $(seq 50); do head -c 200000 /dev/urandom >/data/picture-$i; done");
  const original = await sums();
  await run(world, "volumes backup");
  await flipBitInLargestFile(storage.file(`data/here.volume.${volume}/data`));
  await stack.exec("web", "rm /data/*; echo today >/data/file");

  const refusal = await run(world, `volumes restore ${volume} --yes`, 2);
  say(refusal);
  assert.equal(await stack.exec("web", "ls /data"), "file");
  const damaged = advised(refusal, /(picture-\d+)/);
  const advice = advised(refusal, /digitalocean-swarm (volumes restore [^`\n]*--accept-damage[^`\n]*)/);
  say(await run(world, `${advice} --yes`));
  const isIntact = (line: string) => !line.endsWith(` ${damaged}`);
  assert.deepEqual((await sums()).filter(isIntact), original.filter(isIntact));

  // The next backups need nothing of the damaged repository.
  const restored = await sums();
  assert.match(await run(world, "volumes backup"), /is damaged: .* New backups go to \S+here_2/);
  await run(world, "status");
  assert.doesNotMatch(await run(world, "volumes backup"), /is damaged/);
  await stack.exec("web", "rm /data/*");
  say(await run(world, `volumes restore ${volume} --yes`));
  assert.deepEqual(await sums(), restored);
  await removeStack(stack);
}

async function flipBitInLargestFile(folder: string): Promise<void> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  const files = entries.filter(entry => entry.isFile()).map(entry => `${entry.parentPath}/${entry.name}`);
  const [largest = ""] = files.sort((first, second) => statSync(second).size - statSync(first).size);
  const content = await readFile(largest);
  const middle = content.length >> 1;
  content.writeUInt8(content.readUInt8(middle) ^ 1, middle);
  await writeFile(largest, content);
}
