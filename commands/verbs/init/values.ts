/** Asks for the values that `init` cannot know. */
import { isHostName } from "../../../components/network/ingress";
import { isOptional } from "../../../components/stack/compose/load/variables";
import { assign, newSetting } from "./draft/assign";
import type { Draft } from "./draft/draft";
import { type Finding, namesOf } from "./draft/finding";
import { servicesOf, type Setting, settingsOf } from "./draft/settings";
import { apply } from "./draft/verify";
import { ADDRESS_VARIABLE, BUILD_VARIABLE, OWN_SECRET, PROXY, SIGNING_KEY } from "./guesses";
import { isNone, itemsOf, type Questions, refuse, say, warn } from "./questions";
import { type Password, replacementOf, weakPasswords } from "./review/passwords";
import { announce } from "./review/review";
import { randomSecret } from "./review/secrets";
import { isDataStore } from "./site/fronts";

/** Pulumi masks an encrypted value wherever it occurs in a message, so short words and addresses stay plain. */
function isSecret(name: string, value: string): boolean {
  if (value === "" || BUILD_VARIABLE.test(name)) return false;
  const isAddress = ADDRESS_VARIABLE.test(name) && isHostName(value.replaceAll(/^https?:\/\/|\/$/g, ""));
  return !isOptional(name) || !(isAddress || /^([a-z._-]{1,10}|[\d.]{1,7}|True|False)$/.test(value));
}

/** Asks for the variables that the compose files need, and that have no value. */
export async function askVariables(questions: Questions, draft: Draft): Promise<Draft> {
  const unsetIn = ({ view }: Draft) => view.compose.faults.flatMap(({ variable }) => variable ?? []);
  const [name] = unsetIn(draft);
  if (!name || !questions.isInteractive) return draft;

  const withValue = (value: string, isPlain = false) =>
    draft.with({
      where: name,
      what: "has no value",
      todo: "Set it",
      isInput: true,
      changes: [{ kind: "variable", name, value, isSecret: !isPlain && isSecret(name, value) }],
    });
  const emptied = withValue("");
  const mayBeEmpty = !unsetIn(emptied).includes(name);
  const isRandom = SIGNING_KEY.test(name) || OWN_SECRET.test(name);
  const hint = isRandom
    ? "Enter for a random one"
    : `or random${mayBeEmpty ? "; Enter for an empty one" : ""}`;

  const value = await questions.ask({
    text: `Production's value of ${name} (${hint})`,
    isSecret: !isOptional(name),
    byDefault: isRandom || mayBeEmpty ? "" : undefined,
    parse: typed => (typed === "random" || (isRandom && !typed) ? randomSecret() : typed),
  });
  const isInBuild = settingsOf(withValue(value)).some(
    ({ place, references }) => place === "argument" && references.includes(name),
  );
  return askVariables(questions, withValue(value, isInBuild && isOptional(name)));
}

/**
 * Returns the settings that an answer names. A new name goes to each service that runs the application.
 * @param typed - `[SERVICE:]NAME`
 */
export function settingsNamed(typed: string, draft: Draft): [Setting, ...Setting[]] {
  const [, service, name] = /^(?:([\w-]+):)?([a-z_][\w.]*)$/i.exec(typed) ?? [];
  if (!name || /^y(es)?$/i.test(name))
    refuse("write only the names of variables, each as NAME or SERVICE:NAME");

  const { services } = draft.view;
  const existing = settingsOf(draft).filter(
    setting => setting.name === name && (!service || setting.service.name === service),
  );
  const receivers = services.filter(other =>
    service ? other.name === service : !isDataStore(other) && !PROXY.test(other.software),
  );

  const [first, ...others] =
    existing.length > 0 ? existing : receivers.map(receiver => newSetting(receiver, name));
  return first ? [first, ...others] : refuse(`write SERVICE:${name}. The services are ${namesOf(services)}`);
}

/** Asks how the clients get a data store's password, if that cannot be seen. */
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

/** Lets the user give production its own value of any variable. */
export async function askValues(questions: Questions, start: Draft): Promise<Draft> {
  const names = await questions.ask({
    text: "Variables to set for production now, as NAME or SERVICE:NAME (Enter for none)",
    byDefault: "",
    parse: typed =>
      (isNone(typed) ? [] : itemsOf(typed)).filter(name => settingsNamed(name, start).length > 0),
  });
  if (names.length > 0)
    say("Type each value, or random for 64 random hexadecimal digits. Enter leaves it as it is.");

  let draft = start;
  for (const name of names) {
    const before = draft;
    const changed = await questions.ask({
      text: `Production's value of ${name}`,
      isSecret: !isOptional(name),
      byDefault: "",
      parse: typed => (typed ? apply(before, typedValue(name, typed, before)) : before),
    });
    draft = announce(before, changed);
  }
  return draft;
}

function typedValue(typedName: string, typed: string, draft: Draft): Finding {
  const settings = settingsNamed(typedName, draft);
  const [{ name }] = settings;
  const value = typed === "random" ? randomSecret() : typed;
  const isInBuild = settings.some(({ place }) => place === "argument");
  if (isInBuild && isSecret(name, value) && !isOptional(name))
    refuse("a build argument cannot be secret. Leave it, and pass the value with `build.secrets`");

  const edit = assign(settings, { value, isSecret: !isInBuild && isSecret(name, value) }, draft);
  if (value.includes("'") && edit.changes.some(({ kind }) => kind === "edit-line"))
    refuse("libraries disagree on a quote in an env file. Write this value into your own file instead");
  return {
    where: namesOf(servicesOf(settings)),
    what: `${name} differs in production`,
    todo: `Set ${name}`,
    ...edit,
  };
}
