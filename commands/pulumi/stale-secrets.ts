/**
 * Finds the values in Pulumi.STACK.yaml that were encrypted with another key than the rest of that file. Pulumi's
 * error names no value, and asking Pulumi for each value would take a second each time. The format is that of
 * https://github.com/pulumi/pulumi/blob/v3.259.0/sdk/go/common/resource/config/crypt.go
 */
import { createDecipheriv, pbkdf2Sync } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import * as path from "node:path";

import { parseDocument } from "yaml";

import { stackFiles } from "../../components/common/pulumi-stacks";
import { quote } from "../../components/common/quote";
import { treeOf } from "../../components/stack/compose/tree";
import { YAML_OPTIONS } from "./config-layout";
import { pathBelow } from "./config-path";

const ITERATIONS = 1_000_000;
const KEY_BYTES = 32;
const TAG_BYTES = 16;
const CAUSE =
  "Such a value usually comes from a branch that is older than a change of the passphrase, or from another Pulumi stack";

interface Secret {
  /** The path for `pulumi config --path`. */
  readonly at: string;
  readonly ciphertext: string;
}

/**
 * Names the values that the passphrase cannot decrypt, and says how to replace them.
 * @param stack - Without a name, the files of all Pulumi stacks that have this passphrase are searched.
 */
export function describeStaleSecrets(stack?: string): string {
  const files = [...stackFiles()].filter(([name]) => stack === undefined || name === path.basename(stack));
  const commands = files.flatMap(([name, file]) =>
    staleSecretsIn(file).map(
      ({ at }) => `    pulumi config set --stack ${quote(stack ?? name)} --secret --path ${quote(at)}`,
    ),
  );

  if (commands.length === 0)
    return `A value of the configuration cannot be decrypted. ${CAUSE}. Find the value with \`git log --patch -- 'Pulumi.*.yaml'\`, and set the value again with \`pulumi config set --secret --path KEY\``;
  return `The passphrase cannot decrypt every value of the configuration. ${CAUSE}. Set each such value again:\n${commands.join("\n")}`;
}

/** Returns no secret if the passphrase is unknown, or is not the file's passphrase. */
function staleSecretsIn(file: string): Secret[] {
  const document = parseDocument(readFileSync(file, "utf8"), YAML_OPTIONS);
  const { encryptionsalt, config } = treeOf(document.toJS({ maxAliasCount: -1 }));
  // The salt is followed by a known text, encrypted with the file's key.
  const [, salt, knownText = ""] = /^v1:([^:]+):(.+)$/.exec(String(encryptionsalt)) ?? [];
  const passphrase = readPassphrase();
  if (salt === undefined || passphrase === undefined) return [];

  const key = pbkdf2Sync(passphrase, Buffer.from(salt, "base64"), ITERATIONS, KEY_BYTES, "sha256");
  if (!canDecrypt(key, knownText)) return [];
  return Object.entries(treeOf(config))
    .flatMap(([name, value]) => secretsIn(value, name))
    .filter(({ ciphertext }) => !canDecrypt(key, ciphertext));
}

function readPassphrase(): string | undefined {
  const { PULUMI_CONFIG_PASSPHRASE: passphrase, PULUMI_CONFIG_PASSPHRASE_FILE: file } = process.env;
  return passphrase ?? (file && existsSync(file) ? readFileSync(file, "utf8").trim() : undefined);
}

function secretsIn(value: unknown, at: string): Secret[] {
  if (Array.isArray(value)) return value.flatMap((item, index) => secretsIn(item, `${at}[${index}]`));

  const tree = treeOf(value);
  if (typeof tree.secure === "string" && Object.keys(tree).length === 1)
    return [{ at, ciphertext: tree.secure }];
  return Object.entries(tree).flatMap(([key, part]) => secretsIn(part, pathBelow(at, key)));
}

/** @param ciphertext - `v1:NONCE:DATA`, in which the data ends with the tag of AES-GCM. */
function canDecrypt(key: Buffer, ciphertext: string): boolean {
  const [, nonce = "", encoded = ""] = ciphertext.split(":");
  const data = Buffer.from(encoded, "base64");
  try {
    const options = { authTagLength: TAG_BYTES };
    const decipher = createDecipheriv("aes-256-gcm", key, Buffer.from(nonce, "base64"), options);
    decipher.setAuthTag(data.subarray(-TAG_BYTES)).update(data.subarray(0, -TAG_BYTES));
    decipher.final();
    return true;
  } catch {
    return false;
  }
}
