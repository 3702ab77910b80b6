/** Finds the secrets that a build is certain to put into an image. leaks.ts warns of the uncertain cases. */
import * as path from "node:path";

import { committedTextOf, isCommitted } from "../../../common/git";
import { readText } from "../../../common/text";
import type { Compose } from "../compose/compose";
import { ErrorCollector } from "../compose/errors";
import { Disk } from "../compose/load/disk";
import { isEnvFile } from "../compose/load/env-file";
import { lenientEntries } from "../compose/load/env-lines";
import { HIDDEN } from "../compose/load/variables";
import { isForBrowsers, isNamedSecret, isSecret, passwordIn } from "../compose/secrecy";
import type { Build } from "../compose/translate/builds";
import { isInside, unlessUnreadable } from "../compose/translate/folders";
import { getOwnProperty } from "../compose/tree";
import { isPlaceholder, samplesIn } from "../compose/weak-secrets";
import { wasKnownSecret, wasPublicName } from "../former-rules";
import type { Hazard } from "../hazard";
import { type Entry, ignoreFileOf } from "./context";
import { buildMayRead, imageOf, isNamedInDockerfile, type Stage } from "./dockerfile";
import { lineFor } from "./dockerignore";

export const IN_HISTORY = "anybody who pulls the image could read in the image's history";

/** Matches a password such as `postgres` or `myshop`, which other settings may contain by chance. */
const WORD = /^[a-z_-]{0,20}\d{0,6}$/i;

/** A file with secrets that ends up in an image. */
export interface CopiedSecret {
  /** The path relative to the build context. */
  readonly name: string;
  /** The names and values of an env file's secrets. Empty for the `file` of a secret. */
  readonly entries: readonly (readonly [string, string])[];
}

const textOf = (file: string): string => new Disk(new ErrorCollector(), false).text(file, () => undefined);

/** Returns the files of a build context that have uncommitted secrets, and that the image gets. */
export function copiedSecretsOf(build: Build, entries: readonly Entry[], stack: Compose): CopiedSecret[] {
  const stage = imageOf(build);
  const stackFiles = new Set([...stack.envFiles, ...stack.declaredSecrets]);

  return entries.flatMap(({ name, type }) => {
    const file = path.join(build.context, name);
    if (!type.isFile() || !(stackFiles.has(file) || isEnvFile(name)) || !reachesImage(file, stage)) return [];

    if (isEnvFile(name) || stack.envFiles.includes(file)) {
      const secrets = secretsIn(file);
      return secrets.length > 0 ? { name, entries: secrets } : [];
    }
    const isEmpty = !unlessUnreadable(() => readText(file))?.trim();
    return isEmpty || isCommitted(file) ? [] : { name, entries: [] };
  });
}

function reachesImage(file: string, { copies, inputs, runs }: Stage): boolean {
  // A file that an earlier stage deletes is in no layer of the image.
  const isInEarlierStage = inputs.some(({ from }) => isInside(file, from));
  const removes = (words: readonly string[]) =>
    words.includes("rm") && words.some(word => word.includes(path.basename(file)));
  if (isInEarlierStage && runs.some(({ words }) => removes(words))) return false;

  return copies.some(
    ({ from, isPrefix, hasExclusions }) =>
      !hasExclusions && (isPrefix ? file.startsWith(from) : isInside(file, from)),
  );
}

/** An image that has the code reveals nothing more by having a value that the repository has too. */
function sharedValuesOf(file: string): string[] {
  const texts = [committedTextOf(file) ?? "", ...samplesIn(path.dirname(file)).map(textOf)];
  return texts.flatMap(text => [...lenientEntries(text).values()]);
}

/** A placeholder reveals nothing, unless somebody has added a number to make it a password. */
function revealsSecret(name: string, value: string): boolean {
  const secret = passwordIn(value) ?? value;
  return isSecret(name, value) && !(isPlaceholder(secret) && !/\d/.test(secret));
}

function secretsIn(file: string): [string, string][] {
  const shared = sharedValuesOf(file);
  return [...lenientEntries(textOf(file))].filter(
    ([name, value]) => revealsSecret(name, value) && !shared.includes(value),
  );
}

