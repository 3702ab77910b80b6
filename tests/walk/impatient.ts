/**
 * The walk of an impatient user, who tries commands at random on a swarm without a quorum, and never permits the loss of
 * data. Any command may fail. Only the droplets' disks are judged.
 */
import * as assert from "node:assert/strict";
import { rm } from "node:fs/promises";
import * as path from "node:path";

import * as fc from "fast-check";

import { PLAN_FILE } from "../../commands/verbs/replace/plan";
import { RunFailed, type UpOptions } from "../../lab/drivers";
import { askedNodes } from "../e2e/clients/asked";
import { startCommand } from "../e2e/clients/commands";
import { gone } from "../e2e/clients/swarm";
import { damage } from "../e2e/faults/disaster";
import { firstError } from "../e2e/faults/first-error";
import { inContainer } from "../e2e/fixtures/data";
import { stacks, WITH_STACKS } from "../e2e/fixtures/with-stacks";
import { keeper } from "../e2e/fixtures/workloads";
import { say } from "../e2e/runner/make-world";
import type { World } from "../e2e/runner/world";
import { performing, type Tell } from "./walk";

/** With three managers, each gets one of these volumes. */
const VOLUMES = ["a", "b", "c"];
const command = ["sh", "-c", "[ -e /data/file ] || touch /data/started-empty; sync; exec sleep 100000"];
const SHOP = stacks({
  shop: {
    compose: {
      services: Object.fromEntries(VOLUMES.map(name => [name, keeper(name, { command })])),
      volumes: Object.fromEntries(VOLUMES.map(name => [name, null])),
    },
  },
});

class User {
  public readonly config;
  public last: () => Promise<void> = () => this.up();
  /** The files in each droplet's volumes, as of the last time that it was on. */
  private readonly disks = new Map<string, string[]>();

  public constructor(
    public readonly world: World,
    count: number,
  ) {
    const managers: { count: number; skip: number[]; revision?: string } = { count, skip: [] };
    this.config = { managers, workers: {}, swarm: { generation: 0 }, ...SHOP };
  }

  public get managers(): string[] {
    return askedNodes(this.world.config(this.config)).map(({ name }) => name);
  }

  public up(options: UpOptions = {}): Promise<void> {
    return this.type(async () => {
      try {
        await this.world.up({ ...this.config, timeouts: { ssh: 30, join: 20, boot: 60 } }, options);
        return "succeeded";
      } catch (error) {
        if (!(error instanceof RunFailed)) throw error;
        return firstError(error.log);
      }
    });
  }

  /** Runs a command, and asserts that it has lost no data. */
  public type(run: () => Promise<string>): Promise<void> {
    this.last = async () => {
      const before = await this.files();
      say(`     ${this.world.lab.name}: ${(await run()).slice(0, 200)}`);
      const after = await this.files();
      assert.deepEqual(
        before.filter(file => !after.includes(file)),
        [],
        "a droplet with data was deleted",
      );
    };
    return this.last();
  }

  /** Returns the files on all disks, and asserts that no service has started without its data. */
  public async files(): Promise<string[]> {
    const { world, disks } = this;
    const droplets = await world.lab.droplets();
    for (const { hostname } of droplets.filter(({ status }) => status === "active")) {
      const { stdout } = await world.lab.exec(hostname, [
        "sh",
        "-c",
        "ls -d /var/lib/docker/volumes/shop_*/_data/*",
      ]);
      assert.doesNotMatch(stdout, /started-empty/, `a service has started without its data on ${hostname}`);
      disks.set(hostname, stdout.match(/\S+/g) ?? []);
    }
    return droplets.flatMap(({ hostname }) => disks.get(hostname) ?? []);
  }
}

const FAULTS: Readonly<Record<string, (world: World, hostname: string) => Promise<unknown>>> = {
  async "power off"(world, hostname) {
    await world.lab.act(hostname, "power_off");
    await world.eventually(120, `${hostname} to be off`, async () =>
      assert.equal(
        (await world.lab.droplets()).find(droplet => droplet.hostname === hostname)?.status,
        "off",
      ),
    );
  },
  async delete(world, hostname) {
    await world.lab.deleteDroplet(hostname);
    await gone(world, hostname);
  },
  damage: (world, hostname) => damage(world, { hostname }),
};

