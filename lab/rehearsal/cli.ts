import "../../commands/common/broken-pipe";

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import { Command } from "commander";
import { parse } from "yaml";

import { messageOf } from "../engine/errors";
import { asString, type Props } from "./entry";
import { Journal, type StackOutputs } from "./journal";
import { runProgram } from "./program";
import { type Changes, Stack } from "./stack";

const ROOT = path.resolve(__dirname, "../..");

interface Flags {
  readonly stack: string;
  readonly state?: string;
  readonly config?: string;
  readonly json?: string;
  readonly program: string;
  readonly refresh?: boolean;
  readonly replace?: string[];
}
type Verb = "up" | "preview" | "refresh" | "down";

/** The result that `--json` writes, with secrets in clear text. */
export interface Report {
  readonly errors: readonly string[];
  readonly outputs: Props;
  readonly secretOutputs: readonly string[];
  readonly changes: Changes;
}

const say = (line: string) => void process.stdout.write(`${line}\n`);

async function run(verb: Verb, flags: Flags): Promise<void> {
  const journal = Journal.open(path.resolve(flags.state ?? path.join(ROOT, ".rehearsal", flags.stack)));
  let stack: Stack | undefined;
  const programErrors = new Set<string>();
  let isFinished = false;
  const finish = (outputs: StackOutputs) => {
    if (isFinished) return;
    isFinished = true;
    journal.close();
    report(verb, flags, stack, [...(stack?.errors ?? []), ...programErrors], outputs);
  };
  // Collects the program's uncaught errors, for instance from an `apply`. Steps that are in progress still finish.
  const recordError = (error: unknown) => void programErrors.add(messageOf(error));
  process.on("unhandledRejection", recordError).on("uncaughtException", recordError);
  process.on("beforeExit", () => {
    programErrors.add(
      "the Pulumi program did not finish: it is waiting for a promise or Output that never resolves",
    );
    finish(journal.outputs);
  });
  try {
    const config = readConfig(flags, verb === "up" || verb === "preview" ? {} : journal.provider);
    const provider = providerOf(config);
    if (verb === "up") journal.provider = provider;
    stack = new Stack(journal, { ...provider, replace: flags.replace, preview: verb === "preview", say });
    if (flags.refresh || verb === "refresh") {
      await stack.refresh();
      // As in the Pulumi CLI, the summary of a run with `--refresh` does not count the differences that the refresh found.
      if (verb !== "refresh")
        for (const op of Object.keys(stack.changes)) stack.changes[op as keyof Changes] = 0;
    }
    if (verb === "up" || verb === "preview") {
      const outputs = await runProgram(stack, {
        file: path.resolve(flags.program),
        project: asString((parse(readFileSync(path.join(ROOT, "Pulumi.yaml"), "utf8")) as Props).name) ?? "",
        stack: flags.stack,
        config: asStrings(config),
        preview: verb === "preview",
      });
      // Delete obsolete resources only if the run had no errors. After an error they may still be needed.
      if (stack.errors.length === 0 && programErrors.size === 0) {
        if (verb === "up") journal.outputs = outputs;
        await stack.prune();
      }
    } else if (verb === "down") {
      await stack.destroy();
      if (stack.errors.length === 0) journal.outputs = { values: {}, secrets: [] };
    }
  } catch (error) {
    recordError(error);
  }
  finish(journal.outputs);
}

function report(
  verb: Verb,
  flags: Flags,
  stack: Stack | undefined,
  errors: readonly string[],
  { values, secrets }: StackOutputs,
): void {
  const changes = stack?.changes ?? { create: 0, update: 0, replace: 0, delete: 0, same: 0 };
  if (verb !== "preview" && errors.length === 0)
    for (const [key, value] of Object.entries(values))
      say(`${key}: ${secrets.includes(key) ? "[secret]" : JSON.stringify(value)}`);
  const { same, ...made } = changes;
  const words = { create: "created", update: "updated", replace: "replaced", delete: "deleted" };
  const done = Object.entries(words).flatMap(([op, word]) => {
    const count = made[op as keyof typeof made];
    return count > 0 ? [`${count} ${verb === "preview" ? `to be ${word}` : word}`] : [];
  });
  if (done.length === 0 && errors.length === 0) say("nothing changed");
  say(`Resources: ${[...done, `${same} unchanged`].join(", ")}`);
  for (const error of errors) say(`error: ${error}`);
  const result: Report = { errors, outputs: values, secretOutputs: secrets, changes };
  if (flags.json) writeFileSync(flags.json, JSON.stringify(result), { mode: 0o600 });
  process.exit(errors.length > 0 ? 1 : 0);
}

