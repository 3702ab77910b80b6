/** The clusters that upgrades from released versions are tested with. */
import * as assert from "node:assert/strict";
import * as path from "node:path";

import { execa } from "execa";

import { CliDriver } from "../../lab/drivers/cli";
import { ask } from "../e2e/clients/account-api";
import { cli, command } from "../e2e/clients/commands";
import { labAuthority, pageOf, provideProxy, PROXY } from "../e2e/clients/https";
import { hasFile, inContainer, write } from "../e2e/fixtures/data";
import { withHeartbeat } from "../e2e/fixtures/heartbeat";
import { Outside } from "../e2e/fixtures/outside";
import { awaiting } from "../e2e/fixtures/public-images/images";
import { Storage } from "../e2e/fixtures/storage";
import { operatorAddress } from "../e2e/fixtures/test-hosts";
import type { World } from "../e2e/runner/world";
import { BASE, managers, workers } from "../e2e/scenarios/cluster/configs";
import { BUILD_CONTEXT, isBefore, type Version, withData } from "./released-program";

type Config = Readonly<Record<string, unknown>>;

/** How to make a cluster. */
export interface Recipe {
  /** The configurations, one for each `up`. */
  readonly configs: readonly Config[];
  /** The environment variables of each `up`. */
  readonly env?: Readonly<Record<string, string>>;
  /** How to deploy its stacks again without a change of their services: a configuration, and the Commands to replace. */
  readonly redeploy?: { readonly config: Config; readonly replace?: readonly string[] };
  /** Runs before an upgrade, with the folder of the released program. */
  readonly prepare?: (released: string) => Promise<void>;
  /** Asserts what only this cluster promises, after an upgrade. */
  readonly check?: () => Promise<void>;
}

/** Calls `use` while the lab has all that the cluster needs. `use` must destroy the cluster. */
export type Cluster = (world: World, use: (recipe: Recipe) => Promise<void>) => Promise<void>;

const DOMAIN = "example.org";
const OTHER_TIMEOUT = { timeoutSeconds: 700 };

/** With the Docker API, autolock, and everything rotated. */
const secured: Cluster = async (world, use) => {
  const operator = [`${await operatorAddress(world.lab)}/32`];
  const firewall = { sshFrom: operator, dockerApiFrom: operator, publish: ["80/tcp"] };
  const rotated = { autolock: true, unlockKeyRotation: 1, caRotation: 1, workerTokenRotation: 1 };
  await use({ configs: [{ autolock: true }, rotated].map(swarm => ({ ...BASE, firewall, swarm })) });
};

/** Returns a command that asks `db` for a file. `db` notes each request in its diary. */
const visit = (file: string) => ["sh", "-c", `until wget -q -O - db:8000/${file}; do sleep 1; done`];

/** An application that is built, with a migration, a step before its start, and a route. */
const SHOP = {
  services: {
    db: {
      image: "lab/workload:1",
      init: true,
      command: [
        "sh",
        "-c",
        "touch /tmp/migration /tmp/step; exec httpd -f -vv -p 8000 -h /tmp 2>>/data/diary",
      ],
      volumes: ["rows:/data"],
      deploy: { endpoint_mode: "dnsrr" },
    },
    migrate: { build: BUILD_CONTEXT, command: visit("migration"), depends_on: ["db"] },
    web: {
      build: BUILD_CONTEXT,
      init: true,
      "x-ports": [`shop.${DOMAIN}:8000/https`],
      pre_start: [{ command: visit("step") }],
      healthcheck: { test: "wget -q -O - 127.0.0.1:8000", interval: "2s", retries: 60 },
      depends_on: { migrate: { condition: "service_completed_successfully" } },
    },
  },
  volumes: { rows: null },
};

/**
 * With an ingress behind a load balancer, and a stack that is built.
 *
 * @param hasRecords - Whether the released version records its releases in the swarm.
 */
