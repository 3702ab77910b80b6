/** Parses the `build` key of services. It is used only if the stack sets `build.repository`. */
import * as path from "node:path";

import { reportMarkers } from "../error-markers";
import { isRemote } from "../load/disk";
import { all, boolean, dropped, items, keys, list, refused, string } from "../shapes";
import { type ComposeFile, environment, values } from "../table";
import { getOwnProperty, mapValues } from "../tree";
import { TOO_LARGE } from "./contents";
import type { TranslationContext } from "./context";
import { reportVariableNames } from "./variable-names";

/** The settings for building one image. */
export interface Build {
  /** The absolute path of the build context. */
  readonly context: string;
  /** The Dockerfile: its path relative to the build context, or its inline contents. */
  readonly dockerfile: { readonly path: string } | { readonly text: string };
  readonly args: Readonly<Record<string, string>>;
  readonly labels: Readonly<Record<string, string>>;
  readonly target?: string;
  readonly platforms: readonly string[];
  /** The build secrets, indexed by ID. They do not end up in the image. */
  readonly secrets: Readonly<Record<string, { readonly file: string } | { readonly value: string }>>;
  /** Extra options for `docker buildx build` that are not part of the image's content hash. */
  readonly options: readonly string[];
  /** The service's keys that ask for a fresh build, such as `build.pull`. */
  readonly freshKeys?: readonly string[];
}

export const FROM_ONE_DOCKERFILE =
  "To build one image from another, put both into one Dockerfile as stages, refer to the first stage by its name, and give each service a `build.target` and a `build.context` that contains the files of both stages";

const BUILD = keys({
  ...all(string, "context", "dockerfile", "dockerfile_inline", "target", "network", "x-folder"),
  ...all(list(string), "platforms", "cache_from", "cache_to", "ssh"),
  ...all(boolean, "pull", "no_cache"),
  args: environment,
  labels: values,
  secrets: items(keys(all(string, "source", "target"))),
  additional_contexts: refused(
    `is not supported. To read a further folder, choose a \`context\` that contains both folders. ${FROM_ONE_DOCKERFILE}`,
  ),
  ...all(dropped, "tags", "provenance", "sbom"),
  ...all(
    refused("is not passed to `docker buildx`; remove it, or build the image yourself and set `image`"),
    ...(["entitlements", "extra_hosts", "isolation", "privileged", "shm_size", "ulimits"] as const),
  ),
});

/** Returns the build settings of each service that has a `build`, indexed by service name. */
export function buildsOf(file: ComposeFile, translation: TranslationContext): Record<string, Build> {
  const { disk, lookUp, addError } = translation;
  const builds = Object.entries(file.services ?? {}).flatMap(([name, service]): [string, Build][] => {
    const at = `services.${name}.build`;
    if (service.build === undefined) return [];

    const build = BUILD(service.build, at, addError) ?? {};
    const {
      context = build["x-folder"] ?? ".",
      dockerfile = "Dockerfile",
      dockerfile_inline,
      labels = {},
      target,
    } = build;

    if (isRemote(context))
      addError(`${at}.context`, "is a remote URL; clone the repository, and use the local folder");
    reportVariableNames(name, "build.args", build.args, translation);
    const args = Object.entries(mapValues(build.args ?? {}, (value, key) => value ?? lookUp(key)));
    for (const [key, value = ""] of args) reportMarkers(value, `${at}.args.${key}`, addError);

    const secrets = (build.secrets ?? []).map(
      ({ source = "", target: id = source }, i): readonly [string, Build["secrets"][string]] => {
        const {
          file: secretFile,
          environment: variable = "",
          content = lookUp(variable),
        } = getOwnProperty(file.secrets, source) ?? {};

        if (!/^[\w.-]+$/.test(id) || (secretFile ?? content) === undefined)
          addError(
            `${at}.secrets[${i}]`,
            "needs a secret at the top level of the file, with a `file` or a variable that has a value",
            variable && content === undefined ? { kind: "unset-variable", variable } : {},
          );
        reportMarkers(content ?? "", `${at}.secrets[${i}]`, addError);
        if (secretFile && disk.stored.has(secretFile)) {
          const copy = disk.readSecret(
            secretFile,
            reason => addError(`${at}.secrets[${i}]`, reason),
            TOO_LARGE.secrets,
          );
          return [id, { value: copy?.toString() ?? "" }];
        }
        return [id, secretFile ? { file: path.resolve(secretFile) } : { value: content ?? "" }];
      },
    );

    const flags = {
      "cache-from": build.cache_from,
      "cache-to": build.cache_to,
      ssh: build.ssh,
      network: build.network,
    };
    const options = [
      ...Object.entries(flags).flatMap(([flag, given = []]) =>
        [given].flat().map(value => `--${flag}=${value}`),
      ),
      ...(build.pull ? ["--pull"] : []),
      ...(build.no_cache ? ["--no-cache"] : []),
    ];

    const settings: Build = {
      context: path.resolve(context),
      dockerfile: dockerfile_inline === undefined ? { path: dockerfile } : { text: dockerfile_inline },
      args: Object.fromEntries(args.filter((entry): entry is [string, string] => entry[1] !== undefined)),
      platforms: build.platforms?.length ? build.platforms : [service.platform ?? "linux/amd64"],
      secrets: Object.fromEntries(secrets),
      labels,
      target,
      options,
      freshKeys: [
        ...(build.pull ? ["build.pull"] : []),
        ...(build.no_cache ? ["build.no_cache"] : []),
        ...(service.pull_policy === "build" ? ["pull_policy"] : []),
      ],
    };
    return [[name, settings]];
  });
  return Object.fromEntries(builds);
}
