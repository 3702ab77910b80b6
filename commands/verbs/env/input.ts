/** Prompts for a value and its services, or reads the value from stdin. */
import { deployedName } from "../../../components/applications/stack/compose/translate/service-names";
import { decodeText } from "../../../components/common/text";
import { report } from "../../common/print";
import { CommandFailed } from "../../common/process";
import { prompt } from "../../common/prompt";
import { MAX_BYTES, MAX_KIB } from "../../pulumi/config-size";
import type { Target } from "../../values/change";
import type { Values } from "../../values/values";
import { groupsOf } from "./groups";

/**
 * Throws unless the text is a valid variable name. The error does not quote the text, which may be a
 * secret.
 */
export function checkName(name: string): void {
  if (!/^[a-z_][\w.-]*$/i.test(name) || name === "secure")
    throw new CommandFailed(
      'write only a name, made of letters, digits, "_", "." and "-". The name must start with a letter or "_", and cannot be "secure". `env set` asks for the value or reads it from stdin, so that the value stays out of your shell\'s history',
    );
}

/** Parses a list of services. Accepts `web` and `shop_web`, separated by commas or spaces. */
export function servicesNamed(typed: string, { services, sources }: Values): string[] {
  const names = (typed.match(/[^\s,]+/g) ?? []).map(deployedName).map(name => {
    const match = services.includes(name)
      ? name
      : services.find(service => `${sources.name}_${service}` === name);
    if (match) return match;
    // The answer to the question for services may be a value that was pasted too early.
    throw new CommandFailed(`the stack has no such service. Choose from ${services.join(", ")}`);
  });
  return [...new Set(names)];
}

/**
 * Returns the variable and the services that a command applies to. Without `--service`, prompts for the
 * services if the variable is new or has several values.
 */
export async function targetOf(
  values: Values,
  name: string,
  serviceFlags?: readonly string[],
): Promise<Target> {
  const groups = groupsOf(
    values,
    values.named(name).filter(entry => entry.value !== undefined && !values.isUnused(entry)),
  );
  const isNew = values.named(name).length === 0;
  if (!serviceFlags && !isNew && groups.length <= 1) return { name };
  if (!serviceFlags && values.services.length === 1) return { name, services: values.services };

  const problem = isNew
    ? `${name} is new. The services are ${values.services.join(", ")}`
    : `${name} has different values for ${groups.map(({ services }) => `(${services.join(", ")})`).join(" and ")}`;
  if (!serviceFlags && !(process.stdin.isTTY && process.stdout.isTTY))
    throw new CommandFailed(`${problem}. Choose the services with --service`);
  if (!serviceFlags) report(`${problem}.`);

  const services = servicesNamed(serviceFlags?.join() ?? (await prompt("Which services? ")), values);
  if (services.length === 0) throw new CommandFailed("name at least one service");
  return { name, services };
}

/** Reads a value from the prompt or from stdin. With `isRaw`, the value is not trimmed, and may be empty. */
export async function readValue(name: string, isRaw: boolean): Promise<string> {
  const bytes = process.stdin.isTTY ? Buffer.from(await promptForValue(name)) : await readPipedValue(name);
  if (isRaw) return bytes.toString();

  // A key with several lines needs its last line break. A single line loses its line break and any blank lines below.
  const value = decodeText(bytes).replace(/^([^\r\n]*)\r?\n\s*$/, "$1");
  // The command before a pipe may have failed.
  if (value === "")
    throw new CommandFailed("got no value, so nothing was changed. For an empty value, add --raw");
  return value;
}

/** Reads stdin to its end. @throws CommandFailed as soon as the value is too large for the configuration. */
async function readPipedValue(name: string): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of process.stdin as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > MAX_BYTES)
      throw new CommandFailed(
        `the value of ${name} exceeds ${MAX_KIB} KiB, which is more than Pulumi can pass to its program. Mount a large value from a local file`,
      );
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/** Prompts for a value without showing it. Refuses pasted text with several lines, which would be cut off. */
async function promptForValue(name: string): Promise<string> {
  let typed = "";
  const collectInput = (chunk: Buffer) => (typed += chunk.toString());
  process.stdin.prependListener("data", collectInput);

  const value = await prompt(`Value of ${name}: `, true).finally(() =>
    process.stdin.off("data", collectInput),
  );

  if (/[\r\n]\s*\S/.test(typed))
    throw new CommandFailed(`the prompt takes one line. Run \`digitalocean-swarm env set ${name} <FILE\``);
  return value;
}
