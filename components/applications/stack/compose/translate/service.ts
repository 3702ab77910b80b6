/** Translates a Docker Compose service into a Swarm service. */
import { existsSync } from "node:fs";

import { recordFile } from "../../../../common/run-record";
import { reportMarkers } from "../error-markers";
import type { Report } from "../load/disk";
import { mergeService } from "../load/merge";
import type { LookUp, Variables } from "../load/variables";
import { bytes } from "../shapes";
import { type Service, tmpfsMode } from "../table";
import { type AddError, getOwnProperty, mapValues, type Tree } from "../tree";
import type { TranslationContext } from "./context";
import { publishedPorts } from "./ports";
import { warnOfContradictions } from "./warnings";

/** Maps the architectures in `platform` to the names that nodes report. */
const ARCHITECTURES: Variables = { amd64: "x86_64", x86_64: "x86_64", arm64: "aarch64" };

/**
 * Returns the service with only the keys that Swarm supports.
 * @param isAwaited - Whether another service waits for this one with `service_completed_successfully`.
 */
export function translate(
  name: string,
  service: Service,
  isAwaited: boolean,
  translation: TranslationContext,
): Tree {
  const at = `services.${name}`;
  const addError: AddError = (key, reason, details) => translation.addError(`${at}.${key}`, reason, details);
  const {
    container_name,
    cpus,
    env_file,
    label_file,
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

  for (const key of ["pull_policy", "depends_on", "links", "oom_score_adj", "build"] as const)
    Reflect.deleteProperty(kept, key);
  if (service.oom_score_adj)
    translation.note(`${at}.oom_score_adj`, "is ignored, because Swarm stacks do not support it");
  if (kept.ports) kept.ports = publishedPorts(name, kept.ports, translation);
  // Replace an empty entrypoint list with `[""]`, because Swarm treats `[]` as unset and would run the image's
  // entrypoint.
  if (kept.entrypoint?.length === 0) kept.entrypoint = [""];
  if (kept.healthcheck?.disable) kept.healthcheck = { disable: true };
  for (const mount of kept.volumes ?? []) delete mount.bind?.create_host_path;

  // Resolve the environment. The stack's `environment` overrides the service's, which overrides each `env_file`.
  const withInherited = (written: typeof environment = {}) =>
    mapValues(written, (value, key) => value ?? translation.lookUp(key));
  const readEnvFiles = (key: string, entries: Service["env_file"] = [], lookUp: LookUp): Tree => {
    const report: Report = (reason, details) => addError(key, reason, details);
    for (const { path } of entries) if (path !== undefined) recordFile(path);
    const files = entries.flatMap(({ path, required = true, format }) =>
      path !== undefined && (required || translation.disk.stored.has(path) || existsSync(path))
        ? { path, format, report }
        : [],
    );
    return Object.fromEntries(translation.disk.envFiles(files, lookUp));
  };

  const reportMarkedErrors = (key: string, values: Tree): Tree => {
    for (const [variable, value] of Object.entries(values))
      reportMarkers(String(value), `${key}.${variable}`, addError);
    return values;
  };
  const fromFiles = readEnvFiles(
    "env_file",
    env_file,
    key => translation.lookUp(key) ?? getOwnProperty(environment, key) ?? undefined,
  );

  const stackEnvironment = translation.disk.asSecrets(getOwnProperty(translation.environment, name) ?? {});
  warnOfContradictions(name, fromFiles, { ...environment, ...stackEnvironment }, translation);

  // Convert the keys that only Compose has to their Swarm equivalents.
  const translated = {
    environment: reportMarkedErrors("environment", {
      ...fromFiles,
      ...withInherited(environment),
      ...stackEnvironment,
    }),
    pre_start: pre_start.map(hook => ({
      ...hook,
      environment: reportMarkedErrors("pre_start", withInherited(hook.environment)),
    })),
    labels: reportMarkedErrors("labels", readEnvFiles("label_file", label_file, translation.lookUp)),
    networks:
      container_name && container_name !== name
        ? mapValues(kept.networks ?? { default: {} }, () => ({ aliases: [container_name] }))
        : undefined,
    volumes: [...tmpfs, ...(shm_size ? [`/dev/shm:size=${shm_size}`] : [])].map(short =>
      tmpfsMount(short, addError),
    ),
    deploy: {
      replicas: scale,
      resources: {
        limits: { cpus, memory: mem_limit, pids: pids_limit },
        reservations: { memory: mem_reservation },
      },
      restart_policy: restartPolicy(restart ?? (isAwaited ? "on-failure" : undefined)),
      placement: { constraints: platform ? constraintsFor(platform, addError) : [] },
    },
  };
  return mergeService(withoutEmpty(translated), kept) as Tree;
}

/** Converts Compose's `restart` to Swarm's `deploy.restart_policy`. */
function restartPolicy(restart?: string): Tree {
  if (restart === undefined) return {};
  const [word, attempts] = restart.split(":");
  if (word === "on-failure") return { condition: word, max_attempts: attempts && Number(attempts) };
  return { condition: word === "no" || word === "false" ? "none" : "any" };
}

/** Converts an entry of `tmpfs`, such as `/tmp:size=64m,exec`, to a mount in the long syntax. */
function tmpfsMount(short: string, addError: AddError): Tree {
  const [target, ...options] = short.split(/[:,]/);
  const valueOf = (key: string) =>
    options.findLast(option => option.startsWith(`${key}=`))?.slice(key.length + 1);
  const lastOf = (...words: readonly string[]) => options.findLast(option => words.includes(option));

  // `nosuid` and `nodev` are accepted because Docker applies them to every tmpfs anyway.
  if (options.some(option => !/^((size|mode)=.*|r[ow]|(no)?exec|nosuid|nodev)$/.test(option)))
    addError(
      "tmpfs",
      "Swarm supports only the tmpfs options `size`, `mode`, `exec` and `ro`; remove the others",
    );

  const size = valueOf("size");
  const mode = valueOf("mode");
  const tmpfs = {
    size: size && bytes(size, "tmpfs", addError),
    mode: mode && tmpfsMode(mode, "tmpfs", addError),
    exec: lastOf("exec", "noexec") === "exec" || undefined,
  };
  return { type: "tmpfs", target, read_only: lastOf("ro", "rw") === "ro" || undefined, tmpfs };
}

/** Validates a service's `platform`, and returns the placement constraint for its architecture. */
function constraintsFor(platform: string, addError: AddError): string[] {
  const [system, architecture] = platform.split("/");
  const nodeArchitecture = architecture && getOwnProperty(ARCHITECTURES, architecture);
  if (system !== "linux" || (architecture && !nodeArchitecture))
    addError("platform", "nodes run linux/amd64 or linux/arm64; use an image for one of these platforms");
  return nodeArchitecture ? [`node.platform.arch == ${nodeArchitecture}`] : [];
}

/** Returns a copy of the tree without undefined values, empty lists and empty mappings. */
function withoutEmpty(tree: Tree): Tree {
  const isEmpty = (value: unknown) => typeof value === "object" && Object.keys(value ?? {}).length === 0;
  return (JSON.parse(JSON.stringify(tree), (_, value: unknown) => (isEmpty(value) ? undefined : value)) ??
    {}) as Tree;
}
