/**
 * Refuses a deployment that lacks an optional env file which the last deployment had. Such a file is usually not
 * committed, so in CI or on a colleague's machine, its values would silently give way to the compose file's defaults.
 */
import * as path from "node:path";

import type { ValidationError } from "../../common/errors";
import type { Deployment, EnvSource, Snapshot, StackHistory } from "../../last-state/stacks";
import type { Compose, Merged, Sources } from "./compose/compose";
import { uninterpolated } from "./compose/load/uninterpolated";
import { referencedNames } from "./compose/load/variables";
import { deployedName } from "./compose/translate/service-names";
import { getOwnProperty, treeOf } from "./compose/tree";
import { baselineOf, changedKeys, snapshotOf } from "./preview/snapshot";

const MAX_NAMES = 5;

/** The program runs in the same folder of the checkout on every machine. */
const relative = (file: string): string => path.relative(".", file);

/** Returns the entries of the services' `env_file` that have `required: false`. */
function optionalFiles({ file }: Merged): { service: string; file: string; format?: string }[] {
  return Object.entries(file.services ?? {}).flatMap(([service, { env_file = [] }]) =>
    env_file.flatMap(({ path: envFile, required = true, format }) =>
      envFile === undefined || required ? [] : { service, file: relative(envFile), format },
    ),
  );
}

const wasRead = (file: string, { disk }: Merged): boolean => disk.formats.has(path.resolve(file));

/** Returns what a deployment records: the env files that could vanish unnoticed, and the names that they provide. */
export function envSourcesOf(merged: Merged): EnvSource[] {
  const namesIn = (file: string, format?: string) =>
    merged.disk
      .settingsOf({ path: file, format, report: () => undefined })
      .flatMap(({ name, value }) => (value === undefined ? [] : name));

  const ofVariables = merged.variableFiles.map(file => ({
    file: relative(file),
    names: namesIn(file).filter(name => merged.used.has(name)),
  }));
  const ofServices = optionalFiles(merged)
    .filter(({ file }) => wasRead(file, merged))
    .map(({ service, file, format }) => ({ file, service, names: namesIn(file, format) }));
  return [...ofVariables, ...ofServices].filter(({ names }) => names.length > 0);
}

interface LostEnvFile extends ValidationError {
  /** Replaces `reason` in a recovery, which is never refused. */
  readonly warning: string;
}

/** Returns a validation error for each env file whose absence changes the stack. */
export function lostEnvFiles(
  sources: Sources,
  compose: Compose,
  merged: Merged,
  history: StackHistory,
): LostEnvFile[] {
  const before = baselineOf(history)?.before;
  const present = snapshotOf({ compose: compose.file, contents: compose.contents });
  if (!before || changedKeys(before.services, present.services).length === 0) return [];

  const errors = new Map<string, LostEnvFile>();
  for (const source of before.env_sources ?? guessSources(sources, compose, merged, history.deployment)) {
    if (wasRead(source.file, merged) || errors.has(source.file)) continue;

    const { file, service } = source;
    const names =
      service === undefined
        ? lostVariables(source, merged)
        : lostEnvironment(source, merged, before, present);
    const at = service === undefined ? "envFiles" : `services.${service}.env_file`;
    if (names.length > 0)
      errors.set(file, { path: at, ...messagesFor(source, names, merged, !before.env_sources) });
  }
  return [...errors.values()];
}

/** Returns the names that a file has provided for `${NAME}`, and that are now unset. */
function lostVariables(
  { file, names }: EnvSource,
  { missingFiles, lacksDotEnv, used, lookUp }: Merged,
): string[] {
  // With the argument `envFiles`, the user has chosen the files.
  if (!lacksDotEnv && !missingFiles.map(relative).includes(file)) return [];
  return names.filter(name => used.has(name) && lookUp(name) === undefined);
}

