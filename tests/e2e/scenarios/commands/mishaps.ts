/** What `status`, `volumes restore` and a recipe do about ordinary mishaps, on one droplet. */
import * as assert from "node:assert/strict";

import type { StatusReport } from "../../../../commands/verbs/status/report";
import { ask } from "../../clients/account-api";
import { command, run, swarm } from "../../clients/commands";
import { type DirectStack, sideBySide } from "../../clients/direct-stack";
import { provideProxy, PROXY } from "../../clients/https";
import { DOMAIN } from "../../fixtures/ingress-app/app";
import { Outside } from "../../fixtures/outside";
import { awaiting, loadImage } from "../../fixtures/public-images/images";
import { GET, shop } from "../../fixtures/shop";
import { routed } from "../../fixtures/small-apps";
import { Storage } from "../../fixtures/storage";
import { APPLICATION, FOREVER, script, shell, sleeper } from "../../fixtures/workloads";
import { say } from "../../runner/make-world";
import { ofItsOwnCluster } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers } from "../cluster/configs";
import { stagingCopy } from "../manual/staging-copy";
import { provideVirtualIps } from "../releases/virtual-ips";

const OLD_PASSWORD = "Vt8qLm2Xw9Rk4ZpN";
const NEW_PASSWORD = "Hs3dYc7Bn5Qf8JwT";

export const MISHAPS = ofItsOwnCluster(
  "mishaps: a killed container and a restored password are named, and a failed copy leaves staging unchanged",
  async world => {
    await provideProxy(world, /manager/);
    await world.selection.once("domain", () => ask(world, "POST", "domains", { name: DOMAIN }));
    await Storage.with(world, storage => Outside.with(world, outside => runCases(world, storage, outside)));
    await world.destroy();
    await ask(world, "DELETE", `domains/${DOMAIN}`);
  },
);

async function runCases(world: World, storage: Storage, outside: Outside): Promise<void> {
  await world.up({
    managers: managers(1),
    workers: {},
    firewall: { sshFrom: ["198.18.0.0/15"] },
    cloudInit: storage.cloudInit(awaiting(...PROXY) + outside.trust),
    ingress: { domain: DOMAIN, loadBalancer: false, letsEncrypt: outside.letsEncrypt },
    volumeBackups: { ...storage.forVolumes, schedule: "2099-01-01" },
  });
  await provideVirtualIps(world);
  await loadImage(world, "postgres", "17");
  await loadImage(world, "shop", "1");

  const env = await outside.visitorEnvironment();
  await sideBySide(world, {
    "killed-container": killedContainer,
    "killed-job": killedJob,
    "staging-copy": stagingCopy,
    "restore-old-password": stack => restoredPassword(stack, env),
  });

  await world.eventually(120, "a healthy cluster", async () => {
    const printed = await command(world, "status", 0, { env });
    assert.match(printed, /Warning: memory has run out[^]*killed-container_api/);
    say(printed);
  });
}

/** Returns the report of `status`. Its exit status depends on the other cases too. */
async function statusOf(world: World, env?: NodeJS.ProcessEnv): Promise<StatusReport> {
  const { stdout } = await swarm(world, ["status", "--json"], { env });
  return JSON.parse(stdout) as StatusReport;
}

async function killedContainer(stack: DirectStack): Promise<void> {
  const { world, name } = stack;
  const exportsOnRequest = "until [ -e /tmp/request ]; do sleep 1; done; exec tail /dev/zero";
  const deploy = (mem_limit: string) =>
    stack.deploy({ services: { api: shell(exportsOnRequest, { mem_limit }) } });
  await deploy("16m");

  const { id } = await stack.container("api");
  await stack.exec("api", "touch /tmp/request");
  await world.eventually(120, "the successor", async () =>
    assert.notEqual((await stack.container("api")).id, id),
  );
  const ended = await stack.onHost(`docker inspect --format '{{.State.FinishedAt}}' ${id}`);

  const report = await statusOf(world);
  assert.match(
    JSON.stringify(report),
    new RegExp(
      `${name}_api ran out of memory on manager-0, and ended at ${ended.slice(0, 19)}Z [^"]*ago\\)\\. The container had reached its memory limit of 16.0 MiB","todo":"Raise the service's memory limit,`,
    ),
  );
  assert.deepEqual(
    report.findings.filter(({ about }) => about === `${name}_api`),
    [],
  );

  await deploy("32m");
  assert.match(
    (await statusOf(world)).killedContainers.find(({ about }) => about === `${name}_api`)?.todo ?? "",
    /has been raised since/,
  );
}

/** A run's container is removed with its service, so only the job's history can keep the cause. */
async function killedJob(stack: DirectStack): Promise<void> {
  const { world, name } = stack;
  const services = { idle: sleeper() };
  const dump = {
    image: "lab/workload:1",
    command: "tail /dev/zero",
    mem_limit: "16m",
    triggers: { manual: true },
  };
  await stack.deploy({ services, jobs: { dump } });
  await run(world, `run ${name}_dump`, 137);

  const { findings } = await statusOf(world);
  await stack.deploy({ services });
  assert.match(findings.map(({ what }) => what).join("\n"), new RegExp(`${name}_dump.*it ran out of memory`));
}

async function restoredPassword(stack: DirectStack, env: NodeJS.ProcessEnv): Promise<void> {
  const { world, name } = stack;
  const { postgres, migrate, web } = shop("1", 1).services;
  const healthcheck = { test: GET, interval: "3s", start_period: "5m" };
  const file = {
    services: {
      postgres,
      migrate,
      web: { ...web, ports: [], healthcheck, ...routed(stack) },
      uploads: script(`touch /data/photo; ${FOREVER}`, { deploy: { labels: APPLICATION } }),
    },
    volumes: { rows: null, data: null },
    secrets: { password: { file: "password" } },
  };
  const enterNewPassword = () =>
    stack.exec(
      "postgres",
      `psql --username postgres --command "ALTER ROLE postgres PASSWORD '${NEW_PASSWORD}'"`,
    );

  await stack.deploy(stack.save(file, { password: OLD_PASSWORD }));
  await run(world, "volumes backup");
  await enterNewPassword();
  await stack.deploy(stack.save(file, { password: NEW_PASSWORD }));

  const printed = await run(world, `volumes restore ${name}_rows ${name}_data --yes`);
  assert.match(
    printed,
    new RegExp(
      `run ${name}_migrate[^]*password since the backup of ${name}_rows, the .*"A database password"`,
    ),
  );

  const siteOf = ({ urls }: StatusReport) => urls.find(({ service }) => service === `${name}_web`);
  await world.eventually(180, "the advice for the failing site", async () => {
    const site = siteOf(await statusOf(world, env));
    assert.equal(site?.status, 503);
    assert.match(
      site.problems.map(({ todo }) => todo).join("\n"),
      new RegExp(`logs ${name}_web.*logs traefik`),
    );
  });
  assert.match(await run(world, `logs ${name}_web`), /password authentication failed/);

  await enterNewPassword();
  await world.eventually(180, "the site", async () =>
    assert.equal(siteOf(await statusOf(world, env))?.status, 200),
  );
}
