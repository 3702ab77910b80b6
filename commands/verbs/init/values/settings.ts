/** Lets the user give production its own value of any variable. */
import { mayBeSecret } from "../../../../components/applications/stack/compose/secrecy";
import { PROXY_SOFTWARE } from "../../../../components/applications/stack/compose/translate/routes";
import { mayBePublic, needsEncryption } from "../../../values/secrecy";
import { assign, newSetting, QUOTE_IN_FILE } from "../draft/assign";
import type { Draft } from "../draft/draft";
import { groupByNameAndValue, servicesOf, type Setting, settingsOf } from "../draft/settings";
import { namesOf, type Suggestion } from "../draft/suggestion";
import { apply } from "../draft/verify";
import { isNone, itemsOf, type Questions, refuse, say } from "../questions";
import { printNewChanges } from "../review/review";
import { randomKeyFor } from "../review/secrets";
import { isDataStore } from "../site/fronts";

/** Prompts for the names of variables that differ in production, and then for each value. */
export async function promptForValues(questions: Questions, start: Draft): Promise<Draft> {
  const names = await questions.prompt({
    text: "Variables to set for production now, as NAME or SERVICE:NAME (Enter for none)",
    byDefault: "",
    parse: typed =>
      (isNone(typed) ? [] : itemsOf(typed)).filter(name => settingsNamed(name, start).length > 0),
  });
  if (names.length > 0)
    say("Type each value, or the word random for a random key. Press Enter to keep the current value.");

  let draft = start;
  for (const name of names) {
    const before = draft;
    const changed = await questions.prompt({
      text: `Production's value of ${name}`,
      isSecret: mayBeSecret(name),
      byDefault: "",
      parse: typed => (typed ? apply(before, suggestValue(name, typed, before)) : before),
    });
    draft = printNewChanges(before, changed);
  }
  return draft;
}

/** Returns the suggestion that sets `[SERVICE:]NAME` to the typed value. The word `random` generates a key. */
function suggestValue(typedName: string, typed: string, draft: Draft): Suggestion {
  const settings = settingsNamed(typedName, draft);
  const [{ name, value: old }] = settings;
  const value = typed === "random" ? randomKeyFor(name, old) : typed;
  const isInBuild = settings.some(({ place }) => place === "argument");
  if (isInBuild && !mayBePublic(name))
    refuse(
      "a build argument cannot be secret. Press Enter to skip this variable, and pass the value with `build.secrets`",
    );

  const edit = assign(
    settings,
    { value, isSecret: !isInBuild && needsEncryption(name, value, draft.names) },
    draft,
  );
  if (value.includes("'") && edit.changes.some(({ kind }) => kind === "edit-line")) refuse(QUOTE_IN_FILE);
  return {
    where: namesOf(servicesOf(settings)),
    what: `${name} differs in production`,
    fix: `Set ${name}`,
    ...edit,
  };
}

/**
 * Returns the environment variables that the user selects by typing a name: one Setting for each matching
 * service that has the variable. If there is no match, returns a new, empty variable for SERVICE, or without
 * SERVICE for each service that seems to run the application.
 * @param typed - `[SERVICE:]NAME`. `y` and `yes` are refused, because they are confirmations and not names.
 * @throws if the name is invalid, if no service fits, or if SERVICE is omitted and the services' values
 * differ.
 */
export function settingsNamed(typed: string, draft: Draft): [Setting, ...Setting[]] {
  const [, service, name] = /^(?:([\w-]+):)?([a-z_][\w.]*)$/i.exec(typed) ?? [];
  if (!name || /^y(es)?$/i.test(name))
    refuse("write only the names of variables, each as NAME or SERVICE:NAME");

  const { services } = draft.view;
  const existing = settingsOf(draft).filter(
    setting => setting.name === name && (!service || setting.service.name === service),
  );
  const groups = groupByNameAndValue(existing).map(group => `(${namesOf(servicesOf(group))})`);
  if (!service && groups.length > 1)
    refuse(`${name} has different values for ${groups.join(" and ")}. Write SERVICE:${name}`);

  // A new variable goes to the applications with a build or an env file, or else to all applications.
  const applications = services.filter(other => !isDataStore(other) && !PROXY_SOFTWARE.test(other.software));
  const configured = applications.filter(({ build, declared }) => build ?? declared.env_file);
  const likely = configured.length > 0 ? configured : applications;
  const receivers = service ? services.filter(other => other.name === service) : likely;

  const [first, ...others] =
    existing.length > 0 ? existing : receivers.map(receiver => newSetting(receiver, name));
  return first
    ? [first, ...others]
    : refuse(
        `cannot tell which service gets ${name}. Write SERVICE:${name}, with one of these services: ${namesOf(services)}`,
      );
}