/** Returns the variables that a service has had from a file that it still names, and whose values would change. */
function lostEnvironment(
  { file, service = "", names }: EnvSource,
  merged: Merged,
  before: Snapshot,
  present: Snapshot,
): string[] {
  // A renamed service loses the same values.
  const readers = optionalFiles(merged).filter(entry => entry.file === file);
  const valueIn = ({ services }: Snapshot, reader: string, name: string) =>
    getOwnProperty(getOwnProperty(services, reader)?.variables, name);
  const heir = readers.find(reader => reader.service === service) ?? readers.at(0);
  return heir
    ? names.filter(name => valueIn(before, service, name) !== valueIn(present, heir.service, name))
    : [];
}

/**
 * LEGACY: versions up to 0.12.0 record no env files, but list the values that they have masked. So a missing file is
 * assumed to have provided each masked value that a service would lose, and that nothing replaces.
 */
function guessSources(
  sources: Sources,
  { file: now }: Compose,
  merged: Merged,
  deployment?: Deployment,
): EnvSource[] {
  const environmentIn = (file: unknown, service: string) =>
    treeOf(treeOf(getOwnProperty(treeOf(treeOf(file).services), service)).environment);
  const isMasked = (old: string, present: unknown) => {
    const text = typeof present === "string" ? present : "";
    const isReplaced = sources.secrets?.some(secret => text.includes(secret) && !old.includes(secret));
    return !isReplaced && deployment?.hidden?.some(secret => old.includes(secret) && !text.includes(secret));
  };
  const maskedIn = (service: string) =>
    Object.entries(environmentIn(deployment?.compose, service))
      .filter(([name, value]) => value !== getOwnProperty(environmentIn(now, service), name))
      .flatMap(([name, value]) =>
        isMasked(String(value), getOwnProperty(environmentIn(now, service), name)) ? name : [],
      );

  // An entry without a value takes the variable of its own name.
  const { services, jobs } = uninterpolated(sources);
  const written = { services: { ...treeOf(services), ...treeOf(jobs) } };
  const declaredNames = Object.keys(written.services).flatMap(service =>
    maskedIn(deployedName(service)).flatMap(name => {
      const value = getOwnProperty(environmentIn(written, service), name);
      if (typeof value === "string") return referencedNames(value);
      return value === undefined ? [] : name;
    }),
  );
  const ofVariables = merged.missingFiles
    .slice(0, merged.lacksDotEnv ? 1 : 0)
    .map(file => ({ file: relative(file), names: [...new Set(declaredNames)] }));
  const ofServices = optionalFiles(merged).map(({ service, file }) => ({
    file,
    service,
    names: maskedIn(service).filter(name => !Object.hasOwn(environmentIn(now, service), name)),
  }));
  return [...ofVariables, ...ofServices];
}

function messagesFor(
  { file, service }: EnvSource,
  names: readonly string[],
  merged: Merged,
  isGuess: boolean,
): Omit<LostEnvFile, "path"> {
  const more = names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} more` : "";
  const [expected = file] = merged.missingFiles.map(relative);
  const isSameFile = service !== undefined || merged.missingFiles.map(relative).includes(file);
  const problem = isSameFile ? "that file is missing here" : `${expected}, which is read instead, is missing`;

  const setting = service === undefined ? "`variables`" : "`environment`";
  const read = `the last deployment ${isGuess ? "probably " : ""}read`;
  const warning = `${read} ${names.join(", ")} from ${file}, but ${problem}. The recovery goes on without those values. Restore the file, or put the values into the stack's ${setting}, and deploy again`;

  const consent =
    service !== undefined
      ? "remove this entry"
      : merged.lacksDotEnv && (!isSameFile || file === expected)
        ? "set `envFiles: []`"
        : "create an empty file";
  const reason = `${read} ${names.slice(0, MAX_NAMES).join(", ")}${more} from ${file}, but ${problem}, so those values would be lost. Restore the file, or put the values into the stack's ${setting}; your shell's variables are not used. To deploy without the values, ${consent}`;
  return { reason, warning };
}
