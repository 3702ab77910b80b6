/** Gives production its own copy of each env file that the repository lacks. */
import * as path from "node:path";

import {
  buildMayRead,
  destinationsOf,
  isNamedInDockerfile,
} from "../../../../components/applications/stack/build/dockerfile";
import { within } from "../../../../components/applications/stack/compose/load/disk";
import { isEnvFile, SAMPLE_NAME } from "../../../../components/applications/stack/compose/load/env-file";
import { lenientEntries, linesIn } from "../../../../components/applications/stack/compose/load/env-lines";
import { isFile } from "../../../../components/applications/stack/compose/load/files";
import { isBundled, isSecret } from "../../../../components/applications/stack/compose/secrecy";
import { isLocal } from "../../../../components/applications/stack/compose/translate/folder-kinds";
import { PROXY_SOFTWARE } from "../../../../components/applications/stack/compose/translate/routes";
import { sourceMountsOf } from "../../../../components/applications/stack/compose/translate/source-mounts";
import { isSigningKey, samplesIn } from "../../../../components/applications/stack/compose/weak-secrets";
import { isCommitted } from "../../../../components/common/git";
import { assign, newSetting } from "../draft/assign";
import type { Draft } from "../draft/draft";
import { containerEnvFilesOf, declaredEnvFilesOf, envFilesOf } from "../draft/env-files";
import { isUnset, settingsOf } from "../draft/settings";
import { type Change, combine, type Edit, namesOf, type Suggestion } from "../draft/suggestion";
import type { ServiceView } from "../draft/view";
import { DEVELOPMENT, PRODUCTION } from "../guesses";
import { displayPath, exactTextOf, textOf } from "../local-files";
import { isDataStore } from "../site/fronts";
import { describeWithheldFiles, provideEnvFile } from "./env-mounts";
import { randomKeyFor } from "./secrets";

/** Pulumi passes the whole configuration in one environment variable, which Linux limits to 128 KiB. */
const MAX_STORED_KIB = 64;
const MAX_NAMES = 10;

const namesIn = (file: string): string[] => [...linesIn(textOf(file)).keys()];

/** Suggests creating each missing env file from its sample, such as `.env.example`. */
export function* missingEnvFiles(draft: Draft): Generator<Suggestion> {
  for (const file of neededEnvFiles(draft).filter(wanted => !draft.has(wanted))) {
    const sample = sampleFor(file, draft);
    if (sample)
      yield {
        where: displayPath(file),
        what: "does not exist",
        fix: `Take production's values from ${displayPath(sample)}, and store them encrypted${overriddenDefaultsNote(sample, file, draft)}`,
        isInput: true,
        changes: [{ kind: "store-file", file, text: textOf(sample) }],
      };
  }
}

/**
 * Returns a sentence that names the `${NAME:-default}` defaults which a sample of `.env` overrides, or "".
 * A compose file's defaults may be meant for production, and the sample for development.
 */
function overriddenDefaultsNote(sample: string, file: string, { application, folder }: Draft): string {
  const values = lenientEntries(file === path.join(folder, ".env") ? textOf(sample) : "");
  const defaults = application.files.flatMap(name => [...textOf(name).matchAll(/\$\{(\w+):?-([^}]+)\}/g)]);
  const names = defaults.flatMap(([, name = "", value]) =>
    values.get(name) && values.get(name) !== value ? name : [],
  );

  return names.length > 0
    ? `. Check the values that replace the compose file's defaults: ${[...new Set(names)].join(", ")}`
    : "";
}

/**
 * Returns the env files that the stack needs, whether or not they exist: required `env_file` entries, mounted
 * env files, the `.env` of mounted source code, and the compose file's `.env` if a variable has no value.
 */
function neededEnvFiles(draft: Draft): string[] {
  const { services, compose } = draft.view;
  const files = services.flatMap(service => {
    const { declared, build } = service;
    const listed = (declared.env_file ?? []).filter(({ required = true }) => required);
    const mounted = (declared.volumes ?? [])
      .filter(isLocal)
      .map(({ source = "" }) => within(draft.folder, source));
    const isSourceMounted =
      build && [...sourceMountsOf(declared, build, draft.folder).values()].includes(build.context);

    return [
      ...listed.map(entry => path.resolve(entry.path ?? "")),
      ...mounted.filter(isEnvFile),
      ...(isSourceMounted && unreadFileOf(service, draft) ? [path.join(build.context, ".env")] : []),
    ];
  });

  const lacksVariables = compose.errors.some(
    ({ kind }) => kind === "unset-variable" || kind === "no-service",
  );
  if ((lacksVariables || settingsOf(draft).some(setting => isUnset(setting, draft))) && !draft.flags.envFile)
    files.push(path.join(draft.folder, ".env"));
  return [...new Set(files)];
}

