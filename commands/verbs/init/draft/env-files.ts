/** Lists the env files that Compose reads for a service, and those that its application can open itself. */
import * as path from "node:path";

import { destinationsOf } from "../../../../components/applications/stack/build/dockerfile";
import { within } from "../../../../components/applications/stack/compose/load/disk";
import { isEnvFile } from "../../../../components/applications/stack/compose/load/env-file";
import {
  isLocal,
  type Mount,
} from "../../../../components/applications/stack/compose/translate/folder-kinds";
import { sourceMountsOf } from "../../../../components/applications/stack/compose/translate/source-mounts";
import { getOwnProperty } from "../../../../components/applications/stack/compose/tree";
import { LOADED_FILES } from "../guesses";
import { pathsIn } from "../local-files";
import type { Draft } from "./draft";
import type { ServiceView } from "./view";

/** An env file that a container has at `target`. */
export interface OpenedFile {
  readonly file: string;
  readonly target: string;
  readonly via: "secret" | "mount" | "image" | "source";
  readonly mount?: Mount;
}

/** Returns the existing files of a service's `env_file`. */
export const declaredEnvFilesOf = ({ declared }: ServiceView, draft: Draft): string[] =>
  (declared.env_file ?? []).map(entry => path.resolve(entry.path ?? "")).filter(file => draft.has(file));

/**
 * Returns the env files in a service's container, which the application can open itself. The first file at
 * each path wins.
 */
export function containerEnvFilesOf(service: ServiceView, draft: Draft): OpenedFile[] {
  const candidates = [
    ...mountedFiles(service, draft),
    ...imageFiles(service, draft),
    ...sourceFiles(service, draft),
  ];

  return candidates
    .filter(({ file }) => isEnvFile(file) && draft.has(file))
    .filter(({ target }, i, envFiles) => envFiles.findIndex(other => other.target === target) === i);
}

/** Returns all env files that the stack uses. */
export function envFilesOf(draft: Draft): string[] {
  const ofServices = draft.view.services.flatMap(service => [
    ...declaredEnvFilesOf(service, draft),
    ...containerEnvFilesOf(service, draft).map(({ file }) => file),
  ]);
  return [...new Set([...draft.envFiles, ...ofServices])];
}

/** Yields the local files that a service gets as secrets or as bind mounts. */
function* mountedFiles({ declared }: ServiceView, { view, folder }: Draft): Generator<OpenedFile> {
  for (const { source = "", target = source } of declared.secrets ?? []) {
    const file = getOwnProperty(view.file.secrets, source)?.file;
    if (file) yield { file: path.resolve(file), target: path.resolve("/run/secrets", target), via: "secret" };
  }

  for (const mount of (declared.volumes ?? []).filter(isLocal))
    yield { file: within(folder, mount.source ?? ""), target: mount.target ?? "", via: "mount", mount };
}

/** Yields the env files that the Dockerfile copies into a service's image. */
function* imageFiles({ build, stage, software }: ServiceView, draft: Draft): Generator<OpenedFile> {
  if (!build || !stage) return;
  const excluded = draft.changes("exclude").map(({ file }) => file);
  // A bundler such as that of Next.js copies the file from an earlier stage into its output.
  const copies = /^(node|bun)$/.test(software) ? [...stage.copies, ...stage.inputs] : stage.copies;

  // The copy of a sample stands for a file that this machine lacks.
  const stored = draft
    .changes("store-file")
    .map(({ file }) => file)
    .filter(file => path.relative(build.context, file).split(path.sep).length <= 2);

  for (const file of new Set([...pathsIn(build.context, 2), ...stored].filter(isEnvFile))) {
    const [target] = destinationsOf(file, build, copies);
    if (target && !excluded.includes(file)) yield { file, target, via: "image" };
  }
}

/** Yields the paths at which a service's mounted source code may have an env file. */
function* sourceFiles({ declared, build }: ServiceView, { folder }: Draft): Generator<OpenedFile> {
  // A `.env.local` that the image leaves out would outrank `.env.production`.
  const names = LOADED_FILES.filter(name => name !== ".env.local");
  for (const [mount, source] of sourceMountsOf(declared, build, folder))
    for (const name of isLocal(mount) ? names : [])
      yield { file: path.join(source, name), target: path.join(mount.target ?? "", name), via: "source" };
}
