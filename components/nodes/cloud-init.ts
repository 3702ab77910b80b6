import type * as Yaml from "yaml";

import type { Report } from "../common/reader";

/** The value of `cloudInit`, parsed. */
export interface Extra {
  /** Keys of cloud-config, without `runcmd`. */
  readonly config: Readonly<Record<string, unknown>>;
  /** A script that runs before the Docker engine is installed; empty for none. */
  readonly script: string;
}

/**
 * cloud-init reads YAML 1.1, in which `no` is a truth value and 0644 an octal number. Types that JSON does not have are
 * left out.
 */
const YAML = {
  version: "1.1",
  customTags: (tags: Yaml.Tags) => tags.filter(tag => typeof tag !== "object" || !OTHER.test(tag.tag)),
} as const;
const OTHER = /:(binary|omap|pairs|set|timestamp)$/;
/** DigitalOcean takes 64 KiB of user data. The program's own part has less than 16 KiB. */
const MOST_BYTES = 40 * 1024;
const HOST_KEY = "concerns the host's SSH key, by which this program knows its hosts";
const LOGIN = "concerns the login over SSH, which this program needs";
const MODULES = "concerns which of cloud-init's modules run, and this program needs its own";
const HOSTNAME = "gives the host another name than its droplet's, which the node is known by";
/** Keys that are refused, as the program sets them itself or cannot work with them. Each has the reason. */
const REFUSED: Readonly<Record<string, string>> = {
  ssh_keys: HOST_KEY,
  ssh_deletekeys: HOST_KEY,
  ssh_genkeytypes: HOST_KEY,
  ssh_pwauth: LOGIN,
  disable_root: LOGIN,
  disable_root_opts: LOGIN,
  allow_public_ssh_keys: LOGIN,
  user: LOGIN,
  vendor_data: "concerns DigitalOcean's own settings, which the login as root is one of",
  hostname: HOSTNAME,
  fqdn: HOSTNAME,
  power_state: "turns the host off, or reboots it, while it joins the swarm",
  merge_how: "is not needed: lists of commands and files are appended to the program's",
  merge_type: "is not needed: lists of commands and files are appended to the program's",
  cloud_init_modules: MODULES,
  cloud_config_modules: MODULES,
  cloud_final_modules: MODULES,
  datasource: MODULES,
  datasource_list: MODULES,
};

/**
 * Returns cloud-config as text. It is JSON, which is valid YAML and has fewer pitfalls. Characters that YAML does not
 * allow are escaped.
 */
export function cloudConfig(config: object): string {
  const escape = (char: string) => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return `#cloud-config\n${JSON.stringify(config).replace(/[\x7f-\x9f\ufeff\ufffe\uffff]/g, escape)}\n`;
}

/**
 * Merges the user's config into the program's. Lists are appended.
 *
 * @throws if both have the same key and it is not a list. `parseCloudInit` refuses such keys before.
 */
export function withExtra(own: Readonly<Record<string, unknown>>, extra: Extra["config"]): Extra["config"] {
  const added = Object.entries(extra).map(([key, value]) => {
    const ours = own[key];
    if (ours === undefined) return [key, value];
    if (Array.isArray(ours) && Array.isArray(value))
      return [key, [...(ours as unknown[]), ...(value as unknown[])]];
    throw new Error(`cloudInit.${key} is set by the program itself`);
  });
  return { ...own, ...(Object.fromEntries(added) as object) };
}

/** Parses cloud-config or a script. No fault quotes it, as it may be secret. */
export function parseCloudInit(text: string, report: Report): Extra {
  const lines = text.replaceAll("\r\n", "\n");
  const extra = lines.startsWith("#!") ? { config: {}, script: lines } : parseConfig(lines, report);
  return checkSize(extra, report);
}

