/** Finds the env files of a developer's machine, and gives production its own copy of their values. */
import * as path from "node:path";

import { destinationsOf } from "../../../../components/stack/build/dockerfile";
import { hasErrorMarker } from "../../../../components/stack/compose/error-markers";
import { within } from "../../../../components/stack/compose/load/disk";
import { isEnvFile, SAMPLE_NAME } from "../../../../components/stack/compose/load/env-file";
import { isFile } from "../../../../components/stack/compose/load/files";
import { isLocal } from "../../../../components/stack/compose/translate/folder-kinds";
import { sourceMountsOf } from "../../../../components/stack/compose/translate/source-mounts";
import type { Draft, ServiceView, View } from "../draft";
import { BUILD_VARIABLE, DEVELOPMENT, PRODUCTION, PROXY } from "../guesses";
import { isCommitted, pathsIn, samplesIn, shown, valuesIn } from "../local-files";
import { isInBuild, isPublic, passVariable } from "../variables";
import type { Finding } from "./finding";

const EMPTY_FILE = "empty-env-file";

/** An env file that the application opens itself, at `target`. */
interface OpenedFile {
  readonly file: string;
  readonly target: string;
  readonly via: "image" | "build" | "source" | "mount";
}

export const envFilesOf = ({ declared }: ServiceView): string[] =>
  (declared.env_file ?? []).map(entry => path.resolve(entry.path ?? "")).filter(isFile);

export function openedFilesOf(
  { declared, build, stage, software }: ServiceView,
  { folder }: Draft,
): OpenedFile[] {
  const inImage = (build ? pathsIn(build.context) : []).filter(isEnvFile).flatMap((file): OpenedFile[] => {
    if (!build || !stage) return [];
    const [target] = destinationsOf(file, build, stage.copies);
    if (target) return [{ file, target, via: "image" }];
    // A bundler such as that of Next.js copies the file from an earlier stage into its output.
    const [input] = /^(node|bun)$/.test(software) ? destinationsOf(file, build, stage.inputs) : [];
    return input ? [{ file, target: input, via: "build" }] : [];
  });
  const inSource = [...sourceMountsOf(declared, build, folder)]
    .filter(([mount]) => isLocal(mount))
    .map(([{ target = "" }, source]) => ({
      file: path.join(source, ".env"),
      target: path.join(target, ".env"),
      via: "source" as const,
    }));
  const mounted = (declared.volumes ?? [])
    .filter(isLocal)
    .map(({ source = "", target = "" }) => ({ file: within(folder, source), target, via: "mount" as const }));
  return [...mounted, ...inImage, ...inSource].filter(({ file }) => isEnvFile(file) && isFile(file));
}

/** Returns the env files that each release reads from this machine. */
export function deployedEnvFiles(draft: Draft): string[] {
  const { services } = draft.read();
  const opened = services
    .flatMap(service => openedFilesOf(service, draft))
    .map(({ file }) => file)
    .filter(file => !draft.excluded.has(file));
  return [...new Set([...draft.variableFiles, ...services.flatMap(envFilesOf), ...opened])];
}

function isLocalOnly(file: string, { folder, flags }: Draft): boolean {
  const name = path.relative(folder, file);
  if (PRODUCTION.test(name) || flags.envFile?.some(given => path.resolve(given) === file)) return false;
  return path.basename(name) === ".env" || DEVELOPMENT.test(name) || SAMPLE_NAME.test(name);
}

/** Returns whether a Dockerfile names the file, a bundler reads it, or it has the application's committed defaults. */
const buildMayNeed = (file: string, { services }: View): boolean =>
  services.some(
    ({ stage }) => stage && [...stage.copies, ...stage.inputs].some(({ from }) => from === file),
  ) ||
  [...valuesIn(file).keys()].some(name => BUILD_VARIABLE.test(name)) ||
  isCommitted(file);

