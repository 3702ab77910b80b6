/** Finds profiles, services, ports and keys that belong on a developer's machine. */
import { within } from "../../../../components/applications/stack/compose/load/disk";
import { isLocal } from "../../../../components/applications/stack/compose/translate/folder-kinds";
import {
  awaitedIn,
  lifecycleOf,
} from "../../../../components/applications/stack/compose/translate/lifecycle";
import { PROXY_SOFTWARE } from "../../../../components/applications/stack/compose/translate/routes";
import { getOwnProperty, listOf, treeOf } from "../../../../components/applications/stack/compose/tree";
import { portsOf } from "../../../../components/applications/stack/ports";
import { INGRESS_NETWORK } from "../../../../components/network/ingress";
import type { Draft } from "../draft/draft";
import { type Change, namesOf, type Suggestion } from "../draft/suggestion";
import type { ServiceView, View } from "../draft/view";
import {
  DEVELOPMENT,
  DEVELOPMENT_PROFILE,
  DISPENSABLE_KEY,
  LONG_RUNNING,
  ONE_OFF,
  PRODUCTION,
} from "../guesses";
import { pathsIn, readWithoutComments } from "../local-files";
import { isDataStore, isTool, publishedPortsOf } from "../site/fronts";
import { startLineOf } from "./commands";
import { runsServer } from "./data-stores";
import { hasPorts } from "./workers";

/** Without `profiles`, a stack follows this variable, which `.env` may set. */
const NO_PROFILES: Change = { kind: "variable", name: "COMPOSE_PROFILES", value: "", isSecret: false };

/**
 * Suggests the Compose profiles for production, if they differ from the profiles that are active on this
 * machine.
 */
export function* profiles(draft: Draft): Generator<Suggestion> {
  if (draft.profiles.length > 0) return;

  const { written, lookUp } = draft.view;
  const declaredProfiles = [
    ...new Set(Object.values(written).flatMap(service => listOf(treeOf(service).profiles).map(String))),
  ];
  const chosen = (lookUp("COMPOSE_PROFILES") ?? "").trim().split(/\s*,\s*/);
  const active = declaredProfiles.filter(name => chosen.includes(name) || chosen.includes("*"));
  const forProduction = declaredProfiles.filter(
    name =>
      (active.includes(name) || PRODUCTION.test(name)) &&
      !DEVELOPMENT.test(name) &&
      !DEVELOPMENT_PROFILE.test(name),
  );
  if (forProduction.join() === active.join()) return;
  yield {
    where: "profiles",
    what: `active on this machine: ${active.join(", ") || "none"}`,
    fix: `Deploy ${forProduction.join(", ") || "none of them"}`,
    isInput: true,
    changes: [
      { kind: "profiles", profiles: forProduction },
      ...(forProduction.length > 0 ? [] : [NO_PROFILES]),
    ],
  };
}

/** Returns whether the user makes a service public with `x-ports`, `--service` or `--port`. */
export const isMadePublic = ({ name, declared }: ServiceView, { flags }: Draft): boolean =>
  "x-ports" in declared ||
  flags.service?.split(":")[0] === name ||
  portsOf(declared).some(({ published }) => published === parseInt(flags.port ?? ""));

const isDockerProxy = ({ software, declared }: ServiceView): boolean =>
  PROXY_SOFTWARE.test(software) &&
  (declared.volumes ?? []).some(({ source = "" }) => source.endsWith("docker.sock")) &&
  !/swarm/i.test(String(declared.command));

/** Returns the changes that remove a service, and every `depends_on` that names the service. */
export function removalOf({ name, keys }: ServiceView, { services }: View): Change[] {
  const dependencies = services
    .filter(other => getOwnProperty(other.declared.depends_on, name))
    .map(other => [...other.keys, "depends_on", ...keys.slice(1)]);
  return [keys, ...dependencies].map(removed => ({ kind: "remove", keys: removed }));
}

/**
 * Suggests leaving out development tools, such as a mail catcher, and proxies that need the Docker socket.
 * Suggests nothing if the stack has only tools and data stores.
 */
