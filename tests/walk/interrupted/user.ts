/** A user who runs `pulumi up`, and does what its errors say, and nothing else. */
import * as assert from "node:assert/strict";

import { nameInEntry } from "../../../components/last-state/consents";
import { RunFailed, type UpOptions } from "../../../lab/drivers";
import { ask } from "../../e2e/clients/account-api";
import { startCommand } from "../../e2e/clients/commands";
import { authorize } from "../../e2e/fixtures/login-keys";
import { say } from "../../e2e/runner/make-world";
import type { World } from "../../e2e/runner/world";
import { dataOf, REFUSED, UNSEEN } from "../data";
import type { Config } from "./config";

/** More errors than this in one update mean that the advice leads in a circle. */
const MOST_ERRORS = 6;

/** One update, with the changes that advice has made to it. */
interface Update {
  config: Config;
  refresh?: boolean;
  /** The configuration of the update that came before. */
  readonly previous: Config;
}

/** How the walk ends an update. */
export interface EarlyEnd {
  readonly options?: UpOptions;
  /** Returns whether an update has failed because the walk has ended it. */
  hasEnded(log: string): boolean;
}

type Remedy = (user: User, update: Update, match: string[]) => Promise<void> | void;

/** The first advice that an error has applies. */
const ADVICE: readonly (readonly [RegExp, Remedy])[] = [
  [REFUSED, ({ world }, _, [, holder = ""]) => dataOf(world).moveAway(holder)],
  [UNSEEN, (user, _, [, droplet = ""]) => user.giveUp(droplet)],
  [
    /workers\.(\w+)\W.*give the pool `formerName: (\w+)`/,
    (_, update, [, name = "", formerName]) => {
      const { workers } = update.config;
      const pool = workers[name] ?? assert.fail();
      update.config = { ...update.config, workers: { ...workers, [name]: { ...pool, formerName } } };
    },
  ],
  [/restore that update's edit|First restore the edit/, (user, update) => user.apply(update.previous)],
  [
    /First restore the SSH key/,
    (user, { config, previous }) =>
      user.apply({ ...config, ssh: (previous.ssh === config.ssh ? user.applied : previous).ssh }),
  ],
  [
    /Restore the settings of your own key/,
    (_, update) => {
      update.config = { ...update.config, ssh: update.previous.ssh };
    },
  ],
  [
    /allow that with: `deleteData: (\[.*\])`/,
    (user, _, [, names = ""]) => user.giveUp(...(JSON.parse(names) as string[])),
  ],
  [
    /[Ss]et swarm\.reconcile to another value/,
    user => {
      user.reconciles++;
    },
  ],
  [
    /doctl compute ssh-key delete (\d+)/,
    async ({ world }, update, [, id]) => {
      await ask(world, "DELETE", `account/keys/${id}`);
      update.refresh = true;
    },
  ],
  [
    /[Rr]un [`']pulumi up --refresh/,
    (_, update) => {
      update.refresh = true;
    },
  ],
  [
    /doctl compute droplet-action power-on (\d+)/,
    async ({ world }, _, [, id]) => {
      const { hostname } =
        (await world.lab.droplets()).find(droplet => String(droplet.id) === id) ?? assert.fail();
      await world.lab.act(hostname, "power_on");
    },
  ],
  [
    // docs/troubleshooting.md has the advice for the provider's errors.
    /SSH Key is already in use/,
    async ({ world }, { config }) => {
      const { ssh_keys: keys } = await ask<{ ssh_keys: { id: number; public_key: string }[] }>(
        world,
        "GET",
        "account/keys",
      );
      const { id } = keys.find(key => key.public_key === config.ssh?.publicKey.trim()) ?? assert.fail();
      await ask(world, "DELETE", `account/keys/${id}`);
    },
  ],
  [/Invalid volume allocations|is attached to the droplet/, user => user.deleteOrphans()],
];

export class User {
  /** The configuration of the last update that has succeeded. */
  public applied: Config;
  /** All that the updates have printed. */
  public printed = "";
  public reconciles = 0;
  private deleteData: string[] = [];
  /** The configuration of the last update, which may have failed. */
  private attempted: Config;
  private ending?: EarlyEnd;

  public constructor(
    public readonly world: World,
    start: Config,
  ) {
    this.applied = this.attempted = start;
  }

  /** Runs updates until one succeeds, or until the walk ends an update. Returns whether the walk has done that. */
  public async applyUntil(config: Config, ending: EarlyEnd): Promise<boolean> {
    this.ending = ending;
    try {
      await this.apply(config);
      return false;
    } catch (error) {
      if (error instanceof RunFailed && ending.hasEnded(error.log)) return true;
      throw error;
    } finally {
      this.ending = undefined;
    }
  }

  /** Runs updates until one succeeds. */
  public async apply(config: Config): Promise<void> {
    const update: Update = { config, previous: this.attempted };
    for (let errors = 0; ; errors++) {
      const failure = await this.up(update);
      if (!failure) return;
      if (this.ending?.hasEnded(failure.log)) throw failure;

      assert.doesNotMatch(failure.log, /quorum is lost/, "a lost quorum is reported");
      const advice = ADVICE.find(([pattern]) => pattern.test(failure.log));
      if (!advice || errors === MOST_ERRORS) throw failure;
      await this.checkReservedIp();

      const [pattern, follow] = advice;
      const match = pattern.exec(failure.log) ?? assert.fail();
      say(`     follows: ${match[0].slice(-90)}`);
      await follow(this, update, match);
    }
  }

  /** Consents to a deletion for the next successful update. The walk's own data is never given up. */
  public giveUp(...names: string[]): void {
    for (const name of names.map(nameInEntry))
      assert.ok(
        name !== dataOf(this.world).holder && !name.endsWith("-data"),
        `the only advice is to delete ${name}`,
      );
    this.deleteData.push(...names);
  }

  /** Deletes the droplets that `orphans` lists. */
  public async deleteOrphans(): Promise<void> {
    const { all } = await startCommand(this.world, ["orphans", "--json"]);
    const listed = (await this.world.lab.droplets()).filter(({ id }) => new RegExp(`\\b${id}\\b`).test(all));
    for (const { id } of listed) await ask(this.world, "DELETE", `droplets/${id}`);
    await this.world.eventually(60, "the orphans to be gone", async () => {
      const left = await this.world.lab.droplets();
      assert.ok(!left.some(({ id }) => listed.some(orphan => orphan.id === id)));
    });
  }

  private async up({ config, refresh }: Update): Promise<RunFailed | undefined> {
    // docs/recipes.md says to add a key to every node before Pulumi uses it.
    if (config.ssh && config.ssh !== this.attempted.ssh) await authorize(this.world, config.ssh.publicKey);
    this.attempted = config;
    const { options = {} } = this.ending ?? {};

    const onOutput = (text: string) => {
      this.printed += text;
      this.world.report(text);
      options.onOutput?.(text);
    };
    const settings = {
      ...config,
      deleteData: this.deleteData,
      swarm: this.reconciles === 0 ? {} : { reconcile: String(this.reconciles) },
      // A failure should come soon, also on a slow machine.
      timeouts: { ssh: 90, boot: 300, join: 90, drain: 90 },
    };
    try {
      await this.world.up(settings, { ...options, refresh, onOutput });
    } catch (error) {
      if (error instanceof RunFailed) return error;
      throw error;
    }
    this.applied = config;
    this.deleteData = [];
    return undefined;
  }

  /** Asserts that the reserved IP leads to a manager, if it leads anywhere. */
  private async checkReservedIp(): Promise<void> {
    const { world } = this;
    const path = `reserved_ips/${world.output("controlEndpoint")}`;
    const { droplet } = (await ask<{ reserved_ip: { droplet: { name: string } | null } }>(world, "GET", path))
      .reserved_ip;
    if (!droplet) return;
    const { stdout } = await world.inside(
      { hostname: droplet.name },
      "docker info --format '{{.Swarm.ControlAvailable}}'",
    );
    assert.equal(stdout.trim(), "true", `the reserved IP leads to ${droplet.name}, which is no manager`);
  }
}