/** Which of the running droplets a fault strikes, in the order of their names. */
const VICTIMS = { "the first two managers": [0, 2], "the last two managers": [-2], "all managers": [0] };

type Steps = Readonly<Record<string, (user: User) => Promise<void>>>;

const BREAKS: Steps = Object.fromEntries(
  Object.entries(FAULTS).flatMap(([verb, strike]) =>
    Object.entries(VICTIMS).map(([whom, range]) => [
      `${verb} ${whom}`,
      async ({ world }: User) => {
        const running = (await world.lab.droplets()).filter(({ status }) => status === "active");
        for (const name of running
          .map(({ hostname }) => hostname)
          .sort()
          .slice(...range))
          await strike(world, name);
      },
    ]),
  ),
);

const REPLACEMENTS: Steps = {
  "up --replace the first manager": user => user.up({ replace: [`swarm-${user.managers[0]}`] }),
  "up --replace all managers": user => user.up({ replace: user.managers.map(name => `swarm-${name}`) }),
  "up with another revision"(user) {
    const { managers } = user.config;
    managers.revision = `r${Number(managers.revision?.slice(1) ?? 1) + 1}`;
    return user.up();
  },
  "up with the first manager in skip"(user) {
    const { skip } = user.config.managers;
    skip.push(skip.length);
    return user.up();
  },
  "digitalocean-swarm replace manager": user =>
    user.type(async () => {
      const { all, failed } = await startCommand(user.world, ["replace", "manager", "--yes"]);
      return failed ? firstError(all) : "succeeded";
    }),
};

const raise = (options: UpOptions) => (user: User) => {
  user.config.swarm.generation++;
  return user.up(options);
};
const GENERATIONS: Steps = {
  "up with another generation": raise({}),
  "up --refresh with another generation": raise({ refresh: true }),
};
const RETRIES: Steps = {
  "up --refresh": user => user.up({ refresh: true }),
  "repeat the last command": user => user.last(),
};
const STEPS: Steps = { ...BREAKS, ...REPLACEMENTS, ...GENERATIONS, ...RETRIES };

/** Returns `length` steps, of which the first takes the quorum away. The same seed gives the same steps. */
export async function planImpatient(seed: number, length: number): Promise<string[]> {
  const anyOf = (steps: Steps) => fc.constantFrom(...Object.keys(steps));
  const commands = [REPLACEMENTS, GENERATIONS, RETRIES].map(steps => ({
    weight: 3,
    arbitrary: anyOf(steps),
  }));
  // Six consecutive seeds begin with each fault once on each size of cluster.
  const [whom] = await fc.sample(fc.constantFrom(...Object.keys(VICTIMS)), { seed, numRuns: 1 });
  return [
    `${Object.keys(FAULTS)[seed % 3]} ${whom}`,
    ...(await fc.sample(fc.noBias(fc.oneof({ weight: 1, arbitrary: anyOf(BREAKS) }, ...commands)), {
      seed,
      numRuns: length - 1,
    })),
  ];
}

/** Takes the steps on a new cluster, which has one manager for an odd seed and three otherwise. @throws StepFailed */
export async function walkImpatiently(
  world: World,
  steps: readonly string[],
  tell: Tell,
  seed: number,
): Promise<void> {
  const user = new User(world, seed % 2 === 1 ? 1 : 3);
  let done = 0;
  const perform = performing(tell, () => done);
  await perform(`create ${user.managers.join(", ")}`, async () => {
    await world.use(WITH_STACKS);
    await world.up(user.config);
    for (const name of VOLUMES)
      await inContainer(world, `shop_${name}`, "mv /data/started-empty /data/file && sync");
    assert.equal((await user.files()).length, VOLUMES.length);
  });
  for (const text of steps) {
    await perform(text, () => (STEPS[text] ?? assert.fail(text))(user), done);
    done++;
  }
  await perform("destroy", async () => {
    await user.files();
    await world.destroy({ refresh: true });
    await rm(path.join(world.dir, PLAN_FILE), { force: true });
    assert.deepEqual(await world.lab.leftovers(), [], "something is left behind");
  });
}
