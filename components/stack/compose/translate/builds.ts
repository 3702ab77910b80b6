/** Reads the key `build` of services, if the stack says where images go. */
import * as path from "node:path";

import { gapsIn } from "../gaps";
import { isRemote } from "../load/disk";
import { all, dropped, items, keys, list, refused, text, truth } from "../shapes";
import { type ComposeFile, environment, values } from "../table";
import { mapValues, own } from "../tree";
import type { Reading } from "./reading";

/** How an image is built. */
export interface Build {
  /** The whole path of its folder. */
  readonly context: string;
  /** The path of the Dockerfile from there, or its text. */
  readonly dockerfile: { readonly path: string } | { readonly text: string };
  readonly args: Readonly<Record<string, string>>;
  readonly labels: Readonly<Record<string, string>>;
  readonly target?: string;
  readonly platforms: readonly string[];
  /** The secrets by their ids. They are no part of the image. */
  readonly secrets: Readonly<Record<string, { readonly file: string } | { readonly value: string }>>;
  /** Further options of `docker buildx build`, which do not change the image. */
  readonly options: readonly string[];
}

const BUILD = keys({
  ...all(text, "context", "dockerfile", "dockerfile_inline", "target", "network", "x-folder"),
  ...all(list(text), "platforms", "cache_from", "cache_to", "ssh"),
  ...all(truth, "pull", "no_cache"),
  args: environment,
  labels: values,
  secrets: items(keys(all(text, "source", "target"))),
  ...all(dropped, "tags", "provenance", "sbom"),
  ...all(
    refused(
      "is not passed to `docker buildx`; remove it, or build the image yourself and name it in `image`",
    ),
    ...([
      "additional_contexts",
      "entitlements",
      "extra_hosts",
      "isolation",
      "privileged",
      "shm_size",
      "ulimits",
    ] as const),
  ),
});

/** Returns the builds, by the names of their services. */
export function buildsOf(file: ComposeFile, { lookUp, complain }: Reading): Record<string, Build> {
  const builds = Object.entries(file.services ?? {}).flatMap(([name, service]): [string, Build][] => {
    const at = `services.${name}.build`;
    if (service.build === undefined) return [];
    const build = BUILD(service.build, at, complain) ?? {};
    const {
      context = build["x-folder"] ?? ".",
      dockerfile = "Dockerfile",
      dockerfile_inline,
      labels = {},
      target,
    } = build;
    if (isRemote(context)) complain(`${at}.context`, "is not on this machine; clone it, and name its folder");
    const args = Object.entries(mapValues(build.args ?? {}, (value, key) => value ?? lookUp(key)));
    for (const [key, value = ""] of args)
      for (const reason of gapsIn(value)) complain(`${at}.args.${key}`, reason);
    const secrets = (build.secrets ?? []).map(({ source = "", target: id = source }, i) => {
      const {
        file: place,
        environment: variable = "",
        content = lookUp(variable),
      } = own(file.secrets, source) ?? {};
      if (!/^[\w.-]+$/.test(id) || (place ?? content) === undefined)
        complain(
          `${at}.secrets[${i}]`,
          "needs a secret at the top level of the file, with a `file` or a variable that has a value",
        );
      for (const reason of gapsIn(content ?? "")) complain(`${at}.secrets[${i}]`, reason);
      return [id, place ? { file: path.resolve(place) } : { value: content ?? "" }] as const;
    });
    const flags = {
      "cache-from": build.cache_from,
      "cache-to": build.cache_to,
      ssh: build.ssh,
      network: build.network,
    };
    const options = [
      ...Object.entries(flags).flatMap(([flag, given = []]) => [given].flat().map(one => `--${flag}=${one}`)),
      ...(build.pull ? ["--pull"] : []),
      ...(build.no_cache ? ["--no-cache"] : []),
    ];
    const read: Build = {
      context: path.resolve(context),
      dockerfile: dockerfile_inline === undefined ? { path: dockerfile } : { text: dockerfile_inline },
      args: Object.fromEntries(args.filter((entry): entry is [string, string] => entry[1] !== undefined)),
      platforms: build.platforms?.length ? build.platforms : [service.platform ?? "linux/amd64"],
      secrets: Object.fromEntries(secrets),
      labels,
      target,
      options,
    };
    return [[name, read]];
  });
  return Object.fromEntries(builds);
}
