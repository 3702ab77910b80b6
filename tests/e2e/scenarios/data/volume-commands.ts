import * as assert from "node:assert/strict";

import { execa } from "execa";

import type { StatusReport } from "../../../../commands/verbs/status/report";
import { command, startCommand, swarm } from "../../clients/commands";
import { deployDirectly } from "../../clients/direct-stack";
import { must } from "../../faults/fault";
import {
  containerOf,
  containersOf,
  hasFile,
  inContainer,
  moveAsAdvised,
  on,
  write,
} from "../../fixtures/data";
import { deployAsReleased, LAST_RELEASE } from "../../fixtures/released-scripts";
import { stacks, withStacks } from "../../fixtures/with-stacks";
import { APPLICATION, keeper } from "../../fixtures/workloads";
import { needsRelease, type Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";
import { startsOnNoAbandonedCopy } from "./abandoned-copies";

const CLUSTER = { managers: managers(1), workers: workers(2), ...stacks({}) };
const WITH_VOLUME = "lab/with-volume:1";

const onNode = (name: string) => on(`node.labels.digitalocean-swarm.node == ${name}`);
const running = (script: string) => ({ command: ["sh", "-c", script] });

/** The commands `volumes` and `status`, with stacks that are deployed without Pulumi's start. */
export const VOLUME_COMMANDS: readonly Scenario[] = [
  withStacks(
    "volumes: all replicas and readers follow their data, and a copy that cannot finish stops nothing",
    async world => {
      await world.up(CLUSTER);
      await copiesWithReaders(world);
      await importsWithoutVolume(world);
      await startsOnNoAbandonedCopy(world, CLUSTER);
    },
  ),
  withStacks(
    "volumes: status and volumes show what an earlier version has left, and export saves it",
    async world => {
      needsRelease(LAST_RELEASE);
      await world.up(CLUSTER);
      await findsViolations(world);
      await findsUnnamedVolumes(world);
    },
  ),
];

async function copiesWithReaders(world: World): Promise<void> {
  const services = {
    app: keeper("files", {
      volumes: ["files:/data", "sockets:/sockets"],
      deploy: { replicas: 2, labels: APPLICATION, restart_policy: { condition: "none" } },
    }),
    web: keeper("", { volumes: ["files:/data:ro"], deploy: { replicas: 2 } }),
    proxy: keeper("sockets"),
    job: keeper("files", { ...running("echo job >>/data/runs"), deploy: { mode: "replicated-job" } }),
    seed: keeper("files", {
      ...running("echo seed >>/data/runs"),
      restart: "no",
      deploy: { labels: { "digitalocean-swarm.lifecycle": "one-off" } },
    }),
  };
  const volumes = { files: null, sockets: { driver_opts: { type: "tmpfs", device: "tmpfs" } } };
  await deploy(world, "shop", { services, volumes });
  await world.eventually(60, "the one-offs to complete", async () =>
    assert.equal(
      (await world.onControl("docker service ps --format '{{.CurrentState}}' shop_job shop_seed")).match(
        /^Complete/gm,
      )?.length,
      2,
    ),
  );
  const [origin, target] = await placesOf(world, "shop_proxy");
  const folder = "/var/lib/docker/volumes/shop_files/_data";
  assert.doesNotMatch(await command(world, "volumes"), /sockets/);
  assert.match(await command(world, "volumes export shop_sockets", 2), /is a tmpfs volume/);

  const tasks = () => world.onControl("docker stack ps --quiet shop");
  const refused = async (line: string, reason: RegExp) => {
    const before = await tasks();
    assert.match(await command(world, line, 2), reason);
    assert.equal(await tasks(), before);
  };
  const move = `volumes move shop_files ${target.name}`;
  await must(
    world,
    origin,
    "docker run --detach --init --name by-hand --volume shop_files:/data lab/workload:1 sleep 100000",
  );
  await refused("volumes export --stop shop_files", /the container by-hand writes to shop_files/);
  await must(world, origin, "docker rm --force by-hand");
  await world.onControl(`docker node update --availability drain ${target.nodeId}`);
  await refused(move, /accepts no tasks, as its availability is drain/);
  await world.onControl(`docker node update --availability active ${target.nodeId}`);
  await must(world, target, `docker volume create shop_files && mount -t tmpfs -o size=1m small ${folder}`);
  await refused(move, /the copy needs \d+ MiB, and .* has 1 MiB free/);
  await must(world, target, `umount ${folder}`);

  const allRunOn = (hostname: string) =>
    world.eventually(90, `all tasks to run on ${hostname}`, async () => {
      const containers = await containersOf(world, "shop_(app|web|proxy)");
      assert.deepEqual(
        containers.map(container => container.hostname),
        Array(5).fill(hostname),
      );
    });
  const stopped = await exported(world, "--stop shop_files");
  assert.match(stopped.log, /stopping shop_app, shop_web/);
  assert.deepEqual((await fileIn(stopped.archive, "runs")).split("\n").sort(), ["job", "seed"]);
  await allRunOn(origin.hostname);
  assert.match(await command(world, move), /removed the old copy/);
  await allRunOn(target.hostname);
  assert.match(await command(world, "status"), /Nothing is wrong/);
  assert.equal((await world.inside(target, `sort ${folder}/runs`)).stdout, "job\nseed\n");

  // tar cannot read the large file in less time than one write takes.
  await must(
    world,
    target,
    `head -c 30M /dev/zero >${folder}/log && systemd-run --unit grow sh -c 'while sleep 0.01; do echo >>${folder}/log; done'`,
  );
  const live = await exported(world, "shop_files", 2);
  await must(world, target, "systemctl stop grow");
  assert.match(
    live.log,
    /warning: shop_app may write to shop_files[^]*files have changed while they were read/,
  );
  assert.match(await fileIn(live.archive, "runs"), /seed/);
  // Docker refuses to remove the stack's network until it has told all tasks to stop.
  await world.eventually(60, "the stack to be removed", () => world.onControl("docker stack rm shop"));
}

async function importsWithoutVolume(world: World): Promise<void> {
  await deploy(world, "old", {
    services: { db: keeper("rows", onNode("worker-0")) },
    volumes: { rows: null },
  });
  await write(world, "old_db");
  const { archive: input } = await exported(world, "--stop old_rows");

  const broken = { image: "lab/missing:1" };
  const file = (more: object) => ({
    services: { a: keeper("a", more), b: keeper("b", more) },
    volumes: { a: null, b: null },
  });
  await deploy(world, "new", file(broken), { code: 1, rollback: false });
  const [, holder = ""] = /^new_b +(\S+) +missing/m.exec(await command(world, "volumes")) ?? assert.fail();
  await command(world, "volumes import new_a", 0, { input });
  const other = holder === "worker-0" ? "worker-1" : "worker-0";
  assert.match(await command(world, `volumes move new_b ${other}`), /only its node label moves/);
  await deploy(world, "new", file({}));
  await hasFile(world, "new_a");
  assert.equal((await placesOf(world, "new_b"))[0].name, other);

  // The advice of three refusals: an external volume, a volume that becomes a path, and volumes on two nodes.
  const external = {
    services: { db: keeper("rows") },
    volumes: { rows: { external: true, name: "brought" } },
  };
  assert.match(await deploy(world, "ext", external, { code: 1 }), /volumes import brought <data.tar/);
  await command(world, "volumes import brought worker-0", 0, { input });
  await deploy(world, "ext", external);
  await hasFile(world, "ext_db");
  const onPath = (labels: object) => ({ services: { db: keeper("/srv/db", { deploy: { labels } }) } });
  assert.match(await deploy(world, "old", onPath({}), { code: 1 }), /volumes import \/srv\/db <data.tar/);
  await command(world, "volumes import /srv/db", 0, { input });
  await deploy(world, "old", onPath({ "digitalocean-swarm.unmount": "old_rows" }));
  await hasFile(world, "old_db");
  await command(world, "volumes import more worker-1", 0, { input });
  const both = {
    services: { db: keeper("", { volumes: ["rows:/data", "more:/more"] }) },
    volumes: { ...external.volumes, more: { external: true, name: "more" } },
  };
  await moveAsAdvised(world, await deploy(world, "ext", both, { code: 1 }));
  await deploy(world, "ext", both);
  assert.equal(await inContainer(world, "ext_db", "cat /data/file /more/file"), "orders\norders");
  await world.onControl("docker service ls --quiet | xargs docker service rm");
}

async function findsViolations(world: World): Promise<void> {
  const volumes = { rows: { name: "shared-rows" } };
  const server = {
    ...running("trap 'exit 0' TERM; httpd -f -p 80 & wait"),
    stop_signal: "SIGTERM",
    volumes: [],
    restart: "on-failure",
    ports: [{ target: 80, published: 8080, mode: "host" }],
  };
  const services = {
    db: keeper("rows"),
    job: keeper("rows", { ...running("echo job >>/data/runs"), deploy: { mode: "replicated-job" } }),
    reader: keeper("", { volumes: ["rows:/data:ro"], deploy: { replicas: 3 } }),
    server: keeper("", { ...server, ...onNode("worker-1") }),
  };
  await deployAsReleased(world, "prod", { services, volumes }, { owner: "prod" });
  await deployAsReleased(
    world,
    "staging",
    { services: { db: keeper("rows") }, volumes },
    { owner: "staging" },
  );
  await write(world, "prod_db");
  const [origin, target] = await placesOf(world, "prod_db");
  const move = `volumes move shared-rows ${target.name}`;
  await must(world, world.node("worker-1"), "docker stop $(docker ps --quiet --filter name=prod_server)");
  await world.eventually(60, "status to report all three", async () => {
    const said = await command(world, "status", 1);
    assert.match(said, /^prod_server +prod +0\/1$/m);
    assert.match(
      said,
      /prod_server of the stack prod runs 0 of 1 tasks: it is a server, and has exited with status 0/,
    );
    assert.match(said, /prod_reader of the stack prod runs on .* The service sees another copy/);
    assert.match(said, /prod_db of the stack prod writes to shared-rows, as the stack staging does/);
  });

  // The readers are not pinned. They need not stop for an export, but they would not follow a move.
  const readers = await containersOf(world, "prod_reader");
  assert.equal(await fileIn((await exported(world, "--stop shared-rows")).archive, "file"), "orders");
  assert.match(
    await command(world, move, 2),
    /nothing was stopped[^]*prod_reader mounts shared-rows, and is not pinned/,
  );
  assert.deepEqual(await containersOf(world, "prod_reader"), readers);
  await world.onControl("docker service scale --detach prod_reader=0");
  const once = `--label digitalocean-swarm.lifecycle=one-off --restart-condition none --constraint node.id==${origin.nodeId} --mount source=shared-rows,target=/data`;
  await world.onControl(
    `docker service create --detach --no-resolve-image --name once ${once} lab/workload:1 sh -c 'until [ -e /data/go ]; do sleep 1; done; echo once >>/data/runs'`,
  );
  await containerOf(world, "once");
  assert.match(await command(world, move, 2), /once is a one-off that is still running/);
  await inContainer(world, "prod_db", "touch /data/go");
  await world.eventually(60, "the one-off to complete", async () =>
    assert.match(await world.onControl("docker service ps --format '{{.CurrentState}}' once"), /^Complete/),
  );
  assert.match(await command(world, move), /once has completed, and is scaled to 0/);
  assert.equal(await inContainer(world, "prod_db", "cat /data/runs"), "job\nonce");

  // The next deployment runs the job, as each one does, and repairs the reader and the server.
  await world.onControl("docker service rm staging_db");
  await deploy(world, "prod", { services, volumes });
  assert.equal(await inContainer(world, "prod_db", "cat /data/runs"), "job\nonce\njob");
  assert.match(await command(world, "status"), /Nothing (else )?is wrong/);
  await world.onControl("docker service ls --quiet | xargs docker service rm");
}

async function findsUnnamedVolumes(world: World): Promise<void> {
  for (const node of world.nodes)
    await must(
      world,
      node,
      `docker commit --change 'VOLUME /state' $(docker create lab/workload:1 true) ${WITH_VOLUME}`,
    );
  const writing = (folder: string) =>
    running(`[ -e ${folder}/file ] || echo $$TEXT >${folder}/file; exec sleep 100000`);
  const file = (TEXT: string, mounts: string[] = [], labels = {}) => {
    const db = keeper("", {
      image: WITH_VOLUME,
      volumes: mounts,
      environment: { TEXT },
      ...writing("/state"),
      deploy: { ...on("node.role==worker").deploy, labels },
    });
    const services = {
      db,
      cache: { ...db, volumes: [], labels: { "digitalocean-swarm.disposable": "true" } },
      shard: keeper("slots", {
        ...writing("/data"),
        environment: { TEXT: "{{.Task.Slot}}" },
        deploy: { replicas: 2 },
      }),
    };
    return { services, volumes: { slots: { name: "{{.Service.Name}}-{{.Task.Slot}}" }, "db-state": null } };
  };
  await deploy(world, "app", file("first"));
  await deploy(world, "app", file("second", [], { "digitalocean-swarm.ignore-files": "/state" }));
  await deploy(world, "app", file("second"));
  const listed = await command(world, "volumes");
  assert.match(listed, /^app_shard-1 +\S+ +\d+ KiB +app_shard/m);
  assert.doesNotMatch(listed, /app_cache|\{\{/);
  assert.equal(await fileIn((await exported(world, "app_shard-2")).archive, "file"), "2");
  assert.match(await command(world, "volumes move app_shard-2 worker-0", 2), /is named by a template/);
  const [, former = ""] =
    /^(\w{12}) +\S+ +\d+ KiB +app_db +\/state +earlier$/m.exec(listed) ?? assert.fail(listed);
  assert.equal(await fileIn((await exported(world, former)).archive, "file"), "first");

  const said = await command(world, "status", 1);
  const [, line = ""] = /add `- (\S+)`/.exec(said) ?? assert.fail(said);
  const [, name = ""] = /^(\w{12}) +\S+ +app_db +\/state +current$/m.exec(said) ?? assert.fail(said);
  assert.match(
    await command(world, `volumes export --stop ${name}`, 2),
    /would start again with an empty volume/,
  );
  await deploy(world, "app", file("third", [line]));
  assert.equal(await inContainer(world, "app_db", "cat /state/file"), "second");
  const { findings } = JSON.parse((await swarm(world, ["status", "--json"])).stdout) as StatusReport;
  assert.deepEqual(
    findings.map(({ about }) => about),
    ["app_db"],
  );
  assert.match(
    findings[0]?.what ?? "",
    /^a stopped container of app_db has files in an anonymous volume \(\/state\//,
  );
  await world.onControl("docker service ls --quiet | xargs docker service rm");
}

/** Runs the script of a `SwarmStack`, asserts its exit status, and returns its log. */
async function deploy(
  world: World,
  name: string,
  file: object,
  { code = 0, rollback = true } = {},
): Promise<string> {
  const result = await deployDirectly(world, name, file, { rollback, owner: name });
  world.report(result.stderr);
  assert.equal(result.code, code, result.stderr);
  return result.stderr;
}

/** Returns the worker that runs a service, and the other one. */
async function placesOf(world: World, service: string) {
  const [container] = await containersOf(world, service);
  const [first, second] = [world.node("worker-0"), world.node("worker-1")];
  return container?.hostname === first.hostname ? ([first, second] as const) : ([second, first] as const);
}

async function exported(world: World, line: string, status = 0): Promise<{ archive: Buffer; log: string }> {
  const { exitCode, stdout, stderr } = await startCommand(world, ["volumes", "export", ...line.split(" ")], {
    encoding: "latin1",
    stripFinalNewline: false,
  });
  world.report(`$ volumes export ${line}\n${stderr}`);
  assert.equal(exitCode, status, stderr);
  return { archive: Buffer.from(stdout, "latin1"), log: stderr };
}

async function fileIn(archive: Buffer, name: string): Promise<string> {
  return (await execa("tar", ["--extract", "--to-stdout", "--ignore-zeros", `./${name}`], { input: archive }))
    .stdout;
}
