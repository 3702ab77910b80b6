import type * as Yaml from "yaml";

import type { Report } from "../common/reader";
import { cloudConfigWithin } from "./cloud-config";

/** The value of `cloudInit`, parsed. */
export interface Extra {
  /** Keys of cloud-config, without `runcmd`. */
  readonly config: Readonly<Record<string, unknown>>;
  /** A script that runs before the Docker engine is installed; empty for none. */
  readonly script: string;
}

/**
 * Parser options that match cloud-init, which reads YAML 1.1: `no` is a boolean and 0644 is an octal number. YAML types
 * without a JSON equivalent are disabled.
 */
const YAML = {
  version: "1.1",
  customTags: (tags: Yaml.Tags) => tags.filter(tag => typeof tag !== "object" || !NON_JSON_TAG.test(tag.tag)),
} as const;
const NON_JSON_TAG = /:(binary|omap|pairs|set|timestamp)$/;
/**
 * The size limit for `cloudInit`. DigitalOcean accepts 64 KiB of user data, and this package needs up to 23 KiB of
 * that.
 */
const MAX_BYTES = 40 * 1024;
const HOST_KEY = "is not allowed: it affects the SSH host key, which this program uses to verify its hosts";
const LOGIN = "is not allowed: it affects the SSH login, which this program needs";
const MODULES =
  "is not allowed: it affects which cloud-init modules run, and this program relies on the default modules";
const HOSTNAME = "is not allowed: the hostname must match the droplet's name, which identifies the node";
/**
 * The cloud-config keys that are refused, each with its reason. This package sets these keys itself or cannot work with
 * them.
 */
const REFUSAL_BY_KEY: Readonly<Record<string, string>> = {
  ssh_keys: HOST_KEY,
  ssh_deletekeys: HOST_KEY,
  ssh_genkeytypes: HOST_KEY,
  ssh_pwauth: LOGIN,
  disable_root: LOGIN,
  disable_root_opts: LOGIN,
  allow_public_ssh_keys: LOGIN,
  user: LOGIN,
  vendor_data: "is not allowed: it affects DigitalOcean's own settings, which include the root login",
  hostname: HOSTNAME,
  fqdn: HOSTNAME,
  power_state: "is not allowed: it would power off or reboot the host while it joins the swarm",
  merge_how: "is not needed: lists of commands and files are appended to this program's own lists",
  merge_type: "is not needed: lists of commands and files are appended to this program's own lists",
  cloud_init_modules: MODULES,
  cloud_config_modules: MODULES,
  cloud_final_modules: MODULES,
  datasource: MODULES,
  datasource_list: MODULES,
};

/**
 * Merges the user's cloud-config into this package's cloud-config. The user's lists are appended to this package's
 * lists.
 *
 * @throws if both configs have the same key and its value is not a list. `parseCloudInit` has already refused such
 * keys.
 */
export function mergeCloudConfigs(
  baseConfig: Readonly<Record<string, unknown>>,
  extra: Extra["config"],
): Extra["config"] {
  const added = Object.entries(extra).map(([key, value]) => {
    const baseValue = baseConfig[key];
    if (baseValue === undefined) return [key, value];
    if (Array.isArray(baseValue) && Array.isArray(value))
      return [key, [...(baseValue as unknown[]), ...(value as unknown[])]];
    throw new Error(`cloudInit.${key} is set by the program itself: remove that key`);
  });
  return { ...baseConfig, ...(Object.fromEntries(added) as object) };
}

/** Parses `cloudInit`, which is cloud-config or a script. Errors never quote the text, because it may be secret. */
export function parseCloudInit(text: string, report: Report): Extra {
  const lines = text.replaceAll("\r\n", "\n");
  const extra = lines.startsWith("#!") ? { config: {}, script: lines } : parseConfig(lines, report);
  return checkSize(extra, report);
}

/**
 * Merges a pool's parsed `cloudInit` into the cluster's, and reports an error if the result is too large. The pool's
 * lists are appended, and its other keys replace the cluster's keys. The pool's script runs after the cluster's
 * script.
 */
