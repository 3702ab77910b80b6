/** Recognizes secrets that others know, and replaces the keys that only the application checks. */
import { randomBytes } from "node:crypto";
import * as path from "node:path";

import { isCommitted } from "../../../../components/common/git";
import { lenientEntries } from "../../../../components/stack/compose/load/env-lines";
import {
  isKnownToOthers,
  NO_SECRET,
  samplesIn,
  SIGNING_KEY,
} from "../../../../components/stack/compose/weak-secrets";
import { assign } from "../draft/assign";
import type { Draft } from "../draft/draft";
import { envFilesOf } from "../draft/env-files";
import { groupByNameAndValue, servicesOf, type Setting, settingsOf } from "../draft/settings";
import { namesOf, type Suggestion } from "../draft/suggestion";
import { textOf } from "../local-files";

export const randomSecret = (bytes = 32): string => randomBytes(bytes).toString("hex");

/**
 * Returns a random key for a variable. Some applications accept only a key of exactly 32 characters, as
 * Laravel does.
 */
export const randomKeyFor = (name: string, old = ""): string =>
  randomSecret(name === "APP_KEY" || old.length === 32 ? 16 : 32);

const MIN_LENGTH = 12;

export const isShortOrPlaceholder = (value: string): boolean =>
  !NO_SECRET.test(value) && (value.length < MIN_LENGTH || isKnownToOthers(value));

function sampleFilesOf(draft: Draft): string[] {
  const folders = new Set([draft.folder, ...envFilesOf(draft).map(file => path.dirname(file))]);
  return [...folders].flatMap(samplesIn);
}

/**
 * Returns a predicate for weak secrets: values that look like placeholders, or that occur in a sample, a
 * compose file or a committed env file. A value that was typed or generated during `init` is never weak.
 */
export function weakSecretPredicate(draft: Draft): (value: string) => boolean {
  const files = [
    ...sampleFilesOf(draft),
    ...draft.application.files,
    ...envFilesOf(draft).filter(isCommitted),
  ];
  const text = files.map(textOf).join("\n");
  const typed = [...draft.variables.values()].map(({ value }) => value);

  return value => !typed.includes(value) && (isShortOrPlaceholder(value) || isKnownToOthers(value, text));
}

/**
 * Returns whether the key that a group of settings shares can be replaced safely: no service outside the
 * group has the same value, and no build argument has it.
 */
export function isReplaceableKey(
  group: readonly [Setting, ...Setting[]],
  stackSettings: readonly Setting[],
): boolean {
  const [{ value }] = group;
  const uses = value ? stackSettings.filter(other => other.value === value) : group;
  return uses.every(({ place, service }) => place !== "argument" && servicesOf(group).includes(service));
}

/** Suggests a random value for each signing key, such as `SECRET_KEY`, that is empty or a sample. */
export function* signingKeys(draft: Draft): Generator<Suggestion> {
  const samples = sampleFilesOf(draft).flatMap(file => [...lenientEntries(textOf(file)).values()]);
  const isSample = (value: string) =>
    isKnownToOthers(value) || (!NO_SECRET.test(value) && samples.includes(value));
  const settings = settingsOf(draft);

  for (const group of groupByNameAndValue(settings)) {
    const [{ name, value }] = group;
    if (!SIGNING_KEY.test(name) || (value && !isSample(value))) continue;

    if (isReplaceableKey(group, settings))
      yield {
        where: namesOf(servicesOf(group)),
        what: `${name} is ${value ? "a sample secret" : "empty"}`,
        fix: "Generate a random key",
        ...assign(group, { value: randomSecret(), isSecret: true }, draft),
      };
  }
}
