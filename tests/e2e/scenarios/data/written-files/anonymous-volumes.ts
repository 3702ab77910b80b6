/** Cases in which a service has an anonymous volume, and every command must agree on what would be lost. */
import * as assert from "node:assert/strict";

import type { StatusReport } from "../../../../../commands/verbs/status/report";
import { command, run, startCommand } from "../../../clients/commands";
import { advised, type DirectStack } from "../../../clients/direct-stack";
import { inContainer } from "../../../fixtures/data";
import { loadImage } from "../../../fixtures/public-images/images";
import { deriveImage, sleeper } from "../../../fixtures/workloads";
import type { World } from "../../../runner/world";
import { WOULD_DROP } from "./copies";
import { paste } from "./notes";

const LINE_TO_ADD = /add `- (\S+)` to the `volumes` of redis/;

/** Returns what `status` says about a service. Other cases may have problems at the same time. */
async function statusOf(world: World, service: string): Promise<string> {
  const { stdout } = await startCommand(world, ["status", "--json"], { outputs: {} });
  const { findings, files, anonymous } = JSON.parse(stdout) as StatusReport;
  return [
    ...[...findings, ...files.warnings]
      .filter(({ about }) => about === service)
      .map(({ what, todo }) => `${what}. ${todo}`),
    ...anonymous.filter(volume => volume.service === service).map(({ path }) => `lists ${path}`),
  ].join("\n");
}

/** Deploys a Redis whose image declares a VOLUME, and gives it a job. Returns a function for its compose files. */
async function redisWithJob(stack: DirectStack) {
  const { world, node } = stack;
  const image = `${stack.name}-redis:7`;
  await loadImage(world, "redis", "7", [node]);
  await deriveImage(world, node, "redis:7", image, ["VOLUME /data", "WORKDIR /data"]);
  const file = (clients: number, mount?: string) => ({
    services: {
      redis: {
        image,
        restart: "always",
        command: `redis-server --maxclients ${clients}`,
        volumes: mount ? [mount] : [],
      },
    },
    volumes: mount ? { [mount.replace(/:.*/, "")]: null } : {},
  });

  const log = await stack.deploy(file(1000));
  assert.equal(log.match(/warning: .*volume/g)?.length, 1, log);
  assert.equal(await stack.exec("redis", "redis-cli set job waiting"), "OK");
  return file;
}

/** The user reads the preview, and follows its advice. */
export async function redisWithoutVolume(stack: DirectStack): Promise<void> {
  const { world, name } = stack;
  const file = await redisWithJob(stack);
  await stack.exec("redis", "redis-cli save");
  const preview = await stack.preview(file(2000));
  assert.match(
    preview,
    /^this release would drop files.*\n +\S+ has files in an anonymous volume \(\/data\/dump.rdb\)/m,
  );
  assert.match(preview, /interrupts the requests to \S+ on port 6379\./);
  assert.doesNotMatch(preview, /start-first|healthcheck/);

  const line = advised(preview, LINE_TO_ADD);
  assert.equal(advised(await stack.refuses(file(2000), WOULD_DROP), LINE_TO_ADD), line);
  assert.equal(advised(await run(world, `restart ${name}_redis`, 2), LINE_TO_ADD), line);
  assert.equal(advised(await statusOf(world, `${name}_redis`), LINE_TO_ADD), line);

  assert.doesNotMatch(await stack.preview(file(2000, line)), /drops? files/);
  assert.doesNotMatch(await stack.deploy(file(2000, line)), /drops files|anonymous/);
  await stack.deploy(file(3000, line));
  assert.equal(await stack.exec("redis", "redis-cli get job"), "waiting");
  assert.equal(await statusOf(world, `${name}_redis`), "");
}

/** Redis writes its first dump only when it stops, so nothing refuses the release. The user wants the queue back. */
export async function emptiedRedis(stack: DirectStack): Promise<void> {
  const { world, name } = stack;
  const file = await redisWithJob(stack);
  const log = await stack.deploy(file(2000));
  assert.match(log, /a stopped container of \S+ has files in an anonymous volume.*A copy stays on the node/);
  assert.doesNotMatch(log, /its image has a volume/);
  assert.equal(await stack.exec("redis", "redis-cli get job"), "");

  await stack.exec("redis", "redis-cli save");
  const rollback = await command(world, `rollback ${name}`, 2, { stdin: "ignore" });
  assert.match(rollback, /this rollback drops files: \S+ has files in an anonymous volume/);

  await paste(world, advised(log, /run `([^`]* volumes import [^`]*)` before you deploy/));
  await stack.deploy(file(2000, advised(log, LINE_TO_ADD)));
  assert.equal(await stack.exec("redis", "redis-cli get job"), "waiting");

  const leftOver = advised(await statusOf(world, `${name}_redis`), /To delete the files, run (.*)/);
  for (const [, removal = ""] of leftOver.matchAll(/`([^`]+)`/g)) await paste(world, removal);
  assert.equal(await statusOf(world, `${name}_redis`), "");
}

/** One volume is empty, and the others have only the image's files, also behind a link. */
export async function nothingToLose(stack: DirectStack): Promise<void> {
  const { world, name } = stack;
  const script =
    "mkdir -p /srv/pages /shipped; echo 1 | tee /srv/pages/a /shipped/b; ln -s /srv/pages /linked";
  await stack.onHost(
    `docker run --name ${name} lab/workload:1 sh -c '${script}' &&
     docker commit --change 'VOLUME /empty /shipped /linked' ${name} ${name}:1 && docker rm ${name}`,
  );
  const file = (RELEASE: number) => ({
    services: {
      web: sleeper({ image: `${name}:1`, restart: "always", volumes: ["/bin"], environment: { RELEASE } }),
    },
  });
  await stack.deploy(file(1));
  assert.equal(await stack.exec("web", "cat /linked/a /shipped/b"), "1\n1");

  assert.equal(await stack.preview(file(2)), "");
  assert.doesNotMatch(await stack.deploy(file(2)), /warning/);
  await run(world, `restart ${name}_web`);
  assert.equal(await statusOf(world, `${name}_web`), "");
  assert.doesNotMatch(await run(world, "volumes"), new RegExp(` ${name}_web `));
}

export async function serviceWithoutStack({ world, name, node }: DirectStack): Promise<void> {
  await world.onControl(
    `docker service create --detach --name ${name} --constraint node.id==${node.nodeId} --mount target=/notes --stop-signal KILL lab/workload:1 sleep 100000`,
  );
  await inContainer(world, name, "echo mine >/notes/1");
  const advice = await statusOf(world, name);
  assert.match(await run(world, "volumes"), new RegExp(` ${name} +/notes +current`));

  for (const step of ["export", "import"])
    await paste(world, advised(advice, new RegExp(`\`(digitalocean-swarm volumes ${step} [^\`]+)\``)));
  await world.onControl(advised(advice, /Then run `([^`]+)`/));
  assert.equal(await inContainer(world, name, "cat /notes/1"), "mine");

  await paste(world, advised(await statusOf(world, name), /To delete the files, run `([^`]+)`/));
  assert.equal(await statusOf(world, name), "");
}
