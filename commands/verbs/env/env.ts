/** `env`: shows and changes the values of the configuration's stacks. It needs no cluster, and releases nothing. */
import * as path from "node:path";

import { type Json, print, report, show } from "../../common/print";
import { CommandFailed } from "../../common/process";
import { table } from "../../common/table";
import type { Source } from "../../pulumi/cli";
import { setValue, type Target, unsetValue } from "../../values/change";
import { withSingleDefinitions } from "../../values/layout";
import type { Values } from "../../values/values";
import { describeChanges } from "./describe";
import { editValues } from "./edit";
import { describeSourceOrLack, groupsOf } from "./groups";
import { checkName, readValue, targetOf } from "./input";
import { type ConfiguredStack, configuredStacks, errorLines } from "./stacks";
import { warningsOf } from "./warnings";

interface InStack {
  readonly in?: string;
}

interface ForServices extends InStack {
  readonly service?: readonly string[];
}

/** `env list`: prints each variable with its services and its source, but without its value. */
export async function list(source: Source, options: InStack & Json): Promise<void> {
  const stacks = options.in === undefined ? await configuredStacks(source) : [await stackOf(source, options)];
  const variables = stacks.flatMap(stack => {
    const values = stack.read();
    return groupsOf(values, values.entries, describeSourceOrLack).map(({ name, services, sources }) => ({
      stack: stack.name,
      name,
      services,
      sources,
    }));
  });

  const rows = variables.map(({ stack, name, services, sources }) => [
    stacks.length > 1 ? stack : "",
    name,
    services.join(", ") || "none",
    sources.join("; "),
  ]);
  show(options, variables, () =>
    rows.length > 0
      ? `${table(["STACK", "NAME", "SERVICES", "SOURCE"], rows)}\n`
      : "No service has a variable. Add one with `digitalocean-swarm env set NAME`.\n",
  );
}

/** `env get`: prints a variable's value. */
export async function get(source: Source, name: string, options: ForServices): Promise<void> {
  const values = (await stackOf(source, options)).read();
  const { services } = await existingTarget(values, name, options);
  const entries = values
    .named(name)
    .filter(entry => !services || values.servicesOf(entry).some(user => services.includes(user)));
  // A service's value takes precedence over a stack variable of the same name.
  const serviceEntries = entries.filter(({ service }) => service !== undefined);
  const [value, differentValue] = new Set(
    (serviceEntries.length > 0 ? serviceEntries : entries).flatMap(entry => entry.value ?? []),
  );

  if (value === undefined)
    throw new CommandFailed(`${name} has no value${services ? ` for ${services.join(", ")}` : ""}`);
  if (differentValue !== undefined)
    throw new CommandFailed(
      `these services have different values of ${name}: name one service with --service`,
    );
  process.stdout.write(process.stdout.isTTY ? `${value}\n` : value);
}

/** `env set`: stores a value from the prompt or from stdin. */
export async function set(
  source: Source,
  name: string,
  options: ForServices & { readonly raw?: boolean },
): Promise<void> {
  checkName(name);
  await changeValues(await stackOf(source, options), async values => {
    const target = await targetOf(values, name, options.service);
    return setValue(values, target, await readValue(name, options.raw ?? false));
  });
}

/** `env unset`: removes a variable. */
export async function unset(source: Source, name: string, options: ForServices): Promise<void> {
  await changeValues(await stackOf(source, options), async values =>
    unsetValue(values, await existingTarget(values, name, options)),
  );
}

/** `env edit`: lets the user change a stack's values in an editor. */
export async function edit(source: Source, options: InStack): Promise<void> {
  await changeValues(await stackOf(source, options), values =>
    editValues(values, edited => refuseNewErrors(values, edited)),
  );
}

/** Returns the stack that `--in` names, or the only stack of the configuration. */
async function stackOf(source: Source, options: InStack): Promise<ConfiguredStack> {
  const stacks = await configuredStacks(source);
  const [stack, secondMatch] = stacks.filter(({ name }) => name === (options.in ?? name));
  if (stack && !secondMatch) return stack;
  throw new CommandFailed(
    `choose one of the stacks: ${stacks.map(({ name }) => `--in ${name}`).join(", or ")}`,
  );
}

/**
 * Returns the variable and the services that a command applies to. Throws if the stack has no such
 * variable.
 */
function existingTarget(values: Values, name: string, { service }: ForServices): Promise<Target> {
  if (values.named(name).length > 0) return targetOf(values, name, service);
  checkName(name);
  throw new CommandFailed(`the stack has no ${name}: see \`digitalocean-swarm env list\``);
}

/** Throws if the changed values cause compose errors that the stack did not have before. */
function refuseNewErrors(before: Values, after: Values): void {
  const errors = before
    .newErrors(after)
    .map(error =>
      error.kind === "unset-variable"
        ? { ...error, reason: `needs ${error.variable}; remove that reference from the compose file first` }
        : error,
    );
  if (errors.length > 0)
    throw new CommandFailed(`nothing was changed, because the stack would be invalid:${errorLines(errors)}`);
}

/**
 * Applies `transform` to a stack's values, saves the result in the configuration, and prints what has
 * changed.
 */
async function changeValues(
  stack: ConfiguredStack,
  transform: (values: Values) => Promise<Values>,
): Promise<void> {
  const before = stack.read();
  const after = withSingleDefinitions(await transform(withSingleDefinitions(before)));
  refuseNewErrors(before, after);

  const changes = await stack.write(after);
  if (changes.length === 0) {
    print("Nothing has changed.\n");
    return;
  }

  const lines = [...describeChanges(before, after)];
  if (lines.length === 0) lines.push("No value in effect has changed. Each value is now stored only once.");

  for (const { path } of changes.filter(({ isPlain }) => isPlain))
    lines.push(`${path} is not encrypted: see docs/variables.md.`);

  print(
    `${lines.join("\n")}\nCommit ${path.basename(stack.config.file)}, and apply the change with \`digitalocean-swarm deploy\`.\n`,
  );

  for (const warning of warningsOf(before, after)) report(`warning: ${warning}`);
}
