/** Replaces a data store's sample password, on its side and on that of its clients. */
import {
  displayPathOf,
  isLocal,
} from "../../../../components/applications/stack/compose/translate/folder-kinds";
import { PROXY_SOFTWARE } from "../../../../components/applications/stack/compose/translate/routes";
import { treeOf } from "../../../../components/applications/stack/compose/tree";
import {
  isPlaceholder,
  SERVER_PASSWORD,
} from "../../../../components/applications/stack/compose/weak-secrets";
import {
  assign,
  editFilesReadByApp,
  isInStoredFileReadByApp,
  newSetting,
  newValue,
  overrideChange,
  reference,
  storedFilesReadByApp,
  variableFor,
} from "../draft/assign";
import type { Draft } from "../draft/draft";
import { servicesOf, type Setting, settingsOf } from "../draft/settings";
import { type Change, combine, type Edit, namesOf, type Suggestion } from "../draft/suggestion";
import { connectsTo, contentsOf, namesHost, type ServiceView } from "../draft/view";
import { DATA_STORE, DATABASE, LOCAL_ADDRESS, NO_PASSWORD } from "../guesses";
import { sourceFilesMatching } from "../local-files";
import { isDataStore } from "../site/fronts";
import { hasPassword, replacePassword, WORD_BREAK } from "./password-text";
import { randomSecret, weakSecretPredicate } from "./secrets";

/** MySQL's replication allows no more than 32 characters. */
export const PASSWORD_BYTES = 16;
const COMMAND_KEYS = [["command"], ["entrypoint"], ["healthcheck", "test"]];

export interface Password {
  /** The setting from which the data store takes it. */
  readonly server: Setting;
  /** All settings that have it as a password. */
  readonly uses: readonly Setting[];
  /** Whether its clients are seen to get it, and so do not rely on a default of their own. */
  readonly reachesAllClients: boolean;
}

/**
 * Suggests a random replacement for each weak password of a data store whose clients would get the
 * replacement too.
 */
export function* suggestNewPasswords(draft: Draft): Generator<Suggestion> {
  for (const password of weakPasswords(draft).filter(({ reachesAllClients }) => reachesAllClients)) {
    const suggestion = replacementOf(password, draft);
    // A sample password may stay, because only the stack's services reach the database.
    const canReplace = suggestion.changes !== undefined;
    const isEmpty = password.server.value === "";
    if (canReplace || isEmpty) yield suggestion;
  }
}

/**
 * Returns the data stores' passwords that are empty, samples or committed. A shared password is returned
 * once. In each result, `server` is the variable that defines the password, `uses` are the variables that
 * contain it, and `reachesAllClients` says whether all clients would get a replacement.
 */
export function weakPasswords(draft: Draft): Password[] {
  const settings = settingsOf(draft);
  const isWeak = weakSecretPredicate(draft);
  const serverSettings = draft.view.services
    .filter(isDataStore)
    .flatMap(service => serverPasswordsOf(service, settings));
  const passwords = serverSettings.map(server => {
    const uses = settings.filter(setting => usesPassword(setting, server, draft));
    return { server, uses, reachesAllClients: allClientsGetPassword(server, uses, draft) };
  });

  // Clients that have a login of their own do not need root's.
  const isSafeToReplace = (login: Setting) =>
    passwords.some(
      ({ server, reachesAllClients }) =>
        reachesAllClients &&
        (server === login || (server.service === login.service && login.name.includes("ROOT"))),
    );
  const withSamePassword = ({ value, name }: Setting) =>
    serverSettings.filter(other => other.value === value && (value || other.name === name));

  return passwords
    .filter(
      ({ server }) => (server.value === "" || isWeak(server.value)) && withSamePassword(server)[0] === server,
    )
    .map(password => ({
      ...password,
      reachesAllClients: withSamePassword(password.server).every(isSafeToReplace),
    }));
}

/**
 * Returns the settings that define a data store's passwords, such as `POSTGRES_PASSWORD` or Redis's
 * `--requirepass`.
 */