/**
 * Returns a hazard for each secret of a copied file, so that a secret that is added later is refused too.
 * @param services - The services that are built from this context.
 */
export function copiedSecretHazards(
  { name, entries }: CopiedSecret,
  build: Build,
  services: readonly string[],
  { composeFiles: [composeFile] }: Compose,
): Hazard[] {
  const file = path.join(build.context, name);
  const ignoreFile = path.relative(".", ignoreFileOf(build));
  const line = lineFor(name);
  if (
    textOf(ignoreFileOf(build))
      .split("\n")
      .some(rule => rule.trim() === `!${line}`)
  )
    return [];

  const stage = imageOf(build);
  const variables = entries.map(([variable]) => variable);
  const secrets =
    variables.length > 2
      ? `${variables[0]} and ${variables.length - 1} more secrets`
      : variables.join(" and ");
  const reason = [
    `copies ${name} into the image, so anybody who pulls the image can read ${secrets || "that secret"}`,
    `Add the line \`${line}\` at the end of ${ignoreFile}${isNamedInDockerfile(file, stage) ? ", and remove the file from the Dockerfile" : ""}`,
    variables.length > 0 &&
      "If the application reads the file, list it in `env_file`, or mount it with `:ro`",
    buildMayRead(file, stage) && "If the build reads the file, pass it in `build.secrets`",
    `To keep the file in the image, add the line \`!${line}\` instead`,
  ];

  const place = path.relative(path.dirname(composeFile ?? "."), file);
  return (variables.length > 0 ? variables : [""]).map(variable => ({
    // A further service with the same image exposes nothing new, so the hazard belongs to the whole stack.
    rule: "secret-in-image",
    subject: `${place} ${variable}`,
    path: services.map(service => `services.${service}.build`).join(", "),
    reason: reason.filter(Boolean).join(". "),
    isNewlyKnown: entries.some(([other, value]) => other === variable && !wasKnownSecret(other, value)),
    wasIn: deployed => services.some(service => deployed.services.includes(service)),
  }));
}

/**
 * Returns a hazard for each build argument that gets a secret from an env file.
 * @param redacted - The same stack with the values of env files replaced by `HIDDEN`.
 */
export function secretArgumentHazards(
  { builds, envEntries, envFiles }: Compose,
  redacted: Compose,
): Hazard[] {
  if (Object.values(builds).every(({ args }) => Object.keys(args).length === 0)) return [];
  const shared = envFiles.flatMap(sharedValuesOf);
  const secrets = envEntries.filter(([name, value]) => revealsSecret(name, value) && !shared.includes(value));
  const plain = envEntries
    .filter(([name, value]) => !isNamedSecret(name, value) && passwordIn(value) === undefined)
    // A secret must not count as its own chance occurrence.
    .filter(([name, value]) => !(WORD.test(value) && isSecret(name, value)))
    .map(([, value]) => value);

  return Object.entries(builds).flatMap(([service, { args }]) =>
    Object.entries(args).flatMap(([key, text]) => {
      const written = getOwnProperty(redacted.builds[service]?.args, key) ?? "";
      const otherParts = [written, ...plain.filter(value => text.includes(value))];
      const isByChance = (value: string) => WORD.test(value) && otherParts.some(part => part.includes(value));
      const contained = secrets.filter(([, value]) => text.includes(value) && !isByChance(value));
      const variable = contained[0]?.[0];
      if (!written.includes(HIDDEN) || variable === undefined || isForBrowsers(key)) return [];

      const users = Object.keys(builds).filter(other => builds[other]?.args[key] === text);
      return {
        rule: "secret-in-argument",
        subject: key,
        path: `services.${service}.build.args.${key}`,
        reason: `contains the value of ${variable}, which ${IN_HISTORY}. Pass the value with \`build.secrets\`. If the value is not secret, write it into the compose file`,
        isNewlyKnown: !contained.some(([name, value]) => wasKnownSecret(name, value)) || wasPublicName(key),
        wasIn: deployed => users.some(user => deployed.services.includes(user)),
      };
    }),
  );
}
