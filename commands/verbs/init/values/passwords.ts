/** Asks how the clients get a database's password, if it is empty. */
import { isOptional } from "../../../../components/applications/stack/compose/load/variables";
import { ADDRESS_VARIABLE } from "../../../values/secrecy";
import type { Draft } from "../draft/draft";
import type { Setting } from "../draft/settings";
import type { Suggestion } from "../draft/suggestion";
import { apply } from "../draft/verify";
import { isNone, itemsOf, type Questions, refuse } from "../questions";
import { type Password, replacementOf, weakPasswords } from "../review/passwords";
import { printNewChanges, printWarnings } from "../review/review";
import { isDataStore } from "../site/fronts";
import { settingsNamed } from "./settings";

/**
 * Returns the empty database passwords for which `init` cannot tell how the clients would get a new
 * password.
 */
const unresolvedPasswords = (draft: Draft): Password[] =>
  weakPasswords(draft).filter(({ server, reachesAllClients }) => !server.value && !reachesAllClients);

/** Returns a warning for each empty database password that `init` cannot replace without the user's help. */
export const emptyPasswordWarnings = (draft: Draft): Suggestion[] =>
  unresolvedPasswords(draft).map(({ server }) => ({
    where: server.service.name,
    what: `${server.name} is empty, so the database will not start`,
    fix: "Give the database and its clients a password",
  }));

/** Warns of empty database passwords, and offers to generate each password. */
export async function promptForPasswords(questions: Questions, start: Draft): Promise<Draft> {
  printWarnings(emptyPasswordWarnings(start));
  let draft = start;
  for (const { server } of questions.mayChange ? unresolvedPasswords(start) : []) {
    const password = unresolvedPasswords(draft).find(other => other.server.name === server.name);
    if (password) draft = printNewChanges(draft, await promptForClients(questions, password, draft));
  }
  return draft;
}

/**
 * Prompts for the variables from which clients read a database's password, and gives the database and its
 * clients a random password.
 */
function promptForClients(questions: Questions, password: Password, draft: Draft): Promise<Draft> {
  const clientsOf = (typed: string): Setting[] => {
    const settings = settingsNamed(typed, draft);
    const clients = settings.filter(({ service }) => !isDataStore(service));
    if (clients.length === 0)
      refuse(`also name the service that connects to the database, as in SERVICE:${settings[0].name}`);
    if (!isOptional(typed) && ADDRESS_VARIABLE.test(settings[0].name))
      refuse("name a variable that takes only the password");
    return clients.map(client => ({ ...client, value: password.server.value }));
  };

  return questions.prompt({
    text: `To generate ${password.server.name}, name the variable from which the application reads this password (press Enter to leave the password empty)`,
    byDefault: "",
    parse(typed) {
      if (isNone(typed)) return draft;
      const suggestion = replacementOf(
        { ...password, uses: [...password.uses, ...itemsOf(typed).flatMap(clientsOf)] },
        draft,
      );
      return suggestion.changes ? apply(draft, suggestion) : refuse(suggestion.fix);
    },
  });
}
