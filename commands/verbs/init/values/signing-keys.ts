/** Offers production a new signing key in place of the key of the developer's machine. */
import * as path from "node:path";

import { NO_SECRET, SIGNING_KEY } from "../../../../components/stack/compose/weak-secrets";
import { assign } from "../draft/assign";
import type { Draft } from "../draft/draft";
import { envFilesOf } from "../draft/env-files";
import { groupByNameAndValue, servicesOf, type Setting, settingsOf } from "../draft/settings";
import { namesOf } from "../draft/suggestion";
import { tryToApply } from "../draft/verify";
import { PRODUCTION } from "../guesses";
import { displayPath, readWithoutComments } from "../local-files";
import { type Questions, say, warn } from "../questions";
import { printNewChanges } from "../review/review";
import { isReplaceableKey, randomKeyFor, weakSecretPredicate } from "../review/secrets";

/** Offers a new value for each signing key that production would share with a file for development. */
export async function promptForSigningKeys(questions: Questions, start: Draft): Promise<Draft> {
  const keys = settingsOf(start).filter(
    ({ name, value }) => (SIGNING_KEY.test(name) || name === "APP_KEY") && !NO_SECRET.test(value),
  );
  const developmentFiles = [path.join(start.folder, ".env"), ...envFilesOf(start), ...start.application.files]
    .map(displayPath)
    .filter(file => !PRODUCTION.test(file));

  let draft = start;
  for (const [key] of groupByNameAndValue(keys)) {
    const file = developmentFiles.find(local => readWithoutComments(local).includes(key.value));
    if (file) draft = await offerNewKey(questions, key, file, draft);
  }
  return draft;
}

/**
 * Offers to replace a signing key that the local `file` contains. Warns instead if `init` cannot prompt, or
 * cannot replace the key safely.
 */
async function offerNewKey(
  questions: Questions,
  { name, value }: Setting,
  file: string,
  draft: Draft,
): Promise<Draft> {
  const settings = settingsOf(draft);
  // The key may have changed together with an earlier key.
  const [group] = groupByNameAndValue(
    settings.filter(setting => setting.name === name && setting.value === value),
  );
  if (!group) return draft;

  const where = namesOf(servicesOf(group));
  const notice = `${where}: production gets the same ${name} as this machine has in ${file}. Keep that key if you will import data that is encrypted with it`;
  const outcome = tryToApply(draft, {
    where,
    what: `${name} differs in production`,
    fix: `Generate a random ${name}`,
    ...assign(group, { value: randomKeyFor(name, value), isSecret: true }, draft),
  });

  if (questions.mayChange && isReplaceableKey(group, settings) && "draft" in outcome) {
    say(`${notice}.`);
    const isWanted = await questions.confirm(`Generate a new ${name} for production`, false);
    return isWanted ? printNewChanges(draft, outcome.draft) : draft;
  }

  // A sample or committed key gets another warning.
  if (!weakSecretPredicate(draft)(value))
    warn(
      `${notice}. Otherwise replace the key with \`digitalocean-swarm env set ${name}\`, and wherever else it is used`,
    );
  return draft;
}