export function mergeCloudInits(clusterExtra: Extra, poolExtra: Extra, report: Report): Extra {
  const notOverridden = Object.entries(clusterExtra.config).filter(
    ([key, value]) =>
      !(key in poolExtra.config) || (Array.isArray(value) && Array.isArray(poolExtra.config[key])),
  );
  const config = mergeCloudConfigs(Object.fromEntries(notOverridden), poolExtra.config);
  if (!clusterExtra.script || !poolExtra.script)
    return checkSize({ config, script: clusterExtra.script || poolExtra.script }, report);

  // Write the cluster's and the pool's script to separate files, because their interpreters may differ.
  const files = Object.entries({ cluster: clusterExtra.script, pool: poolExtra.script }).map(
    ([name, content]) => ({
      path: `/usr/local/sbin/digitalocean-swarm-extra-${name}`,
      permissions: "0700",
      content,
    }),
  );

  const script = runcmdToScript(
    files.map(({ path }) => path),
    report,
  );

  return checkSize({ config: mergeCloudConfigs(config, { write_files: files }), script }, report);
}

/**
 * Returns the parsed `cloudInit`, and reports a validation error if it is too large for a droplet's user
 * data.
 */
function checkSize(extra: Extra, report: Report): Extra {
  const { write_files: files } = extra.config;
  const allFiles = [...(Array.isArray(files) ? (files as unknown[]) : []), { content: extra.script }];
  const bytes = cloudConfigWithin(MAX_BYTES, { ...extra.config, write_files: allFiles }).length;
  if (bytes > MAX_BYTES)
    report(
      `needs ${bytes} bytes of user data, but the limit is ${MAX_BYTES}: shorten the text, or download large files at boot`,
    );
  return extra;
}

/** Parses and validates the user's cloud-config, and turns its `runcmd` into a script. */
function parseConfig(text: string, report: Report): Extra {
  const empty: Extra = { config: {}, script: "" };
  if (text === "") return empty;

  if (!/^#cloud-config\s*(\n|$)/.test(text)) {
    report(
      "is neither cloud-config, whose first line is `#cloud-config`, nor a script, which starts with `#!`",
    );
    return empty;
  }

  // Load the YAML parser lazily: most programs have no cloud-config, and start faster without the parser.
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  const { isMap, parseDocument } = require("yaml") as typeof Yaml;
  const document = parseDocument(text, YAML);
  const [error] = [...document.errors, ...document.warnings];

  if (error) {
    const [{ line, col } = { line: 0, col: 0 }] = error.linePos ?? [];
    report(`is not valid YAML: line ${line}, column ${col}: ${error.code}`);
    return empty;
  }
  if (document.contents === null) return empty;

  if (!isMap(document.contents)) {
    report("is not a cloud-config: it has no keys such as `write_files` or `runcmd`");
    return empty;
  }

  const { runcmd, ...config } = document.toJS() as Record<string, unknown>;
  for (const key of Object.keys(config)) {
    const reason = REFUSAL_BY_KEY[key];
    if (reason !== undefined) report(reason, `.${key}`);
  }

  for (const file of listOf(config, "write_files", report)) checkFile(file, report);
  listOf(config, "bootcmd", report);
  const users = listOf(config, "users", report);

  if (users.length > 0 && !users.includes("default"))
    report(
      "leaves out `default`, the user that this program may log in as: make `default` the first entry",
      ".users",
    );

  return { config, script: runcmdToScript(listOf({ runcmd }, "runcmd", report), report) };
}

/** Returns the list under a key of a cloud-config. Reports a validation error if the value is not a list. */
function listOf(config: Readonly<Record<string, unknown>>, key: string, report: Report): readonly unknown[] {
  const value = config[key] ?? [];
  if (Array.isArray(value)) return value as unknown[];
  report("is not a list", `.${key}`);
  return [];
}

/** Reports a validation error if an entry of `write_files` has no path, or a path that this package uses. */
function checkFile(file: unknown, report: Report): void {
  const path = (file as Record<string, unknown> | null)?.path;
  if (typeof path !== "string") report("has a file without a `path`", ".write_files");
  else if (path.includes("digitalocean-swarm"))
    report(`"${path}" is reserved for this program's own files: choose another path`, ".write_files");
}

/**
 * Turns `runcmd` entries into a shell script. Unlike cloud-init's script, this script exits at the first command that
 * fails.
 */
function runcmdToScript(commands: readonly unknown[], report: Report): string {
  const lines = commands.flatMap((command, i) => {
    if (command === null) return [];
    if (typeof command === "string") return [command];
    if (Array.isArray(command)) return [command.map(word => shellQuote(String(word))).join(" ")];
    report("is neither a string nor a list of arguments", `.runcmd[${i}]`);
    return [];
  });
  return lines.length === 0 ? "" : ["#!/bin/sh -e", ...lines, ""].join("\n");
}

function shellQuote(word: string): string {
  return `'${word.replaceAll("'", `'\\''`)}'`;
}