export function* localEnvFiles(view: View, draft: Draft): Generator<Finding> {
  const uses = view.services.map(service => ({
    service,
    listed: envFilesOf(service).some(file => isLocalOnly(file, draft)) ? envFilesOf(service) : [],
    opened: openedFilesOf(service, draft).find(({ file }) => path.basename(file) === ".env"),
  }));
  const interpolated = draft.variableFiles.filter(
    file => isLocalOnly(file, draft) && [...valuesIn(file).keys()].some(name => view.used.has(name)),
  );
  const files = [
    ...new Set([
      ...interpolated,
      ...uses.flatMap(({ listed, opened }) => [listed, opened?.file ?? []].flat()),
    ]),
  ];
  yield* missingEnvFiles(view, draft);
  // The changes would hide the errors of these files.
  if (files.length === 0 || view.compose.faults.some(({ path: at }) => /\.env_file|: line \d+$/.test(at)))
    return;
  const baked = uses.filter(
    ({ opened }) => (opened?.via === "image" || opened?.via === "build") && !buildMayNeed(opened.file, view),
  );
  const excluded = [...new Set(baked.flatMap(({ opened }) => opened?.file ?? []))];
  const dependent = baked.filter(
    ({ service, listed }) =>
      listed.length === 0 && !openedFilesOf(service, draft).some(({ via }) => via === "source"),
  );
  yield {
    where: files.map(shown).join(", "),
    what: "production would get this machine's values at each release",
    todo: [
      "Copy them into the stack's `variables`, with secrets encrypted, and pass them in `environment`",
      excluded.length > 0 && `Add ${excluded.map(shown).join(", ")} to .dockerignore`,
      dependent.length > 0 &&
        `For local runs, you then need an \`env_file\` in ${dependent.map(({ service }) => service.name).join(", ")}`,
    ]
      .filter(Boolean)
      .join(". "),
    apply() {
      if (interpolated.length > 0) copyInterpolated(interpolated, view, draft);
      for (const { service, listed, opened } of uses) {
        if (listed.length > 0) copyListed(service, view, draft);
        if (opened) copyOpened(opened, service, view, draft);
        if (opened && (opened.via === "source" || excluded.includes(opened.file)))
          mountEmptyFile(opened.target, service, draft);
      }
      for (const file of files) draft.copied.add(file);
      for (const file of excluded) draft.excluded.add(file);
      if (draft.variableFiles.some(file => files.includes(file)) && !needsDotEnv(view, draft))
        draft.envFiles ??= [];
    },
  };
}

/** A secret variable is refused in a build argument, so such a value stays in its file. */
function copyInterpolated(
  files: readonly string[],
  { used, lookUp, compose }: View,
  { variables }: Draft,
): void {
  for (const name of files.flatMap(file => [...valuesIn(file).keys()]).filter(other => used.has(other))) {
    const value = lookUp(name) ?? "";
    if (!hasErrorMarker(value) && (!isInBuild(value, compose) || isPublic(name, value)))
      variables.set(name, value);
  }
}

const needsDotEnv = ({ used }: View, { variableFiles, variables }: Draft): boolean =>
  variableFiles.some(file => [...valuesIn(file).keys()].some(name => used.has(name) && !variables.has(name)));

function copyListed(service: ServiceView, view: View, draft: Draft): void {
  const entries = Object.entries(service.environment).filter(
    ([name]) => !Object.hasOwn(service.declared.environment ?? {}, name),
  );
  if (entries.some(([, value]) => hasErrorMarker(value))) return;
  draft.override.remove(
    [...service.keys, "env_file"],
    `Production does not read ${envFilesOf(service).map(shown).join(", ")}. Add a new setting to \`environment\` here.`,
  );
  for (const [name, value] of entries) passVariable(service, name, value, view, draft);
}

/** Libraries that load a `.env` leave the variables alone that are already set. */
function copyOpened({ file }: OpenedFile, service: ServiceView, view: View, draft: Draft): void {
  const set = { ...service.stage?.environment, ...service.environment };
  const literal = valuesIn(file, undefined, "raw");
  for (const [name, value] of valuesIn(file))
    if (!Object.hasOwn(set, name))
      // The application reads a "$" without a known variable as it is written.
      passVariable(
        service,
        name,
        hasErrorMarker(value) ? (literal.get(name) ?? "").replace(/^"(.*)"$/, "$1") : value,
        view,
        draft,
      );
}

function mountEmptyFile(target: string, { keys }: ServiceView, { override }: Draft): void {
  const comment =
    "An empty .env, so that the application neither misses the file nor falls back to a sample.";
  override.set(["configs", EMPTY_FILE, "content"], "# The values are in the environment.", comment);
  override.set([...keys, "configs"], [{ source: EMPTY_FILE, target }], comment);
}

/** Finds a built service that lacks most settings of the env file beside its code. */
function* missingEnvFiles({ services, used }: View, draft: Draft): Generator<Finding> {
  for (const service of services) {
    const { name, build, declared, stage, environment } = service;
    if (
      !build ||
      declared.env_file ||
      !(stage?.command ?? stage?.entrypoint ?? declared.command) ||
      PROXY.test(service.software) ||
      openedFilesOf(service, draft).length > 0
    )
      continue;
    const [file] = [path.join(build.context, ".env"), ...samplesIn(build.context)].filter(isFile);
    if (!file) continue;
    const names = [...valuesIn(file).keys()];
    if (
      names.filter(key => key in environment || used.has(key)).length <= names.length / 2 &&
      names.length > 0
    )
      yield {
        where: name,
        what: `does not get the settings of ${shown(file)}`,
        todo: "If it needs them, put production's values into a file, and name that in its `env_file`",
      };
  }
}
