/** Reads a stack's configuration with `pulumi config`, or from a file. */
import { parse, pulumi, readFileOrStdin, type Source } from "./cli";
import type * as ProjectName from "./project-name";

export interface Config {
  /** The name of the Pulumi project, which is the namespace of its own keys. Empty if that name is unknown. */
  readonly project: string;
  readonly entries: ConfigEntries;
}

/** The configuration values by key. Keys include their namespace, as in `shop:region`. */
export type ConfigEntries = Readonly<Record<string, ConfigEntry>>;

export interface ConfigEntry {
  /** A string, or an object or array if the value is structured. */
  readonly value: unknown;
  /** Whether any part of the value is secret. */
  readonly secret: boolean;
}

/** An entry as the Pulumi CLI prints it. */
interface Printed {
  readonly value?: string;
  readonly objectValue?: unknown;
  readonly secret: boolean;
}

/**
 * Reads a Pulumi stack's configuration, with its secrets decrypted.
 * @param file - A file with the output of `pulumi config --json --show-secrets`, read instead of the stack.
 * `-` is stdin.
 */
export async function readConfig(source: Source, file?: string): Promise<Config> {
  const printed =
    file === undefined
      ? await pulumi(source, ["config", "--json", "--show-secrets"])
      : await readFileOrStdin(file);

  const json = parse(printed, file ?? "`pulumi config`", "pulumi config --json --show-secrets");
  const entries = Object.fromEntries(
    Object.entries(json as Record<string, Printed>).map(([key, { value, objectValue, secret }]) => [
      key,
      { value: objectValue ?? value, secret },
    ]),
  );

  // `status` loads this file, but rarely reads the configuration, and the tables would slow down its start.
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  const { projectOf } = require("./project-name") as typeof ProjectName;
  return { project: projectOf(valuesOf(entries), { isFromFile: file !== undefined }), entries };
}

export function valuesOf(entries: ConfigEntries): Record<string, unknown> {
  return Object.fromEntries(Object.entries(entries).map(([key, { value }]) => [key, value]));
}
