/** Asks how the clients get a database's password, if it is empty. */
import { mayBeSecret } from "../../../../components/applications/stack/compose/secrecy";
import { ADDRESS_VARIABLE } from "../../../values/secrecy";
import type { Draft } from "../draft/draft";
import type { Setting } from "../draft/settings";
import { apply } from "../draft/verify";
import { isNone, itemsOf, type Questions, refuse } from "../questions";
import { type Password, replacementOf, weakPasswords } from "../review/passwords";
import { printNewChanges } from "../review/review";
import { isDataStore } from "../site/fronts";
import { settingsNamed } from "./settings";

/**
 * Returns the empty database passwords for which `init` cannot tell how the clients would get a new
 * password.
 */
const unresolvedPasswords = (draft: Draft): Password[] =>
  weakPasswords(draft).filter(({ server, reachesAllClients }) => preventsStart(server) && !reachesAllClients);

/**
 * Offers to generate each empty database password.
 * @throws CommandFailed if a password stays empty, because its database would not start.
 */
export async function promptForPasswords(questions: Questions, start: Draft): Promise<Draft> {
  let draft = start;
  for (const { server } of questions.mayChange ? unresolvedPasswords(start) : []) {
    const password = unresolvedPasswords(draft).find(other => other.server.name === server.name);
    if (password) draft = printNewChanges(draft, await promptForClients(questions, password, draft));
  }

  const [empty] = weakPasswords(draft).filter(({ server }) => preventsStart(server));
  return empty ? refuse(describeEmpty(empty.server)) : draft;
}

/** The official images refuse to create a database whose administrator has no password. */
function preventsStart({ service: { environment }, name, value }: Setting): boolean {
  const hasOtherSource = Object.entries(environment).some(
    ([other, text]) =>
      text !== "" && (other === `${name}_FILE` || /ROOT_PASSWORD(_FILE|_HASH)?$/.test(other)),
  );
  return value === "" && /^POSTGRES_PASSWORD$|_ROOT_PASSWORD$/.test(name) && !hasOtherSource;
}

const describeEmpty = ({ service, name }: Setting): string =>
  `${service.name}: ${name} is empty, so the database would not start. Give the database and its clients a password, and run \`init\` again`;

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
    if (mayBeSecret(typed) && ADDRESS_VARIABLE.test(settings[0].name))
      refuse("name a variable that takes only the password");
    return clients.map(client => ({ ...client, value: password.server.value }));
  };

  questions.explain(
    `${password.server.service.name}: ${password.server.name} is empty, so the database would not start.`,
  );
  return questions.prompt({
    text: `To generate ${password.server.name}, name the variable from which the application reads this password (press Enter to stop)`,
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