/** Returns the sample of an env file, unless several fit equally well. */
function sampleFor(file: string, draft: Draft): string | undefined {
  const baseNameOf = (name: string) =>
    path
      .basename(name)
      .split(/[._-]/)
      .filter(part => part && !SAMPLE_NAME.test(part))
      .sort()
      .join();

  const samples = samplesIn(path.dirname(file));
  const isDotEnv = path.basename(file) === ".env";
  const unset = draft.view.compose.errors.flatMap(({ variable }) => variable ?? []);

  const isNamedByBuild = (sample: string) =>
    draft.view.services.some(({ stage }) => stage && isNamedInDockerfile(sample, stage));

  // In order: a sample for production, a sample with the same name, a sample that a Dockerfile names, a
  // generic sample, and a sample in the current folder that defines a missing variable.
  const matchesByPriority = [
    samples.filter(sample => isDotEnv && PRODUCTION.test(path.basename(sample))),
    samples.filter(sample => baseNameOf(sample) === baseNameOf(file)),
    samples.filter(sample => isDotEnv && isNamedByBuild(sample)),
    samples.filter(sample =>
      isDotEnv ? !DEVELOPMENT.test(path.basename(sample)) : baseNameOf(sample) === "env",
    ),
    samplesIn(".").filter(sample => isDotEnv && namesIn(sample).some(name => unset.includes(name))),
  ];
  return matchesByPriority.find(matches => matches.length === 1)?.[0];
}

/**
 * Suggests storing an encrypted copy of each env file that is not committed. Only warns if a file is too
 * large, or is not UTF-8.
 */
export function* uncommittedEnvFiles(draft: Draft): Generator<Suggestion> {
  let totalBytes = 0;
  for (const file of envFilesOf(draft).filter(used => !isCommitted(used))) {
    const title = {
      where: displayPath(file),
      what: "is not committed, so each release would read the file from whichever machine deploys",
    };
    const mounting = mountStoredFile(file, draft);
    const isText = exactTextOf(file) !== undefined || (mounting.changes.length === 0 && textOf(file) !== "");
    const text = draft.textOf(file) || "\n";
    totalBytes += Buffer.byteLength(text);

    // A file that is already in the Pulumi configuration may still need a mount.
    if (draft.isStored(file)) {
      if (mounting.changes.length > 0)
        yield { ...title, what: "may be read by the application", ...mounting };
    } else if (!isText || totalBytes > MAX_STORED_KIB * 1024)
      yield {
        ...title,
        fix: `Give each machine the same file: \`init\` stores only UTF-8, and at most ${MAX_STORED_KIB} KiB`,
      };
    else
      yield {
        ...title,
        fix: ["Store an encrypted copy for production", mounting.fix].filter(Boolean).join(". "),
        changes: [{ kind: "store-file", file, text }, ...mounting.changes],
        values: mounting.values,
      };
  }
}

/**
 * Returns the changes that mount the Pulumi configuration's copy of an env file wherever a container had the
 * local file. Also excludes the file from images that do not need it. `fix` describes the changes to the
 * user.
 */