/** Returns a cluster's steps, followed by a pool's own. Lists are appended, and other keys of the pool replace the cluster's. */
export function mergeExtras(common: Extra, own: Extra, report: Report): Extra {
  const kept = Object.entries(common.config).filter(
    ([key, value]) => !(key in own.config) || (Array.isArray(value) && Array.isArray(own.config[key])),
  );
  const config = withExtra(Object.fromEntries(kept), own.config);
  if (!common.script || !own.script)
    return checkSize({ config, script: common.script || own.script }, report);
  // Each script has a file of its own, as their interpreters may differ.
  const files = Object.entries({ cluster: common.script, pool: own.script }).map(([name, content]) => ({
    path: `/usr/local/sbin/digitalocean-swarm-extra-${name}`,
    permissions: "0700",
    content,
  }));
  const script = scriptOf(
    files.map(({ path }) => path),
    report,
  );
  return checkSize({ config: withExtra(config, { write_files: files }), script }, report);
}

function checkSize(extra: Extra, report: Report): Extra {
  const bytes = Buffer.byteLength(cloudConfig(extra));
  if (bytes > MOST_BYTES) report(`takes ${bytes} bytes of the user data, which has room for ${MOST_BYTES}`);
  return extra;
}

function parseConfig(text: string, report: Report): Extra {
  const none: Extra = { config: {}, script: "" };
  if (text === "") return none;
  if (!/^#cloud-config\s*(\n|$)/.test(text)) {
    report(
      "is neither cloud-config, whose first line is `#cloud-config`, nor a script, which starts with `#!`",
    );
    return none;
  }
  // Most programs have no cloud-config, and start sooner without the parser.
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  const { isMap, parseDocument } = require("yaml") as typeof Yaml;
  const document = parseDocument(text, YAML);
  const [error] = [...document.errors, ...document.warnings];
  if (error) {
    const [{ line, col } = { line: 0, col: 0 }] = error.linePos ?? [];
    report(`is no YAML: line ${line}, column ${col}: ${error.code}`);
    return none;
  }
  if (document.contents === null) return none;
  if (!isMap(document.contents)) {
    report("is not a cloud-config: it has no keys such as `write_files` or `runcmd`");
    return none;
  }
  const { runcmd, ...config } = document.toJS() as Record<string, unknown>;
  for (const key of Object.keys(config)) {
    const reason = REFUSED[key];
    if (reason !== undefined) report(reason, `.${key}`);
  }
  for (const file of listOf(config, "write_files", report)) checkFile(file, report);
  listOf(config, "bootcmd", report);
  const users = listOf(config, "users", report);
  if (users.length > 0 && !users.includes("default"))
    report("leaves out `default`, the user whom this program may log in as: begin with that", ".users");
  return { config, script: scriptOf(listOf({ runcmd }, "runcmd", report), report) };
}

function listOf(config: Readonly<Record<string, unknown>>, key: string, report: Report): readonly unknown[] {
  const value = config[key] ?? [];
  if (Array.isArray(value)) return value as unknown[];
  report("is not a list", `.${key}`);
  return [];
}

function checkFile(file: unknown, report: Report): void {
  const path = (file as Record<string, unknown> | null)?.path;
  if (typeof path !== "string") report("has a file without a `path`", ".write_files");
  else if (path.includes("digitalocean-swarm")) report(`"${path}" is the program's own`, ".write_files");
}

/** Makes a script of commands, as cloud-init does, but one that ends at the first command that fails. */
function scriptOf(commands: readonly unknown[], report: Report): string {
  const lines = commands.flatMap((command, i) => {
    if (command === null) return [];
    if (typeof command === "string") return [command];
    if (Array.isArray(command)) return [command.map(word => quoted(String(word))).join(" ")];
    report("is neither text nor a list of words", `.runcmd[${i}]`);
    return [];
  });
  return lines.length === 0 ? "" : ["#!/bin/sh -e", ...lines, ""].join("\n");
}

function quoted(word: string): string {
  return `'${word.replaceAll("'", `'\\''`)}'`;
}
