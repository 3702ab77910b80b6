/** Benchmarks a busy cluster: ten nodes, an ingress, and many stacks in one Pulumi program. */
import * as assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

import { ask } from "../../tests/e2e/clients/account-api";
import { command } from "../../tests/e2e/clients/commands";
import { provideProxy, PROXY } from "../../tests/e2e/clients/https";
import { megabytesBelow, TICKS_PER_SECOND } from "../../tests/e2e/clients/measured";
import { DOMAIN, fileOf, server } from "../../tests/e2e/fixtures/ingress-app/app";
import { awaiting } from "../../tests/e2e/fixtures/public-images/images";
import { withWorlds } from "../../tests/e2e/runner/make-world";
import type { World } from "../../tests/e2e/runner/world";
import { IDLE, timed } from "./application/site";
import { markdownTable, median, spread } from "./table";

const ROUNDS = 3;
const IDLE_SECONDS = 30;
const SAMPLE_MS = 500;

/** One column of the result table: each cell's text, indexed by the title of its row. */
type Column = Readonly<Record<string, string>>;

/** Measures a new cluster for each number of stacks, and returns the results as a table. */
export async function measureBusy(sizes: readonly number[], say: (line: string) => void): Promise<string> {
  const columns: Column[] = [];
  for (const size of sizes) {
    const choices = { driver: "cli", emptyAccount: true } as const;
    columns.push(
      await withWorlds("bench", 1, choices, ([world = assert.fail()]) =>
        measureCluster(world, size).finally(() => world.tidy()),
      ),
    );
    say(`${size} stacks: ${JSON.stringify(columns.at(-1))}`);
  }
  return markdownTable(
    ["", ...sizes.map(size => `${size} stacks`)],
    Object.keys(columns[0] ?? {}).map(title => [title, ...columns.map(column => column[title] ?? "")]),
  );
}

async function measureCluster(world: World, size: number): Promise<Column> {
  await provideProxy(world, /manager/);
  await ask(world, "POST", "domains", { name: DOMAIN });
  const env = await world.lab.visitorEnvironment();
  const up = async (version: number, deployments: number): Promise<number> => {
    const { steps, seconds, log } = await world.up(configOf(size, version), { env });
    const deployed = new Set(
      steps.filter(({ op }) => op !== "same").map(({ urn }) => /app\d+-stack-deploy$/.exec(urn)?.[0]),
    );
    deployed.delete(undefined);
    assert.equal(deployed.size, deployments, log);
    assert.equal(new Set(log.match(/app\d+_web serves/g)).size, size, log);
    return seconds;
  };
  await world.up(configOf(0, 0), { env });
  const [first, firstMegabytes] = await withPeakMemory(() => up(0, size));
  const [unchanged, changed, status]: [number[], number[], number[]] = [[], [], []];
  for (let round = 1; round <= ROUNDS; round++) {
    changed.push(await up(round, 1));
    unchanged.push(await up(round, 0));
    status.push(await timed(() => command(world, "status", 0, { env })));
  }
  const [, unchangedMegabytes] = await withPeakMemory(() => up(ROUNDS, 0));
  return {
    "the first `up` of the stacks, s": spread([first]),
    "an unchanged `up`, s": spread(unchanged),
    "`up` with one changed stack, s": spread(changed),
    "`status`, s": spread(status),
    "size of Pulumi's state, MB": ((await world.driver.storedState()).length / 1e6).toFixed(1),
    "peak memory of the first `up`, MB": firstMegabytes.toFixed(0),
    "peak memory of an unchanged `up`, MB": unchangedMegabytes.toFixed(0),
    ...(await idleLoad(world)),
  };
}

/** Returns the configuration of a cluster with `size` stacks. Changing `version` changes only the first stack. */
function configOf(size: number, version: number): Record<string, unknown> {
  const stack = (i: number): object => {
    const web = server([`app${i}.${DOMAIN}`], { labels: { version: i === 0 ? version : 0 } });
    const services = {
      web: { ...web, healthcheck: { ...web.healthcheck, interval: "30s" } },
      worker: IDLE,
      db: { ...IDLE, volumes: ["rows:/data"] },
    };
    return { compose: JSON.stringify(fileOf(services, { volumes: { rows: null } })) };
  };
  return {
    managers: { count: 3, cloudInit: awaiting(...PROXY) },
    workers: { worker: { count: 7 } },
    ingress: { domain: DOMAIN },
    stacks: Object.fromEntries(Array.from({ length: size }, (_, i) => [`app${i}`, stack(i)])),
  };
}

/** Runs `act`, and returns its result and the peak memory use of this process's descendants during the run, in MB. */
async function withPeakMemory<Result>(act: () => Promise<Result>): Promise<[Result, number]> {
  let peak = 0;
  const timer = setInterval(() => (peak = Math.max(peak, megabytesBelow(process.pid))), SAMPLE_MS);
  return [await act().finally(() => clearInterval(timer)), peak];
}

/** Measures CPU and memory use on the managers without HTTP traffic. Traefik polls the Docker API even when it is idle. */
async function idleLoad(world: World): Promise<Column> {
  const managers = world.nodes.filter(({ name }) => name.startsWith("manager"));
  const onEach = (program: string, file: string, script: string): Promise<number[]> =>
    Promise.all(
      managers.map(async node => {
        const { code, stdout, stderr } = await world.inside(
          node,
          `awk '${script}' /proc/$(pidof -s ${program})/${file}`,
        );
        assert.equal(code, 0, stderr);
        return Number(stdout);
      }),
    );
  const percent = async (program: string): Promise<number[]> => {
    const ticks = (): Promise<number[]> => onEach(program, "stat", "{ print $14 + $15 }");
    const before = await ticks();
    await sleep(IDLE_SECONDS * 1000);
    return (await ticks()).map(
      (now, i) => (100 * (now - (before[i] ?? 0))) / TICKS_PER_SECOND / IDLE_SECONDS,
    );
  };
  const [traefik, engine] = await Promise.all([percent("traefik"), percent("dockerd")]);
  const megabytes = await onEach("traefik", "status", "/^RssAnon/ { print $2 / 1024 }");
  return {
    "Traefik's CPU use on a manager, % of a core": spread(traefik),
    "Docker's CPU use on a manager, % of a core": spread(engine),
    "Traefik's memory on a manager, MB": median(megabytes).toFixed(0),
  };
}
