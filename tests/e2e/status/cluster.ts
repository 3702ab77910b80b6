/**
 * A cluster on which cases run one after the other. `status` is tried on a manager, two workers, a load balancer, and a shop
 * with a database.
 */
import * as assert from "node:assert/strict";

import type { UpOptions, UpResult } from "../../../lab/drivers";
import { ask } from "../clients/account-api";
import { command, pulumi } from "../clients/commands";
import { provideProxy, PROXY } from "../clients/https";
import { on } from "../fixtures/data";
import { keeper } from "../fixtures/workloads";
import { awaiting } from "../images/images";
import { DOMAIN, fileOf, server } from "../ingress/app";
import type { World } from "../runner/world";
import { managers, workers } from "../scenarios/cluster/configs";

type Config = Readonly<Record<string, unknown>>;

/** Returns the configuration of the stack `shop`, with these services beside `web`. */
export const shopWith = (services: object): Config => ({
  shop: {
    compose: JSON.stringify(
      fileOf({ web: server([`shop.${DOMAIN}`]), ...services }, { volumes: { rows: null } }),
    ),
  },
});

/** The service `shop_db`, which has a volume on worker-0. */
export const DATABASE = { db: keeper("rows", on("node.labels.digitalocean-swarm.node == worker-0")) };

/** What the cluster begins with. */
const ONE_DROPLET: Config = {
  // The lab's own token must not expire.
  "digitalocean:token": "first",
  managers: managers(1, { cloudInit: awaiting(...PROXY) }),
  workers: {},
  ingress: { domain: DOMAIN },
  stacks: shopWith({}),
};

/** The edit that gives the cluster its workers and its database. */
export const THREE_NODES: Config = { workers: workers(2), stacks: shopWith(DATABASE) };

export class Cluster {
  public constructor(
    public readonly world: World,
    /** The variables with which a program finds the lab's domains. */
    public readonly env: Readonly<Record<string, string>> = {},
  ) {}

  /** Creates the cluster with one droplet, unless it was kept. */
  public static async create(world: World): Promise<Cluster> {
    await provideProxy(world, /manager/);
    await world.selection.once("domain", () => ask(world, "POST", "domains", { name: DOMAIN }));
    const cluster = new Cluster(world, await world.lab.visitorEnvironment());
    if (!world.selection.skipsSetup) await cluster.deploy(ONE_DROPLET);
    return cluster;
  }

  /** The configuration with all edits so far. It is part of the setup, so a kept cluster remembers the edits. */
  public get config(): Config {
    return (this.world.selection.setup.config ?? {}) as Config;
  }

  /** Replaces keys of the configuration, and runs `pulumi up`. The edit stays for later cases. */
  public deploy(edit: Config = {}, options: UpOptions = {}): Promise<UpResult> {
    this.world.selection.setup.config = { ...this.config, ...edit };
    return this.world.up(this.config, { env: this.env, ...options });
  }

  /** Replaces keys of the configuration with `pulumi config set`, without a deployment. */
  public async configure(edit: Config): Promise<void> {
    this.world.selection.setup.config = { ...this.config, ...edit };
    for (const [key, value] of Object.entries(edit)) {
      const text = typeof value === "string" ? ["--secret", value] : ["--plaintext", JSON.stringify(value)];
      await pulumi(this.world, ["config", "set", key, ...text]);
    }
  }

  /** Gives `swarm.reconcile` another value, and deploys. */
  public reconcile(): Promise<UpResult> {
    return this.deploy({ swarm: { ...(this.config.swarm ?? {}), reconcile: `at-${Date.now()}` } });
  }

  /** Runs each Pulumi command that a text advises, in order and as printed, and returns their output. */
  public async runAdvisedPulumi(text: string, { previews = false } = {}): Promise<string> {
    const lines = new Set([...text.matchAll(/`pulumi ([^`]+)`/g)].map(([, line = ""]) => line));
    assert.notEqual(lines.size, 0, `no Pulumi command is advised:\n${text}`);

    let output = "";
    for (const line of lines) {
      const words = line.split(" ").map(word => word.replaceAll("'", ""));
      output += await pulumi(this.world, [...words, "--yes", `--skip-preview=${!previews}`], this.env);
    }
    return output;
  }

  /** Runs `status` once, asserts its exit status, and returns all that it has printed. */
  public status(exitStatus: number): Promise<string> {
    return command(this.world, "status", exitStatus, { env: this.env });
  }

  /** Asserts that `status` finds nothing wrong at its first try, and that it has checked the account. */
  public async isClean(): Promise<string> {
    const printed = await this.status(0);
    assert.match(printed, /^Nothing (else )?is wrong\.$/m);
    assert.doesNotMatch(printed, /Could not check for changes/);
    return printed;
  }

  /** Waits until `status` finds nothing wrong. */
  public becomesClean(): Promise<void> {
    return this.world.eventually(180, "a clean `status`", () => this.isClean());
  }
}
