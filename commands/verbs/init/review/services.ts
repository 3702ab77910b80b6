/** Finds profiles, services, ports and keys that belong on a developer's machine. */
import { INGRESS_NETWORK } from "../../../../components/network/ingress";
import { within } from "../../../../components/stack/compose/load/disk";
import { isLocal } from "../../../../components/stack/compose/translate/folder-kinds";
import { listOf, own, treeOf } from "../../../../components/stack/compose/tree";
import { portsOf } from "../../../../components/stack/ports";
import type { Draft, ServiceView, View } from "../draft";
import { isDataStore, isTool } from "../fronts";
import {
  DEVELOPMENT,
  DEVELOPMENT_PROFILE,
  DISPENSABLE_KEY,
  LOCAL_SERVER_NAME,
  PRODUCTION,
  PROXY,
} from "../guesses";
import { codeOf, pathsIn } from "../local-files";
import type { Finding } from "./finding";

export function* profiles({ written, lookUp, services }: View, draft: Draft): Generator<Finding> {
  if (draft.profiles.length > 0) return;
  const known = [
    ...new Set(Object.values(written).flatMap(service => listOf(treeOf(service).profiles).map(String))),
  ];
  const chosen = (lookUp("COMPOSE_PROFILES") ?? "").trim().split(/\s*,\s*/);
  const active = known.filter(name => chosen.includes(name) || chosen.includes("*"));
  const wanted = known.filter(
    name =>
      (active.includes(name) || PRODUCTION.test(name)) &&
      !DEVELOPMENT.test(name) &&
      !DEVELOPMENT_PROFILE.test(name),
  );
  if (wanted.join() === active.join()) return;
  yield {
    where: "profiles",
    what: `active on this machine: ${active.join(", ") || "none"}`,
    todo: `Deploy ${wanted.join(", ") || "none of them"}`,
    isRequired: services.length === 0,
    apply() {
      draft.profiles = wanted;
      draft.variables.set("COMPOSE_PROFILES", wanted.join());
    },
  };
}

/** Returns whether the user has asked for this service to be reachable. */
const isChosen = ({ name, declared }: ServiceView, { flags }: Draft): boolean =>
  "x-ports" in declared ||
  flags.service?.split(":")[0] === name ||
  portsOf(declared).some(({ published }) => published === parseInt(flags.port ?? ""));

const isDockerProxy = ({ software, declared }: ServiceView): boolean =>
  PROXY.test(software) &&
  (declared.volumes ?? []).some(({ source = "" }) => source.endsWith("docker.sock")) &&
  !/swarm/i.test(String(declared.command));

export function* tools({ services }: View, draft: Draft): Generator<Finding> {
  if (services.every(service => isTool(service) || isDataStore(service))) return;
  for (const service of services.filter(other => !isChosen(other, draft))) {
    const { name, keys } = service;
    const remove = (comment: string) => {
      draft.override.remove(keys, comment);
      for (const other of services)
        if (own(other.declared.depends_on, name))
          draft.override.remove([...other.keys, "depends_on", ...keys.slice(1)], `${name} is not deployed.`);
    };
    if (isTool(service))
      yield { where: name, what: "a development tool", todo: "Do not deploy it", apply: remove };
    else if (isDockerProxy(service))
      yield {
        where: name,
        what: "a proxy that finds containers through the Docker socket",
        todo: "Do not deploy it, or its routes and middlewares. The cluster's HTTPS proxy serves your domain, and further routes need `x-ports`",
        apply: remove,
      };
  }
}

export function* privatePorts({ services, compose }: View, draft: Draft): Generator<Finding> {
  for (const service of services.filter(other => isDataStore(other) && !isChosen(other, draft))) {
    const ports = portsOf(compose.file.services[service.name] ?? {});
    if (ports.length > 0)
      yield {
        where: service.name,
        what: `publishes port ${ports.map(({ target }) => target).join(", ")}, which other services reach without that`,
        todo: "Publish no port",
        apply: comment => draft.override.remove([...service.keys, "ports"], comment),
      };
  }
}

export function* unsupportedKeys({ services, file }: View, { override }: Draft): Generator<Finding> {
  for (const { name, keys, written } of services)
    for (const key of Object.keys(written).filter(other => DISPENSABLE_KEY.test(other)))
      yield {
        where: name,
        what: `has \`${key}\`, which Swarm does not support`,
        todo: "Leave it out",
        apply: comment => override.remove([...keys, key], comment),
      };
  for (const [key, { external, name = key }] of Object.entries(file.networks ?? {}))
    if (external && ![INGRESS_NETWORK, "host", "bridge", "none"].includes(name))
      yield {
        where: `networks.${key}`,
        what: "is external, but a new swarm has no such network, so `pulumi up` refuses it",
        todo: "Create it with the stack",
        apply: comment => override.remove(["networks", key, "external"], comment),
      };
}

export function* localServerNames({ services }: View, { folder }: Draft): Generator<Finding> {
  for (const { name, declared, stage } of services.filter(({ software }) => PROXY.test(software))) {
    const mounted = (declared.volumes ?? []).filter(isLocal).map(({ source = "" }) => within(folder, source));
    const files = [...mounted, ...(stage?.copies ?? []).map(({ from }) => from)].flatMap(file => [
      file,
      ...pathsIn(file),
    ]);
    const host = LOCAL_SERVER_NAME.exec(
      files
        .filter(file => file.includes("conf"))
        .map(codeOf)
        .join("\n"),
    )?.[1];
    if (host)
      yield {
        where: name,
        what: `serves local host names such as ${host}`,
        todo: "Put your domain into the site's `server_name`, and remove the servers that must not be public",
      };
  }
}
