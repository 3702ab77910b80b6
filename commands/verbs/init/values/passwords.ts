/** Asks how the clients get a data store's password, if that cannot be seen. */
import { isOptional } from "../../../../components/stack/compose/load/variables";
import type { Draft } from "../draft/draft";
import type { Setting } from "../draft/settings";
import { apply } from "../draft/verify";
import { ADDRESS_VARIABLE } from "../guesses";
import { isNone, itemsOf, type Questions, refuse, warn } from "../questions";
import { type Password, replacementOf, weakPasswords } from "../review/passwords";
import { announce } from "../review/review";
import { isDataStore } from "../site/fronts";
import { settingsNamed } from "./settings";

export async function askPasswords(questions: Questions, start: Draft): Promise<Draft> {
  let draft = start;
  for (const { server } of weakPasswords(start)) {
    const password = weakPasswords(draft).find(
      other => other.server.name === server.name && other.server.value === server.value,
    );
    if (!password || password.isVisible) continue;

    const problem = server.value
      ? "is a sample or committed password, which its clients may have built in. It can stay while only the stack's services reach the database"
      : "is empty, so the database will not start. Give it and its clients a password";
    warn(`${server.service.name}: ${server.name} ${problem}.`);
    if (questions.mayChange) draft = announce(draft, await askClients(questions, password, draft));
  }
  return draft;
}

function askClients(questions: Questions, password: Password, draft: Draft): Promise<Draft> {
  const clientsOf = (typed: string): Setting[] => {
    const named = settingsNamed(typed, draft);
    const clients = named.filter(({ service }) => !isDataStore(service));
    if (clients.length === 0) refuse(`name the client too, as in SERVICE:${named[0].name}`);
    if (!isOptional(typed) && ADDRESS_VARIABLE.test(named[0].name))
      refuse("name a variable that takes only the password");
    return clients.map(client => ({ ...client, value: password.server.value }));
  };

  return questions.ask({
    text: "To generate one, name the variable from which the application reads only this password (Enter leaves it)",
    byDefault: "",
    parse(typed) {
      if (isNone(typed)) return draft;
      const finding = replacementOf(
        { ...password, uses: [...password.uses, ...itemsOf(typed).flatMap(clientsOf)] },
        draft,
      );
      return finding.changes ? apply(draft, finding) : refuse(finding.todo);
    },
  });
}
