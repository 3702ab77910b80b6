/** Translates a service of `docker compose` into one of a swarm. */
import { existsSync } from "node:fs";

import type { Files } from "./files";
import { merge } from "./merge";
import { isAwaited } from "./release";
import { bytes } from "./shapes";
import type { ComposeFile, Service } from "./table";
import { type Complain, mapValues, type Tree } from "./tree";
import type { Variables } from "./variables";

/** The names that nodes have for the architectures of `platform`. */
const ARCHITECTURES: Variables = { amd64: "x86_64", x86_64: "x86_64", arm64: "aarch64" };

/** Returns a service with only the keys that a swarm has. */
export function translate(name: string, file: ComposeFile, variables: Variables, files: Files): Tree {
  const at = `services.${name}`;
  const complain: Complain = (key, reason) => files.complain(`${at}.${key}`, reason);
  const service = file.services?.[name] ?? {};
  const {
    container_name,
    cpus,
    depends_on,
    env_file,
    label_file,
    links,
    mem_limit,
    mem_reservation,
    pids_limit,
    platform,
    pre_start = [],
    restart,
    scale,
    shm_size,
    tmpfs = [],
    environment = {},
    ...kept
  } = service;
  delete kept.pull_policy;
  checkNames(kept, file, complain);
  for (const [other, { required = true }] of Object.entries({ ...depends_on }))
    if (required && !file.services?.[other])
      complain(`depends_on.${other}`, "names no service that is deployed");
  pre_start.forEach(({ command, image }, i) => {
    if (!command && !image) complain(`pre_start[${i}]`, "has nothing to run; give it a `command`");
  });
  if (links?.some(link => new Set(link.split(":")).size > 1))
    complain("links", "a swarm has no links; put the other name into `aliases` of that service's network");

  const valuesOf = (key: string, entries: Service["env_file"] = []): Tree =>
    entries
      .filter(({ path = "", required = true }) => required || existsSync(path))
      .reduce<Variables>(
        (all, { path = "" }) => ({
          ...all,
          ...files.envFile(path, { ...all, ...variables }, `${at}.${key}`),
        }),
        {},
      );
  const withValues = (written: typeof environment = {}) =>
    mapValues(written, (value, key) => value ?? variables[key]);
  const translated = {
    environment: {
      ...valuesOf("env_file", env_file),
      ...withValues(environment),
    },
    pre_start: pre_start.map(step => ({ ...step, environment: withValues(step.environment) })),
    labels: valuesOf("label_file", label_file),
    networks:
      container_name && container_name !== name
        ? mapValues(kept.networks ?? { default: {} }, () => ({ aliases: [container_name] }))
        : undefined,
    volumes: [...tmpfs, ...(shm_size ? [`/dev/shm:size=${shm_size}`] : [])].map(short =>
      tmpfsMount(short, complain),
    ),
    deploy: {
      replicas: scale,
      resources: {
        limits: { cpus, memory: mem_limit, pids: pids_limit },
        reservations: { memory: mem_reservation },
      },
      restart_policy: restartPolicy(restart ?? (isAwaited(name, file) ? "on-failure" : undefined)),
      placement: { constraints: platform ? constraintsFor(platform, complain) : [] },
    },
  };
  return merge(withoutEmpty(translated), kept);
}

/** Reports what a service names and the swarm will not have. */
function checkNames(service: Service, file: ComposeFile, complain: Complain): void {
  if (!service.image)
    complain("image", "is missing, and a swarm builds nothing; push the image to a registry, and name it");
  const need = (kind: "networks" | "volumes" | "configs" | "secrets", name: string, at: string) => {
    if (!file[kind]?.[name])
      complain(at, `is not among the \`${kind}\` at the top level of the file; add it there`);
  };
  for (const name of Object.keys(service.networks ?? {}))
    if (name !== "default") need("networks", name, `networks.${name}`);
  for (const kind of ["configs", "secrets"] as const)
    service[kind]?.forEach(({ source = "" }, i) => need(kind, source, `${kind}[${i}]`));
  service.volumes?.forEach(({ type, source }, i) => {
    if (type === "volume" && source) need("volumes", source, `volumes[${i}]`);
    if (type === "bind" && !source?.startsWith("/"))
      complain(
        `volumes[${i}]`,
        "is a path of this machine, which nodes do not have; send a file by `configs`, and keep data in a volume",
      );
  });
}

function restartPolicy(restart?: string): Tree {
  if (restart === undefined) return {};
  const [word, attempts] = restart.split(":");
  if (word === "on-failure") return { condition: word, max_attempts: attempts && Number(attempts) };
  return { condition: word === "no" || word === "false" ? "none" : "any" };
}

function tmpfsMount(short: string, complain: Complain): Tree {
  const [target, ...options] = short.split(/[:,]/);
  const size = options.find(option => option.startsWith("size="))?.slice("size=".length);
  // Docker mounts each tmpfs with these options.
  if (options.some(option => !/^(size=.*|rw|noexec|nosuid|nodev|mode=1777)$/.test(option)))
    complain("tmpfs", "a stack's tmpfs takes no option but `size`; remove the others");
  return { type: "tmpfs", target, ...(size ? { tmpfs: { size: bytes(size, "tmpfs", complain) } } : {}) };
}

function constraintsFor(platform: string, complain: Complain): string[] {
  const [system, architecture] = platform.split("/");
  const known = architecture && ARCHITECTURES[architecture];
  if (system !== "linux" || (architecture && !known))
    complain("platform", "nodes run linux/amd64 or linux/arm64; use an image for those");
  return known ? [`node.platform.arch == ${known}`] : [];
}

/** Returns a tree without its missing values, empty lists and empty trees. */
function withoutEmpty(tree: Tree): Tree {
  const isEmpty = (value: unknown) => typeof value === "object" && Object.keys(value ?? {}).length === 0;
  return (JSON.parse(JSON.stringify(tree), (_, value: unknown) => (isEmpty(value) ? undefined : value)) ??
    {}) as Tree;
}
