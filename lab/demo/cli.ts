/** `npm run demo` creates a swarm in the lab and deploys a test page. `npm run demo -- down` removes the swarm and the lab. */
import "../../commands/common/broken-pipe";

import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import * as path from "node:path";

import Table from "cli-table3";
import { Command } from "commander";

import { chooseDriver, type Driver, labConfig, RunFailed, type UpResult } from "../drivers";
import { messageOf } from "../engine/errors";
import { type Lab, labDown, labUp } from "../lab";
import { ssh } from "../ssh";
import { helloStack } from "./hello";
import { startProgress } from "./progress";
import { findPulumiCli } from "./pulumi-cli";

const LAB = "demo";
const STATE = path.resolve(__dirname, "../..", ".demo");

interface OutputNode {
  readonly name: string;
  readonly hostname: string;
  readonly publicAddress: string;
  readonly privateAddress: string;
}

const cli = new Command("demo").description(
  "Creates a Docker swarm in the lab, a simulation of DigitalOcean on this machine",
);

cli
  .command("up", { isDefault: true })
  .description("start the lab and create the cluster, or update the cluster if it already exists")
  .option(
    "--driver <kind>",
    "cli (the Pulumi CLI) or rehearsal (its stand-in); default: cli if Pulumi is on PATH or can be downloaded in 20 s",
  )
  .action(async (options: { driver?: Driver["kind"] }) => up(options.driver));

cli
  .command("down")
  .description("remove the cluster, the lab and their state")
  .option("--purge", "also remove the droplet image, which the next demo then has to rebuild")
  .action(async (options: { purge?: boolean }) => down(options.purge ?? false));

cli.parseAsync().catch((error: unknown) => {
  if (error instanceof RunFailed) process.stderr.write(`\n${error.log}\n`);
  process.stderr.write(`\nThe demo failed: ${messageOf(error)}\n`);
  process.stderr.write(
    "Run `npm run demo` again to resume, or `npm run demo -- down` to remove everything that was created.\n",
  );
  process.exitCode = 1;
});

async function up(wanted?: Driver["kind"]): Promise<void> {
  const started = Date.now();
  const progress = startProgress();
  try {
    const lab = await labUp({ name: LAB }, line => progress.step(line));
    const kind = wanted ?? kindOfState();
    const missing =
      kind === "rehearsal" ? undefined : await findPulumiCli({ say: text => progress.step(text) });
    const driver = await chooseDriver(STATE, "lab", kind);
    const why =
      missing === undefined ? "" : ` (no Pulumi CLI on PATH, and downloading it failed: ${missing})`;
    progress.step(driver.kind === "cli" ? "pulumi up" : `rehearsal${why}`);
    const hello = await helloStack();
    const config = { ...(await labConfig(lab.endpoint)), "digitalocean-swarm:stacks": { hello } };
    const result = await driver.up(config, {
      onOutput: text => progress.output(text),
    });
    progress.done();
    await show(result, lab, Math.round((Date.now() - started) / 1000));
  } catch (error) {
    progress.fail();
    throw error;
  }
}

/**
 * Returns whether the demo cluster was created by the Pulumi CLI or by the rehearsal (the lab's stand-in for the CLI), or
 * `undefined` if neither has a state. They do not share their state, so switching between them would create a second cluster.
 */
function kindOfState(): Driver["kind"] | undefined {
  if (existsSync(path.join(STATE, "journal.jsonl"))) return "rehearsal";
  return existsSync(path.join(STATE, "Pulumi.yaml")) ? "cli" : undefined;
}

async function down(purge: boolean): Promise<void> {
  const progress = startProgress();
  await labDown({ name: LAB, purge }, line => progress.step(line));
  await rm(STATE, { recursive: true, force: true });
  progress.done();
}

async function show({ outputs, changes }: UpResult, lab: Lab, seconds: number): Promise<void> {
  const say = (text: string) => void process.stdout.write(`${text}\n`);
  const host = outputs.controlEndpoint as string;
  const user = outputs.sshUser as string;
  const target = {
    host,
    user,
    privateKey: outputs.sshPrivateKey as string,
    hostKey: outputs.sshHostKey as string,
  };
  const { stdout } = await ssh(target, "docker node ls");
  const { create, update, replace } = changes;
  const changed = create + update + replace + changes.delete;
  say(`\n$ docker node ls    # on ${host}\n${stdout.trimEnd()}\n`);

  const table = new Table({ head: ["node", "hostname", "public", "VPC"], style: { head: [], border: [] } });
  for (const node of [...(outputs.managers as OutputNode[]), ...(outputs.workers as OutputNode[])]) {
    table.push([node.name, node.hostname, node.publicAddress, node.privateAddress]);
  }
  say(table.toString());
  say(
    changed === 0
      ? `\nNothing changed (${seconds} s).`
      : `\nFinished in ${seconds} s: ${create} created, ${update} updated, ${replace} replaced, ${changes.delete} deleted.`,
  );
  say(`\nControl endpoint  ${host}`);
  say(
    `Shell on a node   npm run lab -- shell --name ${LAB} ${(outputs.managers as OutputNode[])[0]?.hostname ?? ""}`,
  );
  say(`Simulated API     ${lab.endpoint} (token: ${lab.token})`);
  say("Remove the demo   npm run demo -- down");
  const url = `http://${host}/`;
  const page = await fetch(url, { signal: AbortSignal.timeout(30_000) });
  if (!page.ok) throw new Error(`${url} responded with HTTP status ${page.status}`);
  say(`\n${url} responds with: ${await page.text()}`);
}
