/** Offers the site's domain for the values in which an application expects its own address. */
import { isSecretName } from "../../../../components/applications/stack/compose/secrecy";
import { isPlaceholder } from "../../../../components/applications/stack/compose/weak-secrets";
import { ADDRESS_VARIABLE } from "../../../values/secrecy";
import { replacePart } from "../draft/assign";
import type { Draft } from "../draft/draft";
import { groupByNameAndValue, servicesOf, type Setting, settingsOf } from "../draft/settings";
import { combine, namesOf, type Suggestion } from "../draft/suggestion";
import { apply, tryToApply } from "../draft/verify";
import { hostNamesOf } from "../draft/view";
import { DATA_STORE, HOST_LIST, LISTENING_ADDRESS, LOCAL_ADDRESS, LOOPBACK, OWN_ADDRESS } from "../guesses";
import { isNone, itemsOf, type Questions, refuse, say } from "../questions";
import { printNewChanges } from "../review/review";
import { settingsNamed } from "../values/settings";
import { isDataStore } from "./fronts";
import { hostOf, type Route } from "./routes";

const ORIGIN = /\b(http|ws)s?:\/\/([\w.-]+)(?::(\d+))?(?![\w.:@-])/g;

type Group = readonly [Setting, ...Setting[]];

interface Candidate {
  readonly group: Group;
  /** The part of the value that is replaced. The rest may be secret. */
  readonly from: string;
  readonly to: string;
  /** Whether Enter replaces it: a developer opens the site at this URL, or it is a placeholder, and no other value changes with it. */
  readonly isDefault?: boolean;
}

/**
 * Lists the variables that may contain the application's address, and puts the site's domain into the
 * variables that the user chooses.
 * @param routes - The site's routes, beginning with the main route.
 */
export async function promptForAddresses(
  questions: Questions,
  routes: readonly Route[],
  start: Draft,
): Promise<Draft> {
  const [mainRoute] = routes;
  if (!mainRoute || !questions.mayChange) return start;

  const host = hostOf(mainRoute.url);

  const settings = settingsOf(start).filter(({ service }) => !isDataStore(service));
  const allCandidates = groupByNameAndValue(settings).flatMap(
    group => proposeReplacement(group, routes, start) ?? [],
  );

  // A variable that refers to another candidate changes with that candidate, so it is not listed.
  const isDerived = ({ group: [{ name, references }] }: Candidate) =>
    allCandidates.some(({ group: [other] }) => other.name !== name && references.includes(other.name));
  const candidates = allCandidates
    .filter(candidate => !isDerived(candidate))
    .flatMap(candidate => tryReplacement(candidate, start) ?? []);
  if (candidates.length === 0) return start;

  say(
    "Many applications need their own address, for links, logins and webhooks. Each of these variables may contain that address, or the address of a different site:",
  );

  for (const [i, { group, from, to }] of candidates.entries())
    say(
      `${String(i + 1).padStart(3)}. ${namesOf(servicesOf(group))}: ${group[0].name}, from ${from} to ${to}`,
    );

  // Applies one item of the answer: a number in the list, or the name of any variable.
  const choose = (draft: Draft, item: string): Draft => {
    const listed = candidates[Number(item) - 1] ?? candidates.find(({ group }) => group[0].name === item);
    if (listed) return replaceAddress(listed, draft);
    if (/^\d/.test(item)) refuse(`${item} is not a number in the list`);
    const group = settingsNamed(item, draft);
    return apply(draft, suggestionOf({ group, from: group[0].value, to: addressFor(group[0], host) }, draft));
  };

  const proposed = candidates.flatMap(({ isDefault }, i) => (isDefault ? i + 1 : [])).join(", ");
  const changed = await questions.prompt({
    text: "Which variables get the site's address? Answer numbers, names from the application's manual, or none",
    byDefault: proposed || "none",
    parse: typed =>
      isNone(typed)
        ? start
        : itemsOf(/^y(es)?$/i.test(typed) && proposed ? proposed : typed).reduce(choose, start),
  });
  return printNewChanges(start, changed);
}

/**
 * Tries out an address replacement. Returns `undefined` if the replacement is impossible, or produces a URL
 * with two schemes. Otherwise returns the candidate, which stays a default only if no other value changes.
 */
