/** A program that puts its cluster into another account than that of the Pulumi stack's token. */
import * as assert from "node:assert/strict";
import { cp } from "node:fs/promises";
import * as path from "node:path";

import type { Deployment } from "@pulumi/pulumi/automation";

import type { StateResource } from "../../../../commands/pulumi/state";
import type { UpOptions, UpResult } from "../../../../lab/drivers";
import { CliDriver } from "../../../../lab/drivers/cli";
import { releasedProgram, type Version } from "../../../upgrade/released-program";
import { say } from "../../runner/make-world";
import { needsRelease, type Scenario } from "../../runner/scenario";
import { failing, type World } from "../../runner/world";
import { serveTwoAccounts, type TwoAccounts } from "./real-api/two-accounts";
import { assertNothingLeft, inAccount, ONE_NODE } from "./real-api/user";

const PROGRAM = "tests/e2e/scenarios/account/team-account-program.ts";
const CURRENT = path.resolve(__dirname, "../../../..", PROGRAM);
const WITH_WORKER = { ...ONE_NODE, workers: { web: { count: 1, reservedIps: true } } };

export const TEAM_ACCOUNT: readonly Scenario[] = [
  {
    name: "two accounts: a transform's cluster of 0.10.0 or 0.11.0 keeps its reserved IPs in its account, even after a refresh",
    run: afterUpgrades,
  },
  {
    name: "two accounts: a new cluster stays in one account, however the program chooses its provider",
    run: asNewCluster,
  },
];

/** A Pulumi stack whose configuration has the token of an empty account. The lab is the team's account. */
class TeamStack {
  private constructor(
    private readonly world: World,
    public readonly accounts: TwoAccounts,
  ) {}

  public static async open(world: World): Promise<TeamStack> {
    return new TeamStack(world, await serveTwoAccounts(world, "team"));
  }

  public get driver(): CliDriver {
    assert.ok(this.world.driver instanceof CliDriver);
    return this.world.driver;
  }

  /** Uses the program of a released version from now on. */
  public async useVersion(version: Version): Promise<void> {
    needsRelease(version);
    const dir = path.join(this.world.dir, version);
    releasedProgram(version, dir);
    await cp(CURRENT, path.join(dir, PROGRAM));
    await this.world.use(path.join(dir, PROGRAM));
  }

  /** @param choice - How the program chooses the team's provider. */
  public up(choice: string, options: UpOptions = {}): Promise<UpResult> {
    const { world, accounts } = this;
    const config = { ...world.config(WITH_WORKER), "digitalocean:apiEndpoint": accounts.endpoint };
    world.hasRun = true;
    return this.driver.up(config, { ...options, env: { CHOICE: choice }, onOutput: world.report });
  }

  /** Returns the names of the providers of the state's reserved IPs, or of all its resources of DigitalOcean. */
  public async providers(type = /^digitalocean:/): Promise<string[]> {
    const { resources } = (await this.driver.exportState()).deployment as {
      resources: (StateResource & { readonly provider?: string })[];
    };
    const references = resources.filter(resource => type.test(resource.type)).map(({ provider }) => provider);
    return [...new Set(references.map(reference => String(reference?.split("::").at(-2))))];
  }

  /** Returns the droplets and the reserved IPs of the team's account. */
  public async billed(): Promise<unknown> {
    const droplets = (await this.world.lab.droplets()).map(({ id }) => id);
    return [droplets, await inAccount(this.world, "reserved IP")];
  }

  /** Asserts that an update with a refresh changes nothing, and never asks the other account. */
  public async assertSettled(choice: string): Promise<void> {
    this.accounts.otherRequests.length = 0;
    const { changes, log } = await this.up(choice, { refresh: true });
    assert.deepEqual([changes.create, changes.replace, changes.delete], [0, 0, 0], log);
    assert.deepEqual(await this.providers(), ["team"]);
    assert.deepEqual(this.accounts.otherRequests, []);
  }

  /** Destroys the cluster, and asserts that both accounts are empty. */
  public async destroy(): Promise<void> {
    await this.world.destroy({ refresh: true });
    await assertNothingLeft(this.world);
    assert.deepEqual(this.accounts.otherRequests, []);
  }
}

/** One cluster takes each way of upgrading, from a copy of the state that the released version has left. */
async function afterUpgrades(world: World): Promise<void> {
  const stack = await TeamStack.open(world);
  await stack.useVersion("0.10.0");
  await stack.up("stack");
  const before = await stack.billed();
  const of10 = await stack.driver.exportState();

  await stack.useVersion("0.11.0");
  await stack.up("stack");
  assert.deepEqual(await stack.providers(/:ReservedIp$/), ["digitalocean-swarm-reserved-ips"]);
  const of11 = await stack.driver.exportState();

  await world.use(CURRENT);
  const upgrade = async (title: string, state: Deployment, run: () => Promise<UpResult>) => {
    say(`     ${title}`);
    await stack.driver.importState(state);
    const { log } = await run();
    assert.doesNotMatch(log, /outside of Pulumi/);
    assert.deepEqual(await stack.billed(), before);
    await stack.assertSettled("stack");
  };

  await upgrade("from 0.10.0", of10, () => stack.up("stack"));
  await upgrade("from 0.11.0", of11, () => stack.up("stack"));
  await upgrade("from 0.11.0, with `up --refresh`", of11, () => stack.up("stack", { refresh: true }));
  await upgrade("from 0.11.0, after `refresh`", of11, async () => {
    await stack.driver.refresh();
    assert.deepEqual(await stack.providers(/:ReservedIp$/), []);
    return stack.up("stack");
  });
  await stack.destroy();
}

async function asNewCluster(world: World): Promise<void> {
  const stack = await TeamStack.open(world);
  await world.use(CURRENT);
  // The second update must look for the unrecorded assignment in the team's account.
  await world.lab.behave({ assignmentFailures: ["stale-read"] });
  assert.match(await failing("up", stack.up("stack")), /nil state/);
  await stack.up("stack");
  assert.deepEqual(stack.accounts.otherRequests, []);

  for (const choice of ["stack, afterwards", "transforms", "transformations", "providers"]) {
    say(`     ${choice}`);
    await stack.assertSettled(choice);
  }
  await stack.destroy();
}
