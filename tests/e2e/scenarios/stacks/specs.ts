import * as assert from "node:assert/strict";

import { DECLARED, SERVICE_VALUES } from "../../../stack-changes";
import { deployDirectly } from "../../clients/direct-stack";
import { imageKey, versions } from "../../fixtures/prepared-droplet";
import { provideBusybox } from "../../fixtures/public-images/images";
import { deployAsReleased, LAST_RELEASE } from "../../fixtures/released-scripts";
import { needsRelease, ofItsOwnCluster, type Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";

const withAllKeys = (i: number) =>
  Object.fromEntries(Object.entries(SERVICE_VALUES).map(([key, values]) => [key, values[i]]));
const idle = { image: "lab/workload:1", command: "sleep 100000", stop_signal: "SIGKILL" };

/** Services without a lifecycle default, whose specs must be exactly those of Docker's client. */
const PLAIN = {
  first: { ...withAllKeys(0), restart: "always" },
  // `docker stack deploy` needs this constraint to put the reader of a volume beside its writer. Otherwise the takeover moves it there.
  second: {
    ...withAllKeys(1),
    deploy: { ...(withAllKeys(1).deploy as object), placement: { constraints: ["node.role == worker"] } },
  },
  forms: {
    ...idle,
    image: "docker.io/library/busybox:1.37",
    command: `sh -c 'sleep 100000; echo "$$A" {{.Task.Slot}}' ""`,
    environment: { A: "{{ text }} {{.Node.Hostname}}", B: "", C: "ä=$$" },
    cap_add: ["all"],
    cap_drop: ["cap_net_raw"],
    extra_hosts: ["six=[::2]", "four=127.0.0.4"],
    ulimits: { nofile: { soft: 1000, hard: 2000 } },
    ports: [{ target: 80, published: 8102, mode: "host" }, "8101:81/udp"],
    networks: { two: { aliases: ["b", "a"] }, default: null },
    secrets: ["one", { source: "one", target: "again" }],
    volumes: [
      { type: "volume", source: "two", target: "/two", volume: { nocopy: true } },
      { type: "bind", source: "/etc", target: "/host", read_only: true, bind: { propagation: "rprivate" } },
      "memory:/memory",
      "/anonymous",
    ],
    deploy: {
      resources: { limits: { cpus: "0.29", memory: "1.5g" }, reservations: { cpus: ".01" } },
      restart_policy: { condition: "any", delay: "1s", window: "1m" },
      update_config: { delay: "1s", monitor: "1s", max_failure_ratio: 0.5 },
    },
  },
  // With a new volume, it would get the start period of a database.
  checked: {
    ...idle,
    healthcheck: {
      test: ["CMD", "true"],
      interval: "0.5s",
      timeout: "1m30s",
      retries: 2,
      start_period: "1s",
    },
  },
  everywhere: { ...idle, networks: ["host"], deploy: { mode: "global" } },
};
/** Services that get a lifecycle default with their next change. */
const WITH_DEFAULTS = {
  db: { ...idle, restart: "on-failure", healthcheck: { test: "true", interval: "1s" } },
  migrate: { ...idle, command: "true", depends_on: { db: { condition: "service_healthy" } } },
  seed: { ...idle, command: "true", restart: "no", volumes: ["one:/data:ro"] },
  app: { ...idle, depends_on: { migrate: { condition: "service_completed_successfully" } } },
};
const FILE = {
  ...DECLARED,
  services: { ...PLAIN, ...WITH_DEFAULTS },
  networks: { ...DECLARED.networks, host: { external: true } },
  volumes: {
    one: null,
    two: { labels: { a: "1" } },
    memory: { driver_opts: { type: "tmpfs", device: "tmpfs" } },
  },
};

/** Compares our translation of a compose file with that of Docker's client, on each series of engines. */
export const SPECS: readonly Scenario[] = ["20.10", "26.1", "newest"].map(series =>
  ofItsOwnCluster(
    `specs: services are as \`docker stack deploy\` ${series} makes them, and keep its tasks`,
    async world => {
      needsRelease(LAST_RELEASE);
      await versions(world);
      const image = await imageKey(world, `lab-docker-${series.replace(".", "-")}`);
      await world.up({ managers: managers(1, { image }), workers: workers(1) });
      provideBusybox(world);
      await deployAsReleased(world, "shop", FILE);
      const [ofClient, tasks] = [await specs(world), await listTasks(world)];

      const takeover = await deploy(world);
      assert.deepEqual(await specs(world), ofClient);
      assert.match(takeover, /plan: no task changes/);
      assert.equal(await listTasks(world), tasks);

      await world.onControl("docker stack services --quiet shop | xargs docker service rm");
      await deploy(world);
      assert.deepEqual(await specs(world), ofClient);
      assert.match(await deploy(world), /plan: no task changes/);
    },
  ),
);

/** Returns what the deployment has said. */
async function deploy(world: World): Promise<string> {
  const { code, stderr } = await deployDirectly(world, "shop", FILE);
  assert.equal(code, 0, stderr);
  return stderr;
}

/** Leaves out the tasks of removed `pre_start` hooks, which Docker lists for a while under the ID of their service. */
const listTasks = (world: World) =>
  world.onControl("docker stack ps --format '{{.Name}} {{.ID}}' shop | grep ^shop_ | sort");

/** Returns the specs of the plain services, without what the client does not know of or writes in any order. */
async function specs(world: World): Promise<unknown> {
  const names = Object.keys(PLAIN).map(key => `shop_${key}`);
  const lines = await world.onControl(`docker service inspect --format '{{json .Spec}}' ${names.join(" ")}`);
  return JSON.parse(`[${lines.split("\n").join()}]`, (key, value: unknown) => {
    if (/^digitalocean-swarm\.(lifecycle|pre-start|upgraded-after)$/.test(key)) return undefined;
    if (key === "Sysctls") {
      const written = Object.entries(value as object).filter(([name]) => !name.endsWith("keepalive_time"));
      return written.length > 0 ? Object.fromEntries(written) : undefined;
    }
    if (key === "Constraints") return (value as string[]).filter(text => !text.includes(".data."));
    return key === "Secrets" ? (value as object[]).map(secret => JSON.stringify(secret)).sort() : value;
  });
}
