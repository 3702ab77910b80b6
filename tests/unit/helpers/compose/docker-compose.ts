/**
 * Holds the reader against Docker Compose. `docker compose config` prints one file in which all is merged, filled in and in long
 * forms. The stack that is read from that file must be the one that is read from the user's files.
 */
import { spawnSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import { wordsOf } from "../../../../components/applications/stack/compose/command";
import { type Compose, readCompose } from "../../../../components/applications/stack/compose/compose";
import { bytes } from "../../../../components/applications/stack/compose/shapes";
import { isTree } from "../../../../components/applications/stack/compose/tree";
import { composeCommand } from "../../../needs";

const COMPOSE = composeCommand();

/** What the reader and Compose have made of some files. A meaning is missing if they were refused. */
export interface Readings {
  readonly read: Compose;
  readonly ours?: unknown;
  readonly theirs?: unknown;
  /** What Compose has printed to stderr. */
  readonly said: string;
}

export function readBoth(files: readonly string[], variables: Record<string, string> = {}): Readings {
  const folder = path.dirname(files[0] ?? "");
  const read = readCompose({ name: "shop", files, variables, profiles: [] });
  const [program = "", ...first] = COMPOSE ?? [];
  const args = [...first, "-p", "shop", ...files.flatMap(file => ["-f", file]), "config", "--format", "json"];
  const env = {
    PATH: process.env.PATH,
    DOCKER_CONFIG: path.join(process.env.HOME ?? "", ".docker"),
    ...variables,
  };
  const {
    status,
    stdout,
    stderr: said,
  } = spawnSync(program, args, { encoding: "utf8", env, timeout: 60_000 });
  const ours = read.errors.length > 0 ? undefined : meaningOf(read);
  if (status !== 0) return { read, ours, said };
  const printed = path.join(folder, "printed.json");
  writeFileSync(printed, JSON.stringify(JSON.parse(stdout, asWritten(folder))));
  const theirs = readCompose({ name: "shop", files: [printed], variables, profiles: [] });
  rmSync(printed);
  return { read, ours, said, theirs: theirs.errors.length > 0 ? theirs.errors : meaningOf(theirs) };
}

/** Takes back what Compose adds: whole paths of mounts, the default network, and names that begin with the project's. */
function asWritten(folder: string) {
  return (key: string, value: unknown): unknown => {
    if (key === "profiles" || key === "label_file" || (key === "bind" && isTree(value) && !value.propagation))
      return undefined;
    if (!isTree(value)) return value;
    if (value.name === (value.external ? key : `shop_${key}`)) delete value.name;
    delete value.create_host_path;
    if (value.type === "bind" && String(value.source).startsWith(folder))
      value.source = `./${path.relative(folder, String(value.source))}`;
    return value;
  };
}

const SECONDS: Record<string, number> = { h: 3600, m: 60, s: 1, ms: 1e-3, us: 1e-6, µs: 1e-6, ns: 1e-9 };
const secondsIn = (time: string) =>
  [...time.matchAll(/([\d.]+)(\D+)/g)].reduce(
    (sum, [, count, unit = ""]) => sum + Number(count) * (SECONDS[unit] ?? NaN),
    0,
  );
const DEFAULTS = [
  "mode=ingress",
  "protocol=tcp",
  "read_only=false",
  "disable=false",
  "size=0",
  "user=",
  "init=false",
  "tty=false",
  "stdin_open=false",
];
const NAMED_BY_USER = ["environment", "labels", "sysctls", "options", "driver_opts"];

/** Returns a stack in one spelling: without defaults, with sizes and times as numbers, and with its sets sorted. */
function meaningOf({ file, contents, release }: Compose): unknown {
  const spelt = (value: unknown, key: string): unknown => {
    if (typeof value === "string" && ["command", "entrypoint"].includes(key))
      return wordsOf(value, () => undefined);
    if (typeof value === "string" && key === "test") return ["CMD-SHELL", value];
    if (typeof value === "string" && key === "memory") return bytes(value, "", () => undefined);
    if (typeof value === "string" && key === "cpus") return Number(value);
    if (typeof value === "string" && /interval|timeout|period|delay|window|monitor/.test(key))
      return secondsIn(value);
    if (Array.isArray(value)) {
      const items = value.map(item => spelt(item, ""));
      const isSet = ["ports", "extra_hosts"].includes(key);
      return isSet ? items.sort((a, b) => JSON.stringify(a).localeCompare(JSON.stringify(b))) : items;
    }
    if (!isTree(value) || NAMED_BY_USER.includes(key)) return value;
    if (key === "networks" && Object.keys(value).join() === "default" && isEmpty(spelt(value.default, "")))
      return {};
    const entries = Object.entries(value)
      .map(([name, one]) => [name, spelt(one, name)] as const)
      .filter(
        ([name, one]) =>
          (key === "networks" || !isEmpty(one)) && !DEFAULTS.includes(`${name}=${String(one)}`),
      );
    return Object.fromEntries(entries.sort(([a], [b]) => a.localeCompare(b)));
  };
  const services = Object.values(file.services);
  for (const { image, pre_start } of services)
    for (const step of (pre_start ?? []) as { image?: unknown }[]) step.image ??= image;
  const mounts = (kind: string) =>
    services.flatMap(one => (one[kind] ?? []) as { source: string; target?: string }[]);
  for (const secret of mounts("secrets"))
    secret.target = path.posix.resolve("/run/secrets", secret.target ?? secret.source);
  for (const config of mounts("configs"))
    config.target = path.posix.resolve("/", config.target ?? config.source);
  for (const mount of mounts("volumes")) mount.target = path.posix.resolve("/", mount.target ?? "");
  // Compose prints only the volumes and networks that services use.
  const used = (kind: "volumes" | "networks", names: string[]) =>
    Object.fromEntries(
      Object.entries((file as Record<string, object>)[kind] ?? {}).filter(
        ([name, one]) => names.includes(name) && !isEmpty(spelt(one, "")),
      ),
    );
  const networks = used(
    "networks",
    services.flatMap(one => Object.keys(one.networks ?? { default: {} })),
  );
  const volumes = used(
    "volumes",
    mounts("volumes").map(({ source }) => source),
  );
  return JSON.parse(JSON.stringify(spelt({ ...file, networks, volumes, contents, release }, "")));
}

const isEmpty = (value: unknown): boolean =>
  value === undefined || (typeof value === "object" && Object.keys(value ?? {}).length === 0);