const withIngress =
  (hasRecords: boolean): Cluster =>
  async (world, use) => {
    await provideProxy(world);
    await Outside.with(world, async outside => {
      await ask(world, "POST", "domains", { name: DOMAIN });
      const shop = {
        compose: JSON.stringify(SHOP),
        build: { repository: outside.repository },
        dockerConfig: outside.dockerConfig(),
      };
      const config = (more: object = {}) => ({
        managers: managers(1),
        workers: workers(2),
        cloudInit: awaiting(...PROXY) + outside.trust,
        ingress: { domain: DOMAIN },
        stacks: { shop: { ...shop, ...more } },
      });
      await use({
        configs: [config()],
        env: outside.env,
        redeploy: { config: config(OTHER_TIMEOUT), replace: ["ingress-stack-deploy"] },
        async check() {
          const builds = (await outside.calls()).filter(call => call === "buildx build");
          assert.equal(builds.length, 1, "only the released program builds the image");
          const address = world.output("ingressAddress");
          const site = { name: `shop.${DOMAIN}`, address, ca: await labAuthority(world) };
          await world.eventually(60, "the shop's page", async () =>
            assert.match(await pageOf(site), /built/),
          );

          const web = {
            ...SHOP.services.web,
            environment: { NEW: "1" },
            healthcheck: { test: "true", interval: "2s" },
          };
          const compose = JSON.stringify({ ...SHOP, services: { ...SHOP.services, web } });
          await world.up(config({ compose }), { env: outside.env });
          assert.match(
            await command(world, "releases"),
            hasRecords ? /^shop +3 \(live\)/m : /^shop +1 .*what ran before/m,
          );
          assert.match(await command(world, "rollback --to 1 --yes"), /shop_web: \$NEW, healthcheck\n/);
          assert.equal(await inContainer(world, "shop_web", "echo ${NEW-unset}"), "unset");
        },
      });
      await ask(world, "DELETE", `domains/${DOMAIN}`);
    });
  };

/** The job is due only on 29 February, so that no run looks like a restart. */
const JOBS = {
  report: {
    image: "lab/workload:1",
    command: "echo reported",
    triggers: { schedule: [{ cron: "0 3 29 2 *" }] },
  },
};

const DATABASE_PORTS = [5432, 15432];

/** With data, volume backups, alerts and a job. The released version takes a backup, and the current code restores it. */
const withBackups: Cluster = (world, use) =>
  Storage.with(world, storage =>
    withHeartbeat(world, (url, pings) => {
      // Version 0.6.0 does not retry such a write.
      storage.limitsWrites = false;
      const config = (more: object = {}) => ({
        ...withData(more, JOBS),
        cloudInit: storage.cloudInit(),
        volumeBackups: { ...storage.forVolumes, schedule: "2099-01-01" },
        alerts: { url },
        firewall: { sshFrom: ["198.18.0.0/15"], publish: [80, 443, ...DATABASE_PORTS] },
      });
      return use({
        configs: [config()],
        redeploy: { config: config(OTHER_TIMEOUT) },
        async prepare(released) {
          const ports = DATABASE_PORTS.map(port => `--publish mode=host,published=${port},target=5432`).join(
            " ",
          );
          await world.onControl(
            `docker service create --quiet --name no-http ${ports} lab/workload:1 nc -ll -p 5432 -e echo hello`,
          );
          await write(world, "shop_plain");
          assert.ok(world.driver instanceof CliDriver);
          const args = [...cli(path.join(released, "commands/cli.ts")), "volumes", "backup"];
          await execa(process.execPath, args, { ...world.driver.place, timeout: 300_000 * world.patience });
          // No later backup can contain the file.
          await inContainer(world, "shop_plain", "rm /data/file");
        },
        async check() {
          await command(world, "volumes restore shop_rows --yes");
          await world.eventually(60, "the restored file", () => hasFile(world, "shop_plain"));
          assert.match(await command(world, "run report"), /reported/);
          await world.eventually(180, "a heartbeat without a problem", () => {
            assert.match(pings.at(-1)?.body ?? "", /^Nothing is wrong.\nChecked/);
            return Promise.resolve();
          });
          assert.deepEqual(
            pings.filter(ping => ping.isFailure),
            [],
          );
        },
      });
    }),
  );

/** Returns the clusters of a released version, by name. */
export function clustersOf(version: Version): Readonly<Record<string, Cluster>> {
  const plain =
    (recipe: Recipe): Cluster =>
    (_world, use) =>
      use(recipe);
  const small = { managers: managers(1), workers: workers(2), controlEndpoint: "firstManager" };
  const data = ["0.3.0", "0.4.0", "0.5.0"].includes(version)
    ? plain({ configs: [withData()], redeploy: { config: withData(OTHER_TIMEOUT) } })
    : withBackups;
  return {
    default: plain({ configs: [BASE] }),
    secured,
    // 0.2.0 had no such key.
    ...(version === "0.2.0" ? {} : { "first manager's": plain({ configs: [small] }) }),
    ...(["0.1.0", "0.2.0"].includes(version) ? {} : { data }),
    ...(["0.1.0", "0.2.0", "0.3.0"].includes(version)
      ? {}
      : { ingress: withIngress(!isBefore(version, "0.8.0")) }),
  };
}
