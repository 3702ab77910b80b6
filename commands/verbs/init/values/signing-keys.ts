/** Offers production a new signing key in place of a key that the repository or the developer's machine has. */
import * as path from "node:path";

import type { Draft } from "../draft/draft";
import { envFilesOf } from "../draft/env-files";
import type { Suggestion } from "../draft/suggestion";
import { apply, tryToApply } from "../draft/verify";
import { PRODUCTION } from "../guesses";
import { displayPath, readWithoutComments } from "../local-files";
import { isYes, type Questions, say, warn } from "../questions";
import { printNewChanges } from "../review/review";
import { type SigningKey, signingKeysOf, suggestNewKey } from "../review/signing-keys";

/**
 * Prompts for each signing key that the review has not replaced, and that the repository or a file for development
 * contains.
 * @param open - The suggestions that the review has left to the user.
 */
export async function promptForSigningKeys(
  questions: Questions,
  start: Draft,
  open: readonly Suggestion[],
): Promise<Draft> {
  const developmentFiles = [path.join(start.folder, ".env"), ...envFilesOf(start), ...start.application.files]
    .map(displayPath)
    .filter(file => !PRODUCTION.test(file));

  let draft = start;
  for (const { name, value } of signingKeysOf(start).filter(key => key.value)) {
    // The key may have changed together with an earlier key.
    const key = signingKeysOf(draft).find(other => other.name === name && other.value === value);
    if (!key) continue;

    const { what } = suggestNewKey(key, draft);
    const isDeclined = !questions.mayChange || open.some(other => other.changes && other.what === what);
    const file = developmentFiles.find(local => readWithoutComments(local).includes(value));
    if (key.isKnown && !isDeclined) draft = await promptForKnownKey(questions, key, draft);
    else if (!key.isKnown && file) draft = await offerNewKey(questions, key, file, draft);
  }
  return draft;
}

/**
 * Prompts whether to replace a sample or committed key that `init` cannot replace safely. The question has no
 * default, because anybody who knows the key can forge a login.
 */
async function promptForKnownKey(questions: Questions, key: SigningKey, draft: Draft): Promise<Draft> {
  const suggestion = suggestNewKey(key, draft);
  const obstacle = key.sharedWith ? `${key.sharedWith} has the same value` : "other values depend on it";
  const problem = `${suggestion.where}: ${suggestion.what}, but ${obstacle}`;
  questions.explain(`${problem}.`);

  const changed = await questions.prompt({
    text: `Generate a new ${key.name} for ${suggestion.where} only? Answer yes or no`,
    unanswered: `${problem}. Put a random key into an env file that is not committed, use it wherever the key is needed, and run \`init\` again`,
    parse: typed => (isYes(typed) ? apply(draft, suggestion) : draft),
  });
  return printNewChanges(draft, changed);
}

/** Offers to replace a private signing key that the local `file` contains. Warns instead if `init` cannot replace the key safely. */
async function offerNewKey(
  questions: Questions,
  key: SigningKey,
  file: string,
  draft: Draft,
): Promise<Draft> {
  const { name } = key;
  const suggestion = { ...suggestNewKey(key, draft), what: `${name} differs in production` };
  const notice = `${suggestion.where}: production gets the same ${name} as this machine has in ${file}. Keep that key if you will import data that is encrypted with it`;
  const outcome = tryToApply(draft, suggestion);

  if (questions.mayChange && !key.sharedWith && key.buildArguments.length === 0 && "draft" in outcome) {
    say(`${notice}.`);
    const isWanted = await questions.confirm(`Generate a new ${name} for production`, false);
    return isWanted ? printNewChanges(draft, outcome.draft) : draft;
  }

  warn(
    `${notice}. Otherwise replace the key with \`digitalocean-swarm env set ${name}\`, and wherever else it is used`,
  );
  return draft;
}