function mountStoredFile(file: string, draft: Draft): Edit & { fix: string } {
  const { services } = draft.view;
  const uses = services
    .flatMap(service => containerEnvFilesOf(service, draft).map(opened => ({ service, ...opened })))
    .filter(use => use.file === file && use.via !== "secret");
  if (uses.length === 0) return { fix: "", changes: [], values: [] };

  const provided = combine(uses.map(({ service, target }) => provideEnvFile(service, file, target, draft)));
  const changes = [
    ...uses.flatMap(({ service: { keys }, mount }): Change[] =>
      mount ? [{ kind: "remove-mount", keys, mount }] : [],
    ),
    ...provided.changes,
  ];

  const mounts = changes.filter(change => change.kind === "mount-file");
  const targets = [...new Set(mounts.map(({ target }) => target))].join(", ");
  const receivers = uses
    .map(({ service }) => service)
    .filter(({ keys }) => mounts.some(mount => mount.keys === keys));
  const fix = describeWithheldFiles(changes);
  if (mounts.length > 0)
    fix.unshift(
      `Mount the file read-only at ${targets} in ${namesOf(receivers)}. The application then cannot save settings in that file`,
    );

  // A mount may cover the image's copy.
  const inImages = uses.filter(
    ({ via, service: { build, stage } }) =>
      via === "image" || (build && stage && destinationsOf(file, build, stage.copies).length > 0),
  );
  const losers = inImages
    .filter(({ via, service }) => via === "image" && !getsFileOutsideImage(service, file, draft))
    .map(({ service }) => service);
  const isSafeToExclude =
    losers.length === 0 && !services.some(({ stage }) => stage && buildMayRead(file, stage));
  const isPublished = changes.some(({ kind }) => kind === "withhold-file");
  const mustExclude =
    (isPublished || hasSecrets(file, draft)) &&
    !services.some(service => needsForBuild(service, file, draft));

  if (inImages.length > 0 && (isSafeToExclude || mustExclude)) {
    changes.push({ kind: "exclude", file });
    fix.push(
      `Add the file to .dockerignore${losers.length > 0 ? `. For \`docker compose up\`, you must then list the file in the \`env_file\` of ${namesOf(losers)}` : ""}`,
    );
  }
  return { fix: fix.join(". "), changes, values: provided.values };
}

/** Returns whether `docker compose up` gives a service the values of an env file that its image lacks. */
function getsFileOutsideImage(service: ServiceView, file: string, draft: Draft): boolean {
  const { declared, build } =
    draft.original().view.services.find(({ name }) => name === service.name) ?? service;
  return (
    declaredEnvFilesOf(service, draft).includes(file) ||
    sourceMountsOf(declared, build, draft.folder).size > 0
  );
}

const hasSecrets = (file: string, draft: Draft): boolean =>
  [...lenientEntries(draft.textOf(file))].some(([name, value]) => isSecret(name, value));

/** Returns whether a service's Dockerfile names an env file, or its build may compile values of that file into the code. */
function needsForBuild({ build, stage }: ServiceView, file: string, draft: Draft): boolean {
  if (!build || !stage) return false;
  const compiled = [...lenientEntries(draft.textOf(file))].filter(
    ([name, value]) => value !== "" && isBundled(name) && !(name in build.args),
  );
  // A command such as `if [ ! -f .env ]; then ...` works without the file.
  const testsFor = (words: readonly string[]) =>
    words.some(
      (word, i) =>
        /^-[ef]$/.test(word) &&
        words[i + 1] === path.basename(file) &&
        /^(\[+|!|test)$/.test(words[i - 1] ?? ""),
    );
  const runs = stage.runs.filter(({ words }) => !testsFor(words));

  return (
    isNamedInDockerfile(file, { ...stage, runs }) ||
    (isFile(file) && compiled.length > 0 && buildMayRead(file, stage))
  );
}

/**
 * Returns the env file or sample beside a built service's code, if the service gets at most half of that
 * file's variables. Returns `undefined` for proxies, data stores, and services that already get an env file.
 */
function unreadFileOf(service: ServiceView, draft: Draft): string | undefined {
  const { build, declared, stage, environment, software } = service;
  const getsEnvFile =
    declaredEnvFilesOf(service, draft).length > 0 ||
    containerEnvFilesOf(service, draft).some(({ target }) => target.endsWith("/.env"));
  if (!build || getsEnvFile || PROXY_SOFTWARE.test(software) || isDataStore(service)) return undefined;

  const expectedFile = path.resolve(declared.env_file?.[0]?.path ?? path.join(build.context, ".env"));
  const file = isFile(expectedFile) ? expectedFile : sampleFor(expectedFile, draft);
  const names = file ? namesIn(file) : [];
  const suppliedNames = names.filter(
    name => name in { ...stage?.environment, ...environment } || draft.view.used.has(name),
  );
  return names.length > 0 && suppliedNames.length <= names.length / 2 ? file : undefined;
}

/** Returns whether the compose file gives an env file to another service, and selects some of its values for this service. */
function getsSelectedValues(service: ServiceView, file: string, draft: Draft): boolean {
  const names = namesIn(file);
  const isDeclaredEnvFile = draft.view.services
    .flatMap(other => declaredEnvFilesOf(other, draft))
    .some(listed => (isFile(listed) ? listed : sampleFor(listed, draft)) === file);
  const references = settingsOf(draft)
    .filter(setting => setting.service === service && setting.place === "environment")
    .flatMap(setting => setting.references);

  return isDeclaredEnvFile && references.some(name => names.includes(name));
}

/** Suggests a random value for each signing key that a service lacks, although the sample beside its code lists that key. */
export function* missingSigningKeys(draft: Draft): Generator<Suggestion> {
  const given = settingsOf(draft).map(({ name }) => name);
  const unread = draft.view.services.flatMap(service => {
    const file = unreadFileOf(service, draft);
    const names = file ? namesIn(file).filter(name => isSigningKey(name) && !given.includes(name)) : [];
    return names.map(name => newSetting(service, name));
  });

  for (const [name, settings] of Map.groupBy(unread, setting => setting.name))
    yield {
      where: namesOf(settings.map(({ service }) => service)),
      what: `${name} is missing`,
      fix: `Generate a random key for ${name}`,
      ...assign(settings, { value: randomKeyFor(name), isSecret: true }, draft),
    };
}

/** Warns of each service that lacks most variables of the env file or sample beside its code. */
export function* unreadEnvFileWarnings(draft: Draft): Generator<Suggestion> {
  for (const service of draft.view.services) {
    const file = unreadFileOf(service, draft);
    if (!file || getsSelectedValues(service, file, draft)) continue;

    // A part of a long list would look complete.
    const missingNames = namesIn(file).filter(
      name => !(name in { ...service.stage?.environment, ...service.environment }),
    );
    yield {
      where: service.name,
      what: `does not get the settings of ${displayPath(file)}`,
      fix: `Set production's values of the variables that the service needs${missingNames.length <= MAX_NAMES ? `: ${missingNames.join(", ")}` : ""}`,
    };
  }
}
