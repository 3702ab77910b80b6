/** Asks for the values that `init` cannot know. */
import { isHostName } from "../../../components/network/ingress";
import { quoted } from "../../../components/stack/compose/load/env-lines";
import { isOptional } from "../../../components/stack/compose/load/variables";
import { assign, newSetting, openedCopies, type Value } from "./draft/assign";
import type { Draft } from "./draft/draft";
import { type Change, type Finding, namesOf } from "./draft/finding";
import { allSettingsOf, servicesOf, type Setting, settingsOf } from "./draft/settings";
import { apply } from "./draft/verify";
import { ADDRESS_VARIABLE, BUILD_VARIABLE, OWN_SECRET, PROXY, SIGNING_KEY } from "./guesses";
import { isNone, itemsOf, type Questions, refuse, say, warn } from "./questions";
import { type Password, replacementOf, weakPasswords } from "./review/passwords";
import { announce } from "./review/review";
import { randomSecret } from "./review/secrets";
import { isDataStore } from "./site/fronts";

const QUOTE_IN_FILE =
  "libraries disagree on a quote in an env file. Write this value into your own file instead";

/** Pulumi masks an encrypted value wherever it occurs in a message, so what is plainly no secret stays plain. */
function isSecret(name: string, value: string, { application, view }: Draft): boolean {
  const isAddress = ADDRESS_VARIABLE.test(name) && isHostName(value.replaceAll(/^https?:\/\/|\/$/g, ""));
  const names = [application.name, ...view.services.flatMap(service => [service.name, service.software])];
  const isCommon =
    /^(true|false|yes|no|on|off|prod|production|[\d.]{1,5})$/i.test(value) || names.includes(value);
  return value !== "" && !(isOptional(name) && (isAddress || isCommon));
}

/** A build argument cannot be encrypted. */
const mayBePublic = (name: string): boolean => isOptional(name) || BUILD_VARIABLE.test(name);

/** Asks for the variables that the compose files need, and that have no value. */
export async function askVariables(questions: Questions, draft: Draft): Promise<Draft> {
  const [name] = draft.view.compose.faults.flatMap(({ variable }) => variable ?? []);
  if (!name || !questions.isInteractive) return draft;

  const emptied = withVariable(name, { value: "", isSecret: false }, draft);
  const mayBeEmpty = emptied.view.compose.faults.every(({ variable }) => variable && variable !== name);
  const uses = allSettingsOf(emptied).filter(({ references }) => references.includes(name));
  // If only the database gets a password, its clients have theirs from elsewhere.
  const isForClients = uses.some(({ service }) => !isDataStore(service));
  const isBetween =
    isForClients &&
    draft.view.services.some(
      service =>
        isDataStore(service) &&
        (servicesOf(uses).some(user => user.name === service.name) ||
          String(service.templates.command).includes(name)),
    );
  if (OWN_SECRET.test(name) && !isBetween && uses.length > 0)
    say(`Only ${namesOf(servicesOf(uses))} gets ${name}. It must equal what the other side uses.`);

  const isRandom = SIGNING_KEY.test(name) || (OWN_SECRET.test(name) && isBetween);
  const otherDefault = mayBeEmpty && isOptional(name) ? "empty" : undefined;
  const value = await questions.ask({
    text: `Production's value of ${name} (or the word random${mayBeEmpty ? " or empty" : ""})`,
    isSecret: !isOptional(name),
    byDefault: isRandom ? "random" : otherDefault,
    parse(typed) {
      if (typed.includes("'") && openedCopies(draft).some(file => draft.envFiles.includes(file)))
        refuse(QUOTE_IN_FILE);
      if (typed === "empty") return mayBeEmpty ? "" : refuse(`${name} must not be empty`);
      return typed === "random" ? randomFor(name) : typed;
    },
  });

  const isInBuild = uses.some(({ place }) => place === "argument") && mayBePublic(name);
  return askVariables(
    questions,
    withVariable(name, { value, isSecret: !isInBuild && isSecret(name, value, draft) }, draft),
  );
}

/** A user would add the line to the copy of the sample, from where it also reaches the services with that `env_file`. */
function withVariable(name: string, value: Value, draft: Draft): Draft {
  const samples = [...draft.original().storedFiles].filter(([file]) => draft.envFiles.includes(file));
  const written = value.value.includes("'") ? "" : quoted(value.value);
  const lines = samples.map(([file, text]): Change => ({
    kind: "store-file",
    file,
    text: `${text.trimEnd()}\n${name}=${written}\n`,
  }));
  const changes: Change[] = [{ kind: "variable", name, ...value }, ...lines];
  return draft.with({ where: name, what: "has no value", todo: "Set it", isInput: true, changes });
}

/** Laravel accepts only a key of exactly 32 bytes. */
const randomFor = (name: string): string => randomSecret(name === "APP_KEY" ? 16 : 32);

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
  const applications = services.filter(other => !isDataStore(other) && !PROXY.test(other.software));
  const configured = applications.filter(({ build, declared }) => build ?? declared.env_file);
  const likely = configured.length > 0 ? configured : applications;
  const receivers = service ? services.filter(other => other.name === service) : likely;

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
    say("Type each value, or the word random for a random key. Enter leaves it as it is.");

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
  const value = typed === "random" ? randomFor(name) : typed;
  const isInBuild = settings.some(({ place }) => place === "argument");
  if (isInBuild && !mayBePublic(name))
    refuse("a build argument cannot be secret. Leave it, and pass the value with `build.secrets`");

  const edit = assign(settings, { value, isSecret: !isInBuild && isSecret(name, value, draft) }, draft);
  if (value.includes("'") && edit.changes.some(({ kind }) => kind === "edit-line")) refuse(QUOTE_IN_FILE);
  return {
    where: namesOf(servicesOf(settings)),
    what: `${name} differs in production`,
    todo: `Set ${name}`,
    ...edit,
  };
}