function serverPasswordsOf(service: ServiceView, stackSettings: readonly Setting[]): Setting[] {
  const settings = stackSettings.filter(
    setting => setting.service === service && setting.place === "environment",
  );

  // The variable prefixes that this image reads. For example, MariaDB also reads MYSQL_PASSWORD.
  const family = service.software
    .replace("mariadb", "mariadb mysql")
    .replace(/pg|timescale|postgis/, "postgres");
  const needsPassword =
    DATABASE.test(service.software) &&
    service.software !== "mongo" &&
    !settings.some(({ name, value }) => NO_PASSWORD.test(`${name}=${value}`));

  // A shared env file also gives a server the passwords of the others.
  const logins = settings.filter(({ name, value }) => {
    const prefix = SERVER_PASSWORD.exec(name)?.[1]?.toLowerCase();
    return prefix && family.includes(prefix) && (value || needsPassword);
  });

  // Without such a variable, take the password and its `${NAME}` from Redis's command line.
  const value = /--requirepass ["']?([^\s"'$]+)/.exec([service.declared.command].flat().join(" "))?.[1];
  if (!value || logins.length > 0) return logins;

  const variable = /--requirepass\W+\$\{?(\w+)/.exec(String(service.templates.command))?.[1];
  return [{ ...newSetting(service, variable ?? "REDIS_PASSWORD"), value, variable }];
}

/**
 * Returns whether a setting has the password that the data store's setting `server` defines, as its whole
 * value or in a URL.
 */
function usesPassword({ name, value, variable }: Setting, server: Setting, { view }: Draft): boolean {
  // An equal value counts if it has the same name or source, or a name such as DB_PASSWORD.
  if (value === server.value)
    return (
      name === server.name ||
      (variable !== undefined && variable === server.variable) ||
      (value !== "" && /pass|ps?w/i.test(name) && (/db|data|sql|pg/i.test(name) || DATA_STORE.test(name)))
    );

  // The same password may also be that of a server elsewhere.
  const host = /@([^/]*)[^@]*$/.exec(value)?.[1] ?? value;
  const candidates = server.value ? view.services : [server.service];
  return (
    hasPassword(value, server.value) &&
    (LOCAL_ADDRESS.test(host) || candidates.some(service => namesHost(host, service)))
  );
}

/**
 * Returns whether every client of a data store gets its password from a variable or a command, so that
 * replacing the password locks no client out.
 * @param server - The data store's setting that defines the password.
 */
function allClientsGetPassword(server: Setting, uses: readonly Setting[], draft: Draft): boolean {
  // An application may ignore a line of an env file that it shares with the database.
  const isReadByApplication = ({ service: { build }, name, template }: Setting) =>
    name !== server.name ||
    template !== undefined ||
    // No application has a placeholder in its code.
    isPlaceholder(server.value) ||
    (build && sourceFilesMatching(build.context, name).length > 0);
  const getsPassword = (service: ServiceView) =>
    uses.some(use => use.service === service && isReadByApplication(use)) ||
    replaceInCommands(service, server, "").length > 0;

  const applications = draft.view.services.filter(
    service => !isDataStore(service) && !PROXY_SOFTWARE.test(service.software),
  );

  // A proxy or a backup tool need not log in, but it does if it has the password under any name.
  const hasPasswordVariable = ({ name, environment }: ServiceView) =>
    name !== server.service.name &&
    Object.entries(environment).some(
      ([key, value]) => value && value === server.value && /pass|ps?w/i.test(key),
    );
  const clients = draft.view.services.filter(
    service =>
      connectsTo(service, server.service) &&
      (applications.includes(service) ||
        (hasPasswordVariable(service) && !servicesOf(uses).includes(service))),
  );
  return applications.some(getsPassword) && clients.every(getsPassword);
}

/**
 * Returns the suggestion to generate a password, and to pass it to all its uses from one variable. Only
 * warns if some use cannot be edited.
 */
export function replacementOf(
  { server, uses }: Pick<Password, "server" | "uses">,
  draft: Draft,
  value = randomSecret(PASSWORD_BYTES),
): Suggestion {
  const variable = variableFor(server, draft);
  const commandChanges = draft.view.services.flatMap(service => replaceInCommands(service, server, variable));
  const servicesWithCommand = draft.view.services.filter(
    service => replaceInCommands(service, server, variable).length > 0,
  );
  const edit = combine([
    { changes: [{ kind: "variable", name: variable, value, isSecret: true }, ...commandChanges], values: [] },
    ...uses.map(use => replaceInSetting(use, server.value, { variable, value }, draft)),
  ]);

  const title = {
    where: namesOf(servicesOf([server, ...uses])),
    what: `${server.name} is ${server.value ? "a sample or committed password" : "empty"}`,
  };
  const places = `${namesOf(uses)}${commandChanges.length > 0 ? `, and in the commands of ${namesOf(servicesWithCommand)}` : ""}`;
  const suggestion = { ...title, fix: `Generate a random password, and use it in ${places}`, ...edit };

  const blocker = replacementBlocker(server, uses, draft.with(suggestion));
  if (!blocker) return suggestion;
  return {
    ...title,
    fix: `This password was not replaced, because ${blocker} also contains it. Change the password by hand in that place, and in ${places}`,
  };
}

/**
 * Names a place where `init` cannot replace a data store's password: a build argument, an existing local
 * database, a command or a mounted file. Returns `undefined` if there is no such place.
 * @param server - The data store's variable that defines the password.
 * @param uses - The variables that contain the password.
 */
export function replacementBlocker(
  server: Setting,
  uses: readonly Setting[],
  { view, storedFiles }: Draft,
): string | undefined {
  if (uses.some(({ place }) => place === "argument")) return "a build argument";

  const mounted = (server.service.declared.volumes ?? []).filter(isLocal).map(displayPathOf);
  const dataFolder = Object.values(view.compose.folders).find(
    ({ path, hasFiles }) => hasFiles && mounted.includes(path),
  );
  if (dataFolder) return `the database in ${dataFolder.path}`;

  const serviceWithPassword = view.services.find(service => {
    const { command, entrypoint, healthcheck, pre_start = [] } = service.declared;
    const hookTexts = pre_start.flatMap(hook => [hook.command, JSON.stringify(hook.environment)]);
    const commands = [command, entrypoint, healthcheck?.test, ...hookTexts].flat().join(" ");
    const files = contentsOf(service, view).filter(text => ![...storedFiles.values()].includes(text));
    const isInFile = (text: string) =>
      hasPassword(text, server.value) || (server.value && text.split(/["'\r\n]/).includes(server.value));
    return hasPassword(commands, server.value) || files.some(isInFile);
  });
  return serviceWithPassword && `a command or a mounted file of ${serviceWithPassword.name}`;
}

/**
 * Returns the edit that replaces the old password in one setting. Where possible, the setting then refers
 * to the new password's variable.
 */
function replaceInSetting(
  use: Setting,
  oldPassword: string,
  password: { variable: string; value: string },
  draft: Draft,
): Edit {
  const { template, line, references, place } = use;
  const isWholeValue = use.value === oldPassword || use.value === "";
  const replace = (text: string, replacement: string) =>
    isWholeValue ? replacement : replacePassword(text, oldPassword, replacement);
  const hasOldPassword = (text = "") => isWholeValue || hasPassword(text, oldPassword);

  const value = replace(use.value, password.value);
  const fromVariable = reference(password.variable);
  const fileChanges = editFilesReadByApp(use, written => replace(written, password.value), draft);
  const edit = (...changes: Change[]) => ({
    changes: [...fileChanges, ...changes],
    values: [newValue(use, value)],
  });

  // The application reads the value from an env file itself, so only that file changes.
  if (isInStoredFileReadByApp(use, draft)) return { changes: fileChanges, values: [] };

  // The value already refers to the password's variable.
  if (use.variable === password.variable || references.includes(password.variable)) return edit();

  // The value is in an env file in the Pulumi configuration. Single quotes would prevent a reference.
  if (line && draft.isStored(line.file) && hasOldPassword(line.written) && !line.written.startsWith("'")) {
    if (storedFilesReadByApp(draft).includes(line.file)) return edit();
    return edit({
      kind: "edit-line",
      file: line.file,
      name: line.name,
      text: replace(line.written, fromVariable),
    });
  }

  // Otherwise override the value in the compose file, or store the whole value as a secret.
  if (isWholeValue || (place === "environment" && !line && hasOldPassword(template)))
    return edit(overrideChange(use, replace(template ?? "", fromVariable)));
  return assign([use], { value, isSecret: true }, draft);
}

/**
 * Returns the changes that replace a data store's password with `${variable}` in a service's command,
 * entrypoint and health check.
 */
function replaceInCommands(
  { name, keys, templates }: ServiceView,
  { service: server, value: oldPassword }: Setting,
  variable: string,
): Change[] {
  return COMMAND_KEYS.flatMap(commandKeys => {
    const written = commandKeys.reduce<unknown>((tree, key) => treeOf(tree)[key], templates);
    const text = [written].flat().join(WORD_BREAK);
    if (!hasPassword(text, oldPassword) || (name !== server.name && !namesHost(text, server))) return [];

    const replaced = replacePassword(text, oldPassword, reference(variable));
    return {
      kind: "set",
      keys: [...keys, ...commandKeys],
      value: Array.isArray(written) ? replaced.split(WORD_BREAK) : replaced,
    };
  });
}
