/** Writes the keys of a service that have several forms in their long one, so that files can be merged. */
import { isTree, listOf, mapValues, type Tree } from "./tree";

/** Returns a service in long forms. A value that cannot be read stays as it is, for the check of its shape. */
export function inLongForms(service: Tree): Tree {
  return mapValues(service, (value, key) => (value === null ? value : (FORMS[key]?.(value) ?? value)));
}

/** Turns a list of `KEY=value` into keys with values. A key without a value gets `null`. */
export function pairs(value: unknown): unknown {
  if (!Array.isArray(value) || !value.every(item => typeof item === "string")) return value;
  return Object.fromEntries(
    value.map(item => {
      const [key, ...rest] = item.split("=");
      return [key, rest.length > 0 ? rest.join("=") : null];
    }),
  );
}

const each =
  (long: (short: string) => unknown) =>
  (value: unknown): unknown[] =>
    listOf(value).flatMap(item => (typeof item === "string" ? long(item) : item));

const FORMS: Readonly<Record<string, (value: unknown) => unknown>> = {
  environment: pairs,
  labels: pairs,
  sysctls: pairs,
  networks: pairs,
  depends_on: pairs,
  deploy: value => (isTree(value) ? inLongForms(value) : value),
  dns: listOf,
  dns_search: listOf,
  tmpfs: listOf,
  extra_hosts: value =>
    isTree(value)
      ? Object.entries(value).flatMap(([host, ips]) => listOf(ips).map(ip => `${host}:${String(ip)}`))
      : each(line => line.replace("=", ":"))(value),
  env_file: each(path => ({ path })),
  label_file: each(path => ({ path })),
  configs: each(source => ({ source })),
  secrets: each(source => ({ source })),
  ports: each(ports),
  volumes: each(mount),
};

/** Reads `[[ADDRESS:]PUBLISHED:]TARGET[/PROTOCOL]`. Ranges of the same length become single ports. */
function ports(short: string): unknown {
  const [, host_ip, outer, inner, protocol = "tcp"] =
    /^(?:(?:(.+):)?([\d-]*):)?([\d-]+)(?:\/(\w+))?$/.exec(short) ?? [];
  if (!inner) return short;
  const [targets, published] = [range(inner), outer ? range(outer) : undefined];
  if (targets.length === 0 || (published && published.length !== targets.length)) return short;
  return targets.map((target, i) => ({
    host_ip,
    published: published?.[i],
    target,
    protocol: protocol.toLowerCase(),
  }));
}

function range(text: string): string[] {
  const [first = 0, last = first] = text.split("-").map(Number);
  return Array.from({ length: last > 65_535 ? 0 : last - first + 1 }, (_, i) => String(first + i));
}

/** Reads `[SOURCE:]TARGET[:OPTIONS]`. Options for SELinux and Docker Desktop mean nothing to a swarm. */
function mount(short: string): Tree {
  const [source = "", target, flags = ""] = short.split(":");
  if (target === undefined) return { type: "volume", target: source };
  const options = flags.split(",");
  const propagation = options.find(option => /^r?(shared|slave|private)$/.test(option));
  return {
    type: /^[./~]/.test(source) ? "bind" : "volume",
    source,
    target,
    ...(options.includes("ro") ? { read_only: "true" } : {}),
    ...(options.includes("nocopy") ? { volume: { nocopy: "true" } } : {}),
    ...(propagation ? { bind: { propagation } } : {}),
  };
}
