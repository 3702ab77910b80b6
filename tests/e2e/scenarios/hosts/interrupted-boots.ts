import * as assert from "node:assert/strict";

import { ask } from "../../clients/account-api";
import { swarm } from "../../clients/commands";
import { wellFormed } from "../../clients/swarm";
import { imageKey, inside, LOG, MARKER, versions } from "../../fixtures/prepared-droplet";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { managers, workers } from "../cluster/configs";

const SMALL = { managers: managers(1), workers: workers(1) };

interface Droplets {
  readonly droplets: readonly { readonly id: number; readonly name: string }[];
}

/** The ways to end a first boot, or the preparation in it. */
const STRIKES = {
  // The API refuses actions until it reports the droplet as created, and the boot does not wait for that.
  "power cut": (world: World, hostname: string) =>
    world.eventually(60, `${hostname} to accept an action`, () => world.lab.act(hostname, "power_cycle")),
  reboot: (world: World, hostname: string) => inside(world, hostname, "systemctl reboot"),
  kill: (world: World, hostname: string) =>
    inside(world, hostname, "pkill --signal KILL --full /usr/local/sbin/digitalocean-swarm-prepare"),
} as const;

/** Bash commands, each of which succeeds once a first boot has reached that step. */
const STEP = {
  cloudInit: "test -e /var/lib/cloud/instance/user-data.txt",
  files: "test -e /usr/local/sbin/digitalocean-swarm-daemon",
  own: "test -s /etc/ran.txt",
  joins: "test -e /etc/systemd/system/digitalocean-swarm-ports.service",
  ...Object.fromEntries(
    Object.entries({
      settings: "writing the Docker",
      repository: "adding Docker's package repository",
      packages: "installing the Docker engine",
      tools: "installing what else",
      version: "looking at the Docker",
      guard: "keeping containers",
      engine: "starting the Docker engine",
    }).map(([name, said]) => [name, `grep -q "${said}" ${LOG}`]),
  ),
} as Readonly<Record<string, string>>;

/** `up` succeeds only if every host is fully prepared. A host whose first boot was interrupted finishes that by itself. */
export const INTERRUPTED_BOOTS: readonly Scenario[] = [
  scenario("an image with an engine", {
    "power cut": ["cloudInit", "files", "own", "settings", "guard", "engine", "joins"],
    reboot: ["cloudInit", "own"],
    kill: ["tools", "version"],
  }),
  scenario(
    "a stock image",
    {
      "power cut": ["own", "repository", "packages"],
      reboot: ["packages"],
      kill: ["packages"],
    },
    async world => {
      await versions(world);
      return { image: "debian-13-x64", dockerMirror: world.lab.dockerMirror };
    },
  ),
];

/** Scenarios about the first boots of a small cluster, which they share. */
export const FIRST_BOOTS: readonly Scenario[] = [
  {
    name: "a power cut while the first manager initialises the swarm: the next up succeeds",
    async run(world) {
      const begun = "test -d /var/lib/docker/swarm/raft";
      await Promise.all([upUntilGreen(world, SMALL), hit(world, "swarm-manager-0-", "power cut", begun)]);
      await wellFormed(world);
    },
  },
  {
    name: "a snapshot of a node is the image of others: they are nodes of their own",
    async run(world) {
      await world.ensure(SMALL);
      const { hostname } = world.node("worker-0");
      const { droplets } = await ask<Droplets>(world, "GET", "droplets?per_page=200");
      const id = droplets.find(({ name }) => name === hostname)?.id ?? 0;
      await ask(world, "POST", `droplets/${id}/actions`, { type: "snapshot", name: "lab-node" });
      let image = "";
      await world.eventually(120, "the snapshot to be made", async () => {
        image = await imageKey(world, "lab-node");
      });
      const grown = { ...SMALL, workers: { ...SMALL.workers, copies: { count: 2, image } } };
      await world.up(grown);
      await wellFormed(world);
    },
  },
];

function scenario(
  what: string,
  moments: Readonly<Record<keyof typeof STRIKES, readonly string[]>>,
  stock?: (world: World) => Promise<{ image: string; dockerMirror: string }>,
): Scenario {
  const struck = (Object.keys(STRIKES) as (keyof typeof STRIKES)[]).flatMap(strike =>
    moments[strike].map(moment => ({ strike, moment })),
  );
  return {
    name: `power cuts, reboots and kills during a first boot: hosts of ${what} are fully prepared in the end`,
    async run(world) {
      const { image, ...mirror } = (await stock?.(world)) ?? {};
      const config = {
        ...mirror,
        managers: managers(1),
        workers: workers(struck.length, image === undefined ? {} : { image }),
        cloudInit:
          "#cloud-config\nruncmd: ['echo begun >>/etc/ran.txt', sleep 1, 'echo over >>/etc/ran.txt']\n",
      };
      await Promise.all([
        upUntilGreen(world, config),
        ...struck.map(({ strike, moment }, i) =>
          hit(world, `swarm-worker-${i}-`, strike, STEP[moment] ?? ""),
        ),
      ]);
      await wellFormed(world);
      for (const [i, { strike, moment }] of struck.entries())
        await isWhole(world, `worker-${i}`, `${strike} at ${moment}`);
      assert.match((await swarm(world, ["status"])).stdout, /Nothing is wrong/);
    },
  };
}

/** Waits for a moment of a droplet's first boot, and strikes. */
async function hit(world: World, name: string, strike: keyof typeof STRIKES, reached: string): Promise<void> {
  let hostname = "";
  await world.eventually(1500, `${name} to come so far`, async () => {
    hostname = (await world.lab.droplets()).find(one => one.hostname.startsWith(name))?.hostname ?? "";
    const wait = `for _ in {1..1000}; do ${reached} 2>/dev/null && exit; sleep 0.02; done; exit 1`;
    assert.equal((await inside(world, hostname, wait)).code, 0);
  });
  await STRIKES[strike](world, hostname);
  world.report(`${hostname}: ${strike} at: ${reached}\n`);
}

/** Runs `up` again if it fails, as users do when its connection was cut. */
async function upUntilGreen(world: World, config: object): Promise<void> {
  for (let tries = 4; ; tries--) {
    try {
      await world.up({ ...config });
      return;
    } catch (error) {
      if (tries === 0) throw error;
    }
  }
}

async function isWhole(world: World, name: string, struck: string): Promise<void> {
  const look = (command: string) => world.inside(world.node(name), command);
  const ran = (await look("cat /etc/ran.txt")).stdout;
  assert.match(ran, /over\n$/, `${name} (${struck}): the user's commands did not end: ${ran}`);
  assert.equal((await look(`cat ${MARKER}`)).stdout, "ok\n", `${name} (${struck})`);
  const guard = await look("nft list table inet digitalocean-swarm");
  assert.equal(guard.code, 0, `${name} (${struck}) has no guard`);
}
