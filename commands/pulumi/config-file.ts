/** Changes several keys of Pulumi.STACK.yaml at once, or none of them. */
import { readFileSync, realpathSync, renameSync, statSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { isCollection, isMap, parseDocument, visit } from "yaml";
import { stackFiles } from "../../components/common/pulumi-stacks";
import { PrivateFolder } from "../../components/ssh/private-folder";
import { report } from "../common/print";
import { CommandFailed } from "../common/process";
import { pulumi, type Source } from "./cli";
import { readConfig, type Config } from "./config";

/** Without a value, the key is removed. */
export interface ConfigChange {
  readonly path: string;
  readonly value?: string;
  readonly isPlain?: boolean;
}

/** Pulumi removes one line break from its input, which must not be the value's own. */
export const configInput = (value: string): string => `${value}\n`;

const QUICK_CHANGES = 5;

export class ConfigFile {
  private readonly text: string;

  private constructor(
    private readonly stack: string,
    public readonly file: string,
  ) {
    this.text = readFileSync(file, "utf8");
  }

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

  /** @param key - A key with its project's name, which the file may leave out. */
  public isEncrypted(key: string, ...below: string[]): boolean {
    const document = parseDocument(this.text);
    return [key, key.replace(/^.*:/, "")].some(written =>
      document.hasIn(["config", written, ...below, "secure"]),
    );
  }

  /** Pulumi edits a copy, which then replaces the file. Values reach it on stdin, because `ps` shows arguments. */
  public async change(changes: readonly ConfigChange[]): Promise<void> {
    const folder = new PrivateFolder();
    try {
      const copy = path.join(folder.path, path.basename(this.file));
      writeFileSync(copy, this.text);
      if (changes.length > QUICK_CHANGES) report(`Pulumi writes ${changes.length} keys, one at a time.`);

      for (const { path: key, value, isPlain } of changes) {
        const verb =
          value === undefined
            ? ["rm"]
            : ["set", ...(isPlain ? ["--plaintext", "--type=string"] : ["--secret"])];
        await pulumi(
          { stack: this.stack },
          ["config", ...verb, "--config-file", copy, "--path", key],
          configInput(value ?? ""),
        );
      }
      this.replace(withSortedSecrets(readFileSync(copy, "utf8")));
    } finally {
      folder.remove();
    }
  }

  private replace(text: string): void {
    if (readFileSync(this.file, "utf8") !== this.text)
      throw new CommandFailed(
        `${path.basename(this.file)} has changed meanwhile, so nothing was written. Run this command again`,
      );

    const file = realpathSync(this.file);
    writeFileSync(`${file}.new`, this.text.includes("\r\n") ? text.replaceAll(/\r?\n/g, "\r\n") : text, {
      mode: statSync(file).mode,
    });
    renameSync(`${file}.new`, file);
  }
}

/** Pulumi appends new keys, and fills an empty map on one line. Either would make two branches conflict. */
function withSortedSecrets(text: string): string {
  const document = parseDocument(text, { schema: "failsafe" });
  visit(document, {
    Map(_, map, ancestors) {
      const { items } = map;
      if (map.has("secure")) for (const outer of [map, ...ancestors].filter(isCollection)) outer.flow = false;
      if (items.every(({ value }) => isMap(value) && value.has("secure") && !value.anchor))
        items.sort((a, b) => (String(a.key) < String(b.key) ? -1 : 1));
    },
  });
  return document.toString({ lineWidth: 0, flowCollectionPadding: false });
}
