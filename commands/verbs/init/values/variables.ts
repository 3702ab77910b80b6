/** Prompts for the variables that the compose files need, and that have no value. */
import { quoted } from "../../../../components/applications/stack/compose/load/env-lines";
import { mayBeSecret } from "../../../../components/applications/stack/compose/secrecy";
import { isSigningKey } from "../../../../components/applications/stack/compose/weak-secrets";
import { mayBePublic, needsEncryption } from "../../../values/secrecy";
import { QUOTE_IN_FILE, storedFilesReadByApp, type Value } from "../draft/assign";
import type { Draft } from "../draft/draft";
import { allSettingsOf, servicesOf } from "../draft/settings";
import { type Change, namesOf } from "../draft/suggestion";
import { INTERNAL_SECRET } from "../guesses";
import { type Questions, refuse } from "../questions";
import { randomKeyFor } from "../review/secrets";
import { isDataStore } from "../site/fronts";

/**
 * Prompts for the first variable that the compose files need and that has no value, and repeats until none
 * is left.
 * @param unanswered - The variables that got no answer. The draft's validation then lists all of them at once.
 */
export async function promptForVariables(
  questions: Questions,
  draft: Draft,
  unanswered: readonly string[] = [],
): Promise<Draft> {
  const name = draft.view.compose.errors
    .flatMap(({ variable }) => variable ?? [])
    .find(variable => !unanswered.includes(variable));
  if (!name) return draft;

  // Try an empty value, to learn whether it is allowed and which services use the variable.
  const withEmptyValue = withVariable(name, { value: "", isSecret: false }, draft);
  const mayBeEmpty = withEmptyValue.view.compose.errors.every(
    ({ variable }) => variable && variable !== name,
  );
  const uses = allSettingsOf(withEmptyValue).filter(({ references }) => references.includes(name));

  // If only the database gets a password, its clients have theirs from elsewhere.
  const isForClients = uses.some(({ service }) => !isDataStore(service));
  const isSharedWithDataStore =
    isForClients &&
    draft.view.services.some(
      service =>
        isDataStore(service) &&
        (servicesOf(uses).some(user => user.name === service.name) ||
          String(service.templates.command).includes(name)),
    );
  if (INTERNAL_SECRET.test(name) && !isSharedWithDataStore && uses.length > 0)
    questions.explain(
      `${name} is passed only to ${namesOf(servicesOf(uses))}, so the value is probably shared with a system outside this stack. Enter the value that the other system expects.`,
    );

  // Propose a random value only for a secret that nothing outside the stack needs to know.
  const defaultsToRandom = isSigningKey(name) || (INTERNAL_SECRET.test(name) && isSharedWithDataStore);
  const otherDefault = mayBeEmpty && !mayBeSecret(name) ? "empty" : undefined;
  const value = await questions.promptIfPossible({
    text: `Production's value of ${name} (or the word random${mayBeEmpty ? " or empty" : ""})`,
    isSecret: mayBeSecret(name),
    byDefault: defaultsToRandom ? "random" : otherDefault,
    parse(typed) {
      if (typed.includes("'") && storedFilesReadByApp(draft).some(file => draft.envFiles.includes(file)))
        refuse(QUOTE_IN_FILE);
      if (typed === "empty") return mayBeEmpty ? "" : refuse(`${name} must not be empty`);
      return typed === "random" ? randomKeyFor(name) : typed;
    },
  });
  if (value === undefined) return promptForVariables(questions, draft, [...unanswered, name]);

  const isInBuild = uses.some(({ place }) => place === "argument") && mayBePublic(name);
  return promptForVariables(
    questions,
    withVariable(name, { value, isSecret: !isInBuild && needsEncryption(name, value, draft.names) }, draft),
    unanswered,
  );
}

/**
 * Returns the draft with a variable set. If `.env` was created from a sample, the variable is appended
 * there too, so that it reaches the services with that `env_file`.
 */
function withVariable(name: string, value: Value, draft: Draft): Draft {
  const samples = [...draft.original().storedFiles].filter(([file]) => draft.envFiles.includes(file));
  const valueText = value.value.includes("'") ? "" : quoted(value.value);
  const fileChanges = samples.map(([file, text]): Change => ({
    kind: "store-file",
    file,
    text: `${text.trimEnd()}\n${name}=${valueText}\n`,
  }));

  const changes: Change[] = [{ kind: "variable", name, ...value }, ...fileChanges];
  return draft.with({ where: name, what: "has no value", fix: "Set it", isInput: true, changes });
}
