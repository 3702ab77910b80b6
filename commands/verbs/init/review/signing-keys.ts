/** Replaces the keys that only the application checks, such as `SECRET_KEY`, if others may know them. */
import { isSecretName } from "../../../../components/applications/stack/compose/secrecy";
import { isSigningKey } from "../../../../components/applications/stack/compose/weak-secrets";
import { assign, overrideChange } from "../draft/assign";
import type { Draft } from "../draft/draft";
import { literal } from "../draft/override";
import { groupByNameAndValue, servicesOf, type Setting, settingsOf } from "../draft/settings";
import { namesOf, type Suggestion } from "../draft/suggestion";
import { isDataStore } from "../site/fronts";
import { randomKeyFor, weakSecretPredicate } from "./secrets";

export interface SigningKey {
  readonly name: string;
  readonly value: string;
  /** The variables that must change together. */
  readonly settings: readonly Setting[];
  /** The build arguments with the same value. They keep that value, because a build argument cannot be secret. */
  readonly buildArguments: readonly Setting[];
  /** Whether the key is a sample, or is in the repository. */
  readonly isKnown: boolean;
  /** Names the secrets of other services that have the same value, and that may have to match the key. */
  readonly sharedWith: string;
}

const isKey = ({ name, value }: Setting): boolean => isSigningKey(name, value);

/** Returns the signing keys of a stack. */
export function signingKeysOf(draft: Draft): SigningKey[] {
  const isWeak = weakSecretPredicate(draft);
  const all = settingsOf(draft);
  const variables = all.filter(({ place }) => place !== "argument");

  const keys: SigningKey[] = [];
  for (const group of groupByNameAndValue(variables.filter(isKey))) {
    const [{ name, value }] = group;
    if (keys.some(({ settings }) => settings.includes(group[0]))) continue;

    // Another service may check the same tokens, and have another name for the key. A database checks none.
    const elsewhere = variables
      .filter(other => value !== "" && other.value === value && isSecretName(other.name))
      .filter(({ service }) => !servicesOf(group).includes(service) && !isDataStore(service));
    // The user has chosen one key for the names that take their value from one variable, unless it is a password too.
    const hasSameVariable = ({ name: other, variable }: Setting) =>
      variable !== undefined && group.some(key => key.variable === variable) && !/PASS/i.test(other);
    const partners = elsewhere.filter(
      other => isKey(other) || other.name.includes("JWT") || hasSameVariable(other),
    );

    keys.push({
      name,
      value,
      settings: [...group, ...partners],
      buildArguments: all.filter(
        other => other.place === "argument" && other.value === value && (value !== "" || other.name === name),
      ),
      isKnown: isWeak(value) || group.some(({ place }) => place === "image"),
      sharedWith: elsewhere
        .filter(other => !partners.includes(other))
        .map(other => `${other.name} of ${other.service.name}`)
        .join(", "),
    });
  }
  return keys;
}

/** Returns the suggestion to give a signing key a random value. */
export function suggestNewKey(
  { name, value, settings, buildArguments }: SigningKey,
  draft: Draft,
): Suggestion {
  const { changes, values } = assign(settings, { value: randomKeyFor(name, value), isSecret: true }, draft);
  const keptArguments = buildArguments
    .filter(({ references }) => references.length > 0)
    .map(argument => overrideChange(argument, literal(value)));

  return {
    where: namesOf(servicesOf(settings)),
    what: `${name} is ${value ? "a sample or committed key" : "empty"}`,
    fix: `Generate a random key for ${namesOf(settings)}${buildArguments.length > 0 ? ". The build keeps the old value" : ""}`,
    changes: [...changes, ...keptArguments],
    values,
  };
}

/** Suggests a random value for each signing key that is empty, a sample or committed. */
export function* signingKeys(draft: Draft): Generator<Suggestion> {
  for (const key of signingKeysOf(draft))
    if ((key.isKnown || key.value === "") && !key.sharedWith) yield suggestNewKey(key, draft);
}
