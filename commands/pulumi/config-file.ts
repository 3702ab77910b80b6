/** Changes several keys of Pulumi.STACK.yaml at once, or none of them. */
import { readFileSync, realpathSync, renameSync, statSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import { parseDocument } from "yaml";

import { getOwnProperty, treeOf } from "../../components/applications/stack/compose/tree";
import { stackFiles } from "../../components/common/pulumi-stacks";
import { readText } from "../../components/common/text";
import { PrivateFolder } from "../../components/ssh/private-folder";
import { report } from "../common/print";
import { CommandFailed, messageOf, run } from "../common/process";
import { parse, promptIfPassphraseMissing, pulumi, type Source } from "./cli";
import { type Config, readConfig } from "./config";
import { withSortedSecrets, YAML_OPTIONS } from "./config-layout";

/** Without a value, the key is removed. */
export interface ConfigChange {
  readonly path: string;
  readonly value?: string;
  readonly isPlain?: boolean;
}

/** Returns the stdin for `pulumi config set`. Pulumi removes one final line break, so this function adds one. */
export const configInput = (value: string): string => `${value}\n`;

/**
 * Returns the flag that stores a value unencrypted. `--type=string` keeps the text of a number or a boolean,
 * and `--plaintext` allows a value that looks like a secret. Pulumi refuses both flags together.
 */
const plainFlag = (value: string): string =>
  /^[-+]?[\d.]+$|^(true|false)$/i.test(value) ? "--type=string" : "--plaintext";

const QUICK_CHANGES = 5;
/** `encryptTogether` itself runs Pulumi twice. */
const MIN_BATCH_SIZE = 3;
/** Linux limits an environment variable to 128 KiB. */
const MAX_VARIABLE_BYTES = 127 * 1024;

export class ConfigFile {
  private readonly text: string;
  private parsed: unknown;

  private constructor(
    public readonly stack: string,
    public readonly file: string,
  ) {
    this.text = readText(file);
  }

  /** Opens the configuration file of the named Pulumi stack, or else of the selected stack. */
  public static async of(source: Source): Promise<ConfigFile> {
    const stack = source.stack ?? (await pulumi(source, ["stack", "--show-name"])).trim();
    const file = stackFiles().get(path.basename(stack));
    if (!file)
      throw new CommandFailed(
        `this project has no Pulumi.${path.basename(stack)}.yaml. Choose a Pulumi stack with --stack`,
      );
    return new ConfigFile(stack, file);
  }

  public read(): Promise<Config> {
    return readConfig({ stack: this.stack });
  }

  /** Like `read`, but prompts for a missing passphrase. */
  public readWithPassphrase(): Promise<Config> {
    return this.read().catch(async (error: unknown) => {
      if (await promptIfPassphraseMissing(messageOf(error))) return this.read();
      throw error;
    });
  }

  /**
   * Returns whether the file stores the value at a key and a nested path as a secret.
   * @param key - A key with its project's name, which the file may leave out.
   */
  public isEncrypted(key: string, ...nestedPath: string[]): boolean {
    this.parsed ??= parseDocument(this.text, YAML_OPTIONS).toJS({ maxAliasCount: -1 });
    // Pulumi stores a secret as `{secure: CIPHERTEXT}`, so look for `config.KEY.PATH.secure`.
    return [key, key.replace(/^.*:/, "")].some(
      spelling =>
        ["config", spelling, ...nestedPath, "secure"].reduce(
          (tree, part) => getOwnProperty(treeOf(tree), part),
          this.parsed,
        ) !== undefined,
    );
  }

  /**
   * Applies all changes or none: Pulumi edits a copy, which then replaces the file. Values are never passed
   * as arguments, because `ps` would show them.
   * @param text - The text to change, in place of the file's own.
   */
  public async change(changes: readonly ConfigChange[], text = this.text): Promise<void> {
    const folder = new PrivateFolder();
    try {
      const copy = path.join(folder.path, path.basename(this.file));
      writeFileSync(copy, text);
      const edit = (verb: readonly string[], keys: readonly string[], stdin?: string) =>
        pulumi({ stack: this.stack }, ["config", ...verb, "--config-file", copy, "--path", ...keys], stdin);

      const removed = changes.filter(({ value }) => value === undefined).map(change => change.path);
      if (removed.length > 0) await edit(["rm-all"], removed);

      const encrypted = new Set(await encryptTogether({ stack: this.stack, file: copy }, changes));
      const remaining = changes.filter(change => change.value !== undefined && !encrypted.has(change));
      if (remaining.length > QUICK_CHANGES) report(`Pulumi writes ${remaining.length} keys, one at a time.`);
      for (const { path: key, value = "", isPlain } of remaining)
        await edit(["set", isPlain ? plainFlag(value) : "--secret"], [key], configInput(value));

      this.replace(withSortedSecrets(readFileSync(copy, "utf8")));
    } finally {
      folder.remove();
    }
  }

  /**
   * Replaces the file atomically, and keeps its mode and line endings. Fails if the file has changed since it
   * was read.
   */
  private replace(text: string): void {
    if (readText(this.file) !== this.text)
      throw new CommandFailed(
        `${path.basename(this.file)} changed while this command was running, so nothing was written. Run this command again`,
      );

    const file = realpathSync(this.file);
    writeFileSync(`${file}.new`, this.text.includes("\r\n") ? text.replaceAll(/\r?\n/g, "\r\n") : text, {
      mode: statSync(file).mode,
    });
    renameSync(`${file}.new`, file);
  }
}

/**
 * Sets several secrets with one `pulumi config set-all`, because each run of Pulumi can take seconds. The
 * values travel as CSV in an environment variable, which cannot carry carriage returns.
 * @returns The changes that were applied. If Pulumi does not read all values back, the file is restored and
 * the list is empty.
 */
export async function encryptTogether(
  { stack, file, cwd }: { stack: string; file: string; cwd?: string },
  changes: readonly ConfigChange[],
): Promise<ConfigChange[]> {
  const secrets = changes.filter(({ value, isPlain }) => value && !isPlain && !value.includes("\r"));
  const fields = secrets.map(({ path: key, value }) => `"${`${key}=${value}`.replaceAll('"', '""')}"`).join();
  if (secrets.length < MIN_BATCH_SIZE || Buffer.byteLength(fields) > MAX_VARIABLE_BYTES) return [];

  const before = readFileSync(file);
  const options = ["--config-file", file, "--stack", stack, "--non-interactive"];
  // Its error is not shown, because it may quote the values.
  await run("pulumi", ["config", "set-all", "--path", ...options], {
    cwd,
    env: { PULUMI_OPTION_SECRET: fields },
  });
  // Read the configuration back, and check that each secret is among its JSON strings.
  const { code, stdout } = await run("pulumi", ["config", "--json", "--show-secrets", ...options], { cwd });
  const written =
    code === 0 && !before.equals(readFileSync(file)) ? JSON.stringify(parse(stdout, "`pulumi config`")) : "";
  const strings = new Set(written.match(/"(?:\\.|[^"\\])*"/g));
  if (secrets.every(({ value }) => strings.has(JSON.stringify(value)))) return secrets;

  writeFileSync(file, before);
  return [];
}
