/** Reads a draft as a deployment would. */
import * as path from "node:path";

import { imageOf, type Stage } from "../../../../components/applications/stack/build/dockerfile";
import {
  type Compose,
  inspectCompose,
  type Merged,
  type Sources,
} from "../../../../components/applications/stack/compose/compose";
import { uninterpolated } from "../../../../components/applications/stack/compose/load/uninterpolated";
import type { Service } from "../../../../components/applications/stack/compose/table";
import type { Build } from "../../../../components/applications/stack/compose/translate/builds";
import { deployedName } from "../../../../components/applications/stack/compose/translate/service-names";
import { buildFor } from "../../../../components/applications/stack/compose/translate/source-mounts";
import { type Tree, treeOf } from "../../../../components/applications/stack/compose/tree";
import { refuse } from "../questions";
import type { Keys } from "./suggestion";

export interface ServiceView {
  readonly name: string;
  readonly keys: Keys;
  readonly declared: Service;
  /** Also has the keys that a swarm ignores or refuses. */
  readonly written: Tree;
  /** Like `written`, but its values and commands still have their `${NAME}`. */
  readonly templates: Tree;
  /** The values from `environment` and `env_file`. */
  readonly environment: Readonly<Record<string, string>>;
  readonly build?: Build;
  readonly stage?: Stage;
  /** The last part of the name of its image or base image, such as `postgres`. */
  readonly software: string;
}

export interface View extends Merged {
  readonly compose: Compose;
  readonly services: readonly ServiceView[];
}

/** Parses and merges the compose files, and adds each service's build, Dockerfile stage and environment. */
export function readView(sources: Sources): View {
  const { compose, merged } = inspectCompose(sources);
  if (!merged) return refuse(`${sources.files[0]}: ${compose.errors[0]?.reason}`);

  const templates = uninterpolated(sources);

  const services = Object.entries(merged.file.services ?? {}).map(([name, declared]): ServiceView => {
    const key = Object.keys(merged.written).find(written => deployedName(written) === name) ?? name;
    const section = merged.jobs.includes(key) ? "jobs" : "services";
    const build = buildFor(name, merged.file, compose.builds);
    const stage = build && imageOf(build);
    const environment = Object.entries(treeOf(compose.file.services[name]?.environment));

    return {
      name,
      keys: [section, key],
      declared,
      written: treeOf(merged.written[key]),
      templates: treeOf(treeOf(templates[section])[key]),
      environment: Object.fromEntries(
        environment.filter((entry): entry is [string, string] => typeof entry[1] === "string"),
      ),
      build,
      stage,
      software: softwareOf(declared, stage),
    };
  });
  return { ...merged, compose, services };
}

/** Guesses the software that a service runs, such as `nginx`, from the name of its image or base image. */
function softwareOf({ image = "", volumes = [] }: Service, stage?: Stage): string {
  // Many images are derived from PostgreSQL's.
  if (volumes.some(({ target = "", read_only }) => target.startsWith("/var/lib/postgresql") && !read_only))
    return "postgres";
  return path.basename(stage?.base ?? image).replace(/[:@].*/, "");
}

/** Returns the names by which other services reach a service. */
export function hostNamesOf({ name, keys, declared }: ServiceView): string[] {
  const aliases = Object.values(declared.networks ?? {}).flatMap(network => network.aliases ?? []);
  return [name, keys[1], declared.container_name, declared.hostname, ...aliases].flatMap(host => host ?? []);
}

/** Returns whether a value, such as a URL, contains a host name of a service. */
export const namesHost = (value: string, service: ServiceView): boolean =>
  value
    .replace(/^[\w+:]+:\/\//, "")
    .split(/[^\w.-]/)
    .some(word => hostNamesOf(service).includes(word));

/** Returns whether a service depends on a server, or has the server's host name in a variable. */
export const connectsTo = ({ declared, environment }: ServiceView, server: ServiceView): boolean =>
  server.name in (declared.depends_on ?? {}) ||
  Object.values(environment).some(value => namesHost(value, server));

/** Returns the texts of the configs and secrets that a service gets, which include its uploaded files. */
export function contentsOf({ name }: ServiceView, { compose }: View): string[] {
  const service = compose.file.services[name] as Service | undefined;
  return (["configs", "secrets"] as const)
    .flatMap(kind => (service?.[kind] ?? []).map(({ source = "" }) => compose.contents[kind][source] ?? ""))
    .map(data => Buffer.from(data, "base64").toString());
}