function tryReplacement(candidate: Candidate, draft: Draft): Candidate | undefined {
  const suggestion = suggestionOf(candidate, draft);
  const hasSecret = suggestion.changes?.some(change => change.kind === "variable" && change.isSecret);
  const isInBuild = candidate.group.some(({ place }) => place === "argument");
  const outcome = tryToApply(draft, suggestion);
  if ((hasSecret && isInBuild) || !("draft" in outcome)) return undefined;

  const values = outcome.draft.applied.at(-1)?.values ?? [];
  if (values.some(({ value }) => /:\/\/\w+:\/\//.test(value))) return undefined;
  return { ...candidate, isDefault: candidate.isDefault && values.length === suggestion.values?.length };
}

/** Applies an address replacement, unless an earlier replacement has already changed the value. */
function replaceAddress(candidate: Candidate, draft: Draft): Draft {
  const [{ name, value }] = candidate.group;
  const [group] = groupByNameAndValue(settingsWith(name, value, draft));
  return group ? apply(draft, suggestionOf({ ...candidate, group }, draft)) : draft;
}

/** Returns the site's URL for a variable that seems to expect a URL, and otherwise the bare host name. */
const addressFor = ({ name, value }: Setting, host: string): string =>
  /UR[LI]|ORIGIN/i.test(name) && !/^localhost|\./.test(value) ? `https://${host}` : host;

/**
 * Proposes replacing a part (`from`) of a variable's value with the site's address (`to`). Returns
 * `undefined` if the value does not look like the application's address.
 * @param group - The services' variables with the same name and value.
 */
function proposeReplacement(group: Group, routes: readonly Route[], draft: Draft): Candidate | undefined {
  const [{ name, value }] = group;
  const hosts = routes.map(({ url }) => hostOf(url));
  const [mainHost = ""] = hosts;
  const isUnrelated = isSecretName(name) || /mail|smtp|db_|database/i.test(name) || DATA_STORE.test(name);
  if (isUnrelated) return undefined;
  if (HOST_LIST.test(name) && !value.includes("://")) return extendList(group, hosts);
  if (hosts.some(host => value.includes(host))) return undefined;

  // In a URL, replace the origin. The URL's port selects the route.
  for (const [from, scheme, host = "", port] of value.matchAll(ORIGIN)) {
    const route = port
      ? routes.find(other => developmentPortsOf(other, draft).includes(Number(port)))
      : routes[0];
    const to = `${scheme}s://${hostOf(route?.url ?? mainHost)}`;
    // Any host but a service may be the site's former one.
    if (!draft.view.services.flatMap(hostNamesOf).includes(host))
      return { group, from, to, isDefault: route && isOwnAddress(name, host) };
  }

  // Otherwise the whole value must be a local or placeholder `HOST[:PORT]`.
  const [from] = /^\.?[\w.<>-]+(:\d+)?$/.exec(value) ?? [];
  if (!from || !ADDRESS_VARIABLE.test(name) || !(LOCAL_ADDRESS.test(from) || isPlaceholder(from)))
    return undefined;
  return {
    group,
    from,
    to: addressFor(group[0], mainHost),
    isDefault: /^(DJANGO_)?ALLOWED_HOST$/.test(name),
  };
}

function isOwnAddress(name: string, host: string): boolean {
  if (isPlaceholder(host)) return OWN_ADDRESS.test(name);
  // A server may listen on a numeric address, or call itself there.
  return host === "localhost" || (LOOPBACK.test(host) && !LISTENING_ADDRESS.test(name));
}

/**
 * Proposes adding the site's hosts to a list of allowed hosts. The local entries stay, because a health check calls the
 * service there.
 */
function extendList(group: Group, hosts: readonly string[]): Candidate | undefined {
  const [{ name, value }] = group;
  // Symfony has a regular expression.
  if (/[|^\\]/.test(value)) return undefined;

  // The brackets of an IPv6 address enclose no list.
  const enclosed = /^([[(](?![\da-f]*:)\s*["']?)(.*?)(["']?,?\s*[\])])$/.exec(value);
  const [, start = "", list = "", end = ""] = enclosed ?? ["", "", value];
  const entries = list.split(/[\s,;"']+/).filter(Boolean);
  const covers = (entry: string, host: string) =>
    [host, "*"].includes(entry) || (/^\*?\./.test(entry) && `.${host}`.endsWith(entry.replace("*", "")));
  const missing = [...new Set(hosts)].filter(host => !entries.some(entry => covers(entry, host)));
  // An empty list often allows all hosts.
  if (entries.length === 0 || missing.length === 0) return undefined;

  const quote = /["']$/.exec(start)?.[0] ?? "";
  const byDefault = /^(ASPNETCORE_|DOTNET_)?AllowedHosts$/i.test(name) ? ";" : `${quote},${quote}`;
  const separator = /[\s,;"']+/.exec(list.trim())?.[0] ?? byDefault;
  return { group, from: value, to: start + [list.trim(), ...missing].join(separator) + end, isDefault: true };
}

/** Returns the ports at which a developer's machine reaches a routed service. */
function developmentPortsOf({ service, target }: Route, draft: Draft): (number | undefined)[] {
  const removed = draft.changes("remove-port").filter(({ keys }) => keys.join() === service.keys.join());
  const ports = [...(service.declared.ports ?? []), ...removed.map(({ port }) => port)];
  const published = ports.filter(port => port.target === target).map(port => port.published);
  return published.length > 0 ? published : [target];
}

/** Returns the suggestion to replace the address `from` by `to` in a variable. */
function suggestionOf({ group, from, to }: Candidate, draft: Draft): Suggestion {
  const [{ name, value }] = group;
  // All services that have this variable with this value get the new address. If no service has the variable,
  // the user has typed a new name, and `group` lists the services that should get that variable.
  const existing = settingsWith(name, value, draft);
  const settings = existing.length > 0 ? existing : group;

  return {
    where: namesOf(servicesOf(group)),
    what: `${name} is the application's own address`,
    fix: `Use ${to} in ${name}`,
    ...combine(settings.map(setting => replacePart(setting, from, to, draft))),
  };
}

/** Returns each service's setting of a variable, if that setting has this value. */
function settingsWith(name: string, value: string, draft: Draft): Setting[] {
  return settingsOf(draft).filter(setting => setting.name === name && setting.value === value);
}