/**
 * Returns the stack's configuration, from the `--config` file or from `Pulumi.STACK.yaml`. Like Pulumi, `refresh` and `down`
 * use the provider settings that the last `up` recorded, so that they contact the API in which the resources were created.
 */
function readConfig(flags: Flags, recorded: Props): Props {
  if (flags.config) return parse(readFileSync(flags.config, "utf8")) as Props;
  if (Object.keys(recorded).length > 0) return recorded;
  const file = path.join(ROOT, `Pulumi.${flags.stack}.yaml`);
  if (!existsSync(file)) throw new Error(`the configuration file Pulumi.${flags.stack}.yaml does not exist`);
  return (parse(readFileSync(file, "utf8")) as { config?: Props }).config ?? {};
}

function asStrings(config: Props): Record<string, string> {
  return Object.fromEntries(
    Object.entries(config).map(([key, value]) => {
      if (typeof value === "object" && value !== null && "secure" in value)
        throw new Error(
          `the configuration value ${key} is encrypted, and only the Pulumi CLI can decrypt it`,
        );
      return [key, typeof value === "string" ? value : JSON.stringify(value)];
    }),
  );
}

/**
 * Returns the API endpoint and token of the DigitalOcean provider. Refuses the real DigitalOcean API, because the rehearsal
 * must never create resources that cost money or whose loss would matter.
 */
function providerOf(config: Props): { endpoint: string; token: string } {
  const endpoint = asString(config["digitalocean:apiEndpoint"]) ?? asString(config.endpoint);
  if (!endpoint)
    throw new Error(
      "digitalocean:apiEndpoint is not set; set it to the lab's API, because the rehearsal runs only against the lab",
    );
  if (new URL(endpoint).hostname.endsWith("digitalocean.com"))
    throw new Error(
      "digitalocean:apiEndpoint points to the real DigitalOcean API, but the rehearsal runs only against the lab",
    );
  return { endpoint, token: asString(config["digitalocean:token"]) ?? asString(config.token) ?? "" };
}

const cli = new Command("rehearse").description(
  "Runs the Pulumi program against the lab (a local simulation of DigitalOcean) without the Pulumi CLI",
);
const verb = (name: Verb, description: string) =>
  cli
    .command(name)
    .description(description)
    .option("--stack <name>", "the Pulumi stack, whose configuration is read from Pulumi.<name>.yaml", "lab")
    .option("--state <dir>", "the directory of the state file (default: .rehearsal/<stack>)")
    .option(
      "--config <file>",
      "a YAML or JSON file of configuration keys and values, used instead of Pulumi.<stack>.yaml",
    )
    .option("--json <file>", "write the result to this file as JSON, with secrets unencrypted")
    .option("--program <file>", "the Pulumi program to run", path.join(ROOT, "index.ts"))
    .action((flags: Flags) =>
      run(name, flags).catch((error: unknown) =>
        report(name, flags, undefined, [messageOf(error)], { values: {}, secrets: [] }),
      ),
    );
verb("up", "create, update and delete resources in the lab to match the program")
  .option("--refresh", "first check which resources still exist")
  .option("--replace <name...>", "replace these resources even if they have not changed");
verb("preview", "show what `up` would do");
verb("refresh", "check which resources still exist, and update the state");
verb("down", "delete all resources of the stack").option(
  "--refresh",
  "first check which resources still exist",
);

void cli.parseAsync();