export function* tools(draft: Draft): Generator<Suggestion> {
  const { services } = draft.view;
  if (services.every(service => isTool(service) || isDataStore(service))) return;

  for (const service of services.filter(other => !isMadePublic(other, draft))) {
    const removal = { where: service.name, changes: removalOf(service, draft.view) };
    if (isTool(service)) yield { ...removal, what: "a development tool", fix: "Do not deploy this service" };
    else if (isDockerProxy(service))
      yield {
        ...removal,
        what: "a proxy that finds containers through the Docker socket",
        fix: "Do not deploy this proxy, or its routes and middlewares. The cluster's HTTPS proxy serves your domain, and further routes need `x-ports`",
      };
  }
}

/** Suggests not publishing the ports of data stores. */
export function* privatePorts(draft: Draft): Generator<Suggestion> {
  for (const service of draft.view.services.filter(
    other => isDataStore(other) && !isMadePublic(other, draft),
  )) {
    const ports = publishedPortsOf(service, draft.view);
    if (ports.length > 0)
      yield {
        where: service.name,
        what: `publishes port ${ports.map(({ target }) => target).join(", ")}, which other services can reach even if it is not published`,
        fix: "Do not publish the port",
        changes: ports.map(port => ({ kind: "remove-port", keys: service.keys, port })),
      };
  }
}

/**
 * Suggests a restart policy for each service with `restart: "no"`, unless the service is meant to run once. A deployment
 * restarts the services that it knows to be servers anyway.
 */
export function* suggestRestartPolicy({ view }: Draft): Generator<Suggestion> {
  const awaited = awaitedIn(view.file);
  const services = view.services.filter(
    service =>
      service.declared.restart === "no" &&
      !service.declared.deploy?.restart_policy &&
      service.keys[0] !== "jobs" &&
      // `init` may yet remove the ports that make a service a server.
      lifecycleOf(service.name, { ...service.declared, ports: [] }, awaited) === undefined &&
      (hasPorts(service) || !runsOnce(service)),
  );
  if (services.length === 0) return;

  yield {
    where: namesOf(services),
    what: 'has `restart: "no"`, so it may stay down after a crash or a reboot',
    fix: "Set `restart: unless-stopped`",
    changes: services.map(({ keys }) => ({
      kind: "set",
      keys: [...keys, "restart"],
      value: "unless-stopped",
    })),
  };
}

/** Returns whether a service's name, or the last command that it runs, is that of a task with an end. */
function runsOnce(service: ServiceView): boolean {
  if (isDataStore(service)) return !runsServer(service);
  const lastCommand =
    startLineOf(service)
      .split(/&&|;/)
      .findLast(command => /\w/.test(command)) ?? "";
  const words = lastCommand.replaceAll(/ -\S+|^\S*(init|tini) /g, "");
  return !LONG_RUNNING.test(words) && ONE_OFF.test(`${service.name} ${words}`);
}

/**
 * Suggests removing the dispensable service keys that Swarm does not support, and `external` from networks
 * that a new swarm lacks.
 */
export function* unsupportedKeys({ view: { services, file } }: Draft): Generator<Suggestion> {
  for (const { name, keys, written } of services)
    for (const key of Object.keys(written).filter(other => DISPENSABLE_KEY.test(other)))
      yield {
        where: name,
        what: `has \`${key}\`, which Swarm does not support`,
        fix: "Leave out that key",
        changes: [{ kind: "remove", keys: [...keys, key] }],
      };

  for (const [key, { external, name = key }] of Object.entries(file.networks ?? {}))
    if (external && ![INGRESS_NETWORK, "host", "bridge", "none"].includes(name))
      yield {
        where: `networks.${key}`,
        what: "is external, but a new swarm has no such network, so the stack cannot be deployed",
        fix: "Create the network with the stack",
        changes: [{ kind: "remove", keys: ["networks", key, "external"] }],
      };
}

/** Returns the text of the configuration files that a proxy mounts, or has in its image. */
export function proxyConfiguration({ declared, stage }: ServiceView, { folder }: Draft): string {
  const mounted = (declared.volumes ?? []).filter(isLocal).map(({ source = "" }) => within(folder, source));
  return [...mounted, ...(stage?.copies ?? []).map(({ from }) => from)]
    .flatMap(file => [file, ...pathsIn(file)])
    .filter(file => file.includes("conf") || PROXY_SOFTWARE.test(file) || file.endsWith("Caddyfile"))
    .map(readWithoutComments)
    .join("\n");
}
