/** Asks for a value and its services, or reads the value from stdin. */
import { buffer } from "node:stream/consumers";

import { deployedName } from "../../../components/stack/compose/translate/service-names";
import { report } from "../../common/print";
import { CommandFailed } from "../../common/process";
import { prompt } from "../../common/prompt";
import type { Target } from "../../values/change";
import type { Values } from "../../values/values";
import { groupsOf } from "./groups";

/** The error does not quote the text, which may be a value. */
export function checkName(name: string): void {
  if (!/^[a-z_][\w.-]*$/i.test(name) || name === "secure")
    throw new CommandFailed(
      'write only a name, of letters, digits, "_", "." and "-". `env set` asks for the value or reads it from stdin, so that it stays out of your shell\'s history',
    );
}

/** Accepts `web` and `shop_web`, separated by commas or spaces. */
export function servicesNamed(typed: string, { services, sources }: Values): string[] {
  const named = (typed.match(/[^\s,]+/g) ?? []).map(deployedName).map(name => {
    const found = services.includes(name)
      ? name
      : services.find(service => `${sources.name}_${service}` === name);
    if (found) return found;
    // The answer to the question for services may be a value that was pasted too early.
    throw new CommandFailed(`the stack has no such service. Choose from ${services.join(", ")}`);
  });
  return [...new Set(named)];
}

/** Asks for the services if the name is new, or has several values. */
export async function targetOf(values: Values, name: string, given?: readonly string[]): Promise<Target> {
  const groups = groupsOf(
    values,
    values.named(name).filter(entry => entry.value !== undefined && !values.isUnused(entry)),
  );
  const isNew = values.named(name).length === 0;
  if (!given && !isNew && groups.length <= 1) return { name };
  if (!given && values.services.length === 1) return { name, services: values.services };

  const problem = isNew
    ? `${name} is new. The services are ${values.services.join(", ")}`
    : `${name} has different values for ${groups.map(({ services }) => `(${services.join(", ")})`).join(" and ")}`;
  if (!given && !(process.stdin.isTTY && process.stdout.isTTY))
    throw new CommandFailed(`${problem}. Choose with --service`);
  if (!given) report(`${problem}.`);

  const services = servicesNamed(given?.join() ?? (await prompt("Which services? ")), values);
  if (services.length === 0) throw new CommandFailed("name at least one service");
  return { name, services };
}

export async function readValue(name: string, isRaw: boolean): Promise<string> {
  const text = process.stdin.isTTY ? await promptForValue(name) : (await buffer(process.stdin)).toString();
  if (isRaw) return text;

  // A key with several lines needs its last line break. A single line loses its line break and any blank lines below.
  const value = text.replace(/^\ufeff/, "").replace(/^([^\r\n]*)\r?\n\s*$/, "$1");
  // The command before a pipe may have failed.
  if (value === "")
    throw new CommandFailed("got no value, so nothing was changed. For an empty value, add --raw");
  return value;
}

async function promptForValue(name: string): Promise<string> {
  let typed = "";
  const record = (chunk: Buffer) => (typed += chunk.toString());
  process.stdin.prependListener("data", record);
  const value = await prompt(`Value of ${name}: `, true).finally(() => process.stdin.off("data", record));

  if (/[\r\n]\s*\S/.test(typed))
    throw new CommandFailed(`the prompt takes one line. Run \`digitalocean-swarm env set ${name} <FILE\``);
  return value;
}
