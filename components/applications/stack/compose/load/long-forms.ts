/** Converts service keys that have several syntaxes to Compose's long syntax, so that files can be merged. */
import { errorMarker, hasErrorMarker, leadingUnset, UNREADABLE } from "../error-markers";
import { getOwnProperty, isTree, listOf, mapValues, type Tree } from "../tree";

/** Converts a list of `KEY=value` strings to a mapping. A key without a value maps to `null`. */
export function pairs(value: unknown): unknown {
  if (!Array.isArray(value) || !value.every(item => typeof item === "string")) return value;

  return Object.fromEntries(
    value.map(item => {
      const [key, ...rest] = item.split("=");
      return [key, rest.length > 0 ? rest.join("=") : null];
    }),
  );
}

/**
 * Converts a service, network or volume to the long syntax. Values that cannot be parsed are left for validation to report.
 */
export function inLongForms(service: Tree): Tree {
  return mapValues(service, (value, key) =>
    value === null ? value : (getOwnProperty(FORMS, key)?.(value) ?? value),
  );
}

const FORMS: Readonly<Record<string, (value: unknown) => unknown>> = {
  environment: pairs,
  labels: pairs,
  sysctls: pairs,
  networks: pairs,
  depends_on: value =>
    Array.isArray(value) && isTree(pairs(value))
      ? mapValues(pairs(value) as Tree, () => ({ condition: "service_started", required: "true" }))
      : value,
  deploy: value => (isTree(value) ? inLongForms(value) : value),
  dns: value => listOf(value).filter(server => server !== ""),
  "x-ports": listOf,
  build: value => {
    const build = typeof value === "string" ? { context: value } : value;
    return isTree(build) ? mapValues(build, (part, key) => longBuildValue(part, key)) : build;
  },
  dns_search: listOf,
  tmpfs: listOf,
  extra_hosts: value =>
    isTree(value)
      ? Object.entries(value).flatMap(([host, ips]) =>
          listOf(ips).flatMap(ip => parseExtraHosts(`${host}=${String(ip)}`)),
        )
      : listOf(value).flatMap(line => (typeof line === "string" ? parseExtraHosts(line) : line)),
};

/** Converts the value of one key under `build` to the long syntax. */
function longBuildValue(value: unknown, key: string): unknown {
  if (key === "args" || key === "labels") return pairs(value);
  return key === "secrets" && value
    ? listOf(value).map(secret => (typeof secret === "string" ? { source: secret } : secret))
    : value;
}

/** Parses an `extra_hosts` entry: `HOST=ADDRESS[,ADDRESS]`, where a colon may replace the "=". */
function parseExtraHosts(line: string): string[] {
  const separatorIndex = line.indexOf(line.includes("=") ? "=" : ":");
  if (separatorIndex < 1)
    return [
      hasErrorMarker(line) ? line : errorMarker("must be a host name and its address, such as `db=10.0.0.1`"),
    ];

  const addresses = line.slice(separatorIndex + 1).split(",");
  return addresses.map(address => `${line.slice(0, separatorIndex)}:${address.replace(/^\[(.+)\]$/, "$1")}`);
}

/** For each service key whose list items have a short syntax, the function that expands one item to the long syntax. */
export const ITEMS: Readonly<Record<string, (short: string) => Tree[]>> = {
  env_file: path => [{ path }],
  label_file: path => [{ path }],
  configs: source => [{ source }],
  secrets: source => [{ source }],
  ports,
  volumes: parseMount,
};

const unreadable = (short: string, reason: string): Tree[] => [
  { [UNREADABLE]: hasErrorMarker(short) ? short : errorMarker(reason) },
];

/** Parses `[[ADDRESS:]PUBLISHED:]TARGET[/PROTOCOL]`. Port ranges of equal length are expanded to single ports. */
function ports(short: string): Tree[] {
  const parts = short.split(":");
  const [targetText = "", protocol = "tcp", ...more] = (parts.pop() ?? "").split("/");
  const publishedText = parts.pop();
  const host_ip = parts.join(":").replace(/^\[(.*)\]$/, "$1") || undefined;
  const targets = expandPortRange(targetText);
  const published = publishedText ? expandPortRange(publishedText) : undefined;
  if (targets.length === 0 || more.length > 0 || (published && published.length !== targets.length))
    return unreadable(
      short,
      "must be a port mapping such as `8080:80` or `53:53/udp`; two ranges must have the same length",
    );

  return targets.map((target, i) => ({
    host_ip,
    published: published?.[i],
    target,
    protocol: protocol.toLowerCase() || "tcp",
  }));
}

/** Returns each port of a range such as `80-82`, or of a single port. Returns an empty list for invalid text. */
function expandPortRange(text: string): string[] {
  const [first = 0, last = first] = text.split("-").map(Number);
  const length = /^\d+(-\d+)?$/.test(text) && last <= 65_535 ? last - first + 1 : 0;
  return Array.from({ length }, (_, i) => String(first + i));
}

/**
 * Replaces an unset `${PWD}` or `${HOME}` at the start of a mount's source with `.` or `~`. Docker Compose gets these
 * two variables from the shell, but a stack does not read the shell's environment.
 */
export function withShellFolder(source: string): string {
  const { variable = "", rest } = leadingUnset(source);
  const folder = getOwnProperty({ PWD: ".", HOME: "~" }, variable);
  return folder && /^([/:]|$)/.test(rest) ? folder + rest : source;
}

/**
 * Parses the mount syntax `[SOURCE:]TARGET[:OPTIONS]`. Options for SELinux and Docker Desktop are dropped: a swarm has no
 * use for them.
 */
function parseMount(short: string): Tree[] {
  const parts = withShellFolder(short).split(":");
  const [source = "", target, flags = ""] = parts;
  if (/^[a-z]:\\|^\\\\/i.test(short))
    return unreadable(
      short,
      "is a Windows path, which does not exist on the nodes; write it relative to the compose file's folder, as in `./data`",
    );
  if (parts.includes("") || parts.length > 3)
    return unreadable(short, "must be SOURCE:TARGET or SOURCE:TARGET:OPTIONS, with no empty part");
  if (target === undefined) return [{ type: "volume", target: source }];

  const options = flags.split(",");
  const isPath = /^[./~]/.test(source);
  const propagation = options.findLast(option => /^r?(shared|slave|private)$/.test(option));
  return [
    hasErrorMarker(flags)
      ? { [UNREADABLE]: flags }
      : {
          type: isPath ? "bind" : "volume",
          source,
          target,
          ...(options.findLast(option => /^r[ow]$/.test(option)) === "ro" ? { read_only: "true" } : {}),
          ...(options.includes("nocopy") && !isPath ? { volume: { nocopy: "true" } } : {}),
          ...(propagation && isPath ? { bind: { propagation } } : {}),
        },
  ];
}
