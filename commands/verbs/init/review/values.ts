/** Finds the values that only the user can choose. */
import * as path from "node:path";

import {
  isForBrowsers,
  isNamedSecret,
  passwordIn,
} from "../../../../components/applications/stack/compose/secrecy";
import { PROXY_SOFTWARE } from "../../../../components/applications/stack/compose/translate/routes";
import { SERVER_PASSWORD } from "../../../../components/applications/stack/compose/weak-secrets";
import { isCommitted } from "../../../../components/common/git";
import { quote } from "../../../../components/common/quote";
import { ADDRESS_VARIABLE } from "../../../values/secrecy";
import type { Draft } from "../draft/draft";
import { servicesOf, type Setting, settingsOf } from "../draft/settings";
import { namesOf, type Suggestion } from "../draft/suggestion";
import { hostNamesOf, type ServiceView } from "../draft/view";
import { DRIVER_ADDRESSES, LOCAL_ADDRESS, ON, OTHER_SWITCH, SETTINGS_VARIABLE } from "../guesses";
import { displayPath, textOf } from "../local-files";
import { isDataStore } from "../site/fronts";
import { firewallRule } from "../site/ports";
import type { Site } from "../site/site";
import { startScriptOf } from "./commands";
import { weakPasswords } from "./passwords";
import { isShortOrPlaceholder, weakSecretPredicate } from "./secrets";

interface Rule {
  readonly what: string;
  readonly fix: string;
  readonly test: (setting: Setting) => boolean;
}

const RULES: readonly Rule[] = [
  {
    what: "no key",
    fix: "Generate a key with your framework",
    test: ({ name, value }) => name === "APP_KEY" && !value,
  },
  {
    what: "NO PRODUCTION MODE, but settings for development",
    fix: "Set production's values, as the application's guide to deployment describes",
    test: ({ name, value }) =>
      (/ENV|MODE|STAGE|PROFILES/i.test(name) &&
        name !== "RAILS_ENV" &&
        /^(dev|development|local)$/i.test(value)) ||
      (SETTINGS_VARIABLE.test(name) && /dev|local/i.test(value)) ||
      (OTHER_SWITCH.test(name) && ON.test(value)),
  },
  {
    what: "a mail port that DigitalOcean blocks",
    fix: "Use your mail provider's other port, usually 2525, or its API",
    test: ({ name, value }) => /(mail|smtp).*port/i.test(name) && /^(25|465|587)$/.test(value),
  },
];

/** Returns whether a value is an address at which visitors or other services would find nothing. */
const isLocalAddress = ({ name, value }: Setting): boolean =>
  (ADDRESS_VARIABLE.test(name) || value.includes("://")) &&
  (LOCAL_ADDRESS.test(value) || value.includes("://0.0.0.0"));

/**
 * Returns whether a variable is the address for a Laravel driver that its service has not selected, such as
 * MEMCACHED_HOST with `CACHE_DRIVER=redis`.
 * @param settings - The variables of all services.
 */
function isUnusedAddress(setting: Setting, settings: readonly Setting[]): boolean {
  const others = settings.filter(other => other.service === setting.service && other !== setting);
  return DRIVER_ADDRESSES.some(
    ({ address, selector, driver }) =>
      address.test(setting.name) &&
      others.some(({ name, value }) => selector.test(name) && value !== "") &&
      !others.some(({ value }) => driver.test(value)),
  );
}

/** Returns the services that have a route or an open port. */
const publicServices = ({ view }: Draft, { services, open }: Site): ServiceView[] =>
  view.services.filter(
    ({ name, declared: { ports = [] } }) =>
      services.some(front => front.split(":")[0] === name) ||
      ports.some(port => open.includes(firewallRule(port))),
  );

/**
 * Returns the rules that detect environment variables which do not suit production. Each rule has a `test`
 * for a service's variable, the problem's name (`what`), and a `fix`. Two rules depend on the project, and
 * are added to the fixed RULES: weak secrets of services that the internet may reach, and local addresses.
 * @param draft - The compose project, with the changes that `init` has made so far.
 * @param site - The project's host names, routed services and open ports.
 */
function rulesFor(draft: Draft, site: Site): Rule[] {
  const isWeak = weakSecretPredicate(draft);
  const fronts = publicServices(draft, site);
  const hasProxy = fronts.some(({ name, software }) => PROXY_SOFTWARE.test(`${name} ${software}`));

  // Do not report the password of a server that the internet cannot reach: clients may have it hard-coded.
  const isReachable = ({ service }: Setting) =>
    fronts.includes(service) || (!isDataStore(service) && (hasProxy || service.build !== undefined));
  const internalPasswords = settingsOf(draft)
    .filter(({ service, name }) => isDataStore(service) && SERVER_PASSWORD.test(name))
    .concat(weakPasswords(draft).map(({ server }) => server))
    .filter(server => !isReachable(server));

  const secretOf = ({ name, value }: Setting) =>
    isNamedSecret(name, value) ? value : (passwordIn(value) ?? "");
  // Skip URLs that point to the stack's services: changing the password only there would lock the client out.
  const hosts = draft.view.services.flatMap(hostNamesOf);
  const isServiceUrl = ({ value }: Setting) => hosts.includes(/:\/\/.*@([\w.-]+)/.exec(value)?.[1] ?? "");
  const exposedSecrets = settingsOf(draft)
    .filter(setting => isReachable(setting) && !isServiceUrl(setting))
    .map(secretOf);

  // The address of a service that `init` has left out counts as a local address.
  const removedServices = draft
    .original()
    .view.services.map(({ name }) => name)
    .filter(name => !(name in draft.view.compose.file.services));
  const containsSiteHost = ({ value }: Setting) => site.hosts.some(host => value.includes(host));

  return [
    {
      what: "sample or committed secrets",
      fix: "Replace these secrets before the first deployment. If two services share a secret, give both services the new value",
      test: setting =>
        !isForBrowsers(setting.name) &&
        isWeak(secretOf(setting)) &&
        exposedSecrets.includes(secretOf(setting)) &&
        !internalPasswords.some(({ value }) => value === secretOf(setting)),
    },
    ...RULES,
    {
      what: "local addresses",
      fix: "Replace each local address with your domain, or with the address of a real service. Keep an address on which the service itself listens",
      test: setting =>
        !containsSiteHost(setting) &&
        !isDataStore(setting.service) &&
        (isLocalAddress(setting) ||
          (ADDRESS_VARIABLE.test(setting.name) &&
            setting.value.split(/[/:@]/).some(host => removedServices.includes(host)))),
    },
  ];
}

/**
 * Warns of values that do not suit production. Each setting is reported under the first rule that matches
 * it.
 */
export function* unsuitableValues(draft: Draft, site: Site): Generator<Suggestion> {
  const rules = rulesFor(draft, site);
  const settings = settingsOf(draft).filter(
    (setting, _, stackSettings) => !isUnusedAddress(setting, stackSettings),
  );
  for (const rule of rules) {
    const matches = settings.filter(setting => rules.find(({ test }) => test(setting)) === rule);
    // A database ignores most lines of an env file that it shares.
    const isAlsoInApplication = ({ name }: Setting) =>
      matches.some(other => other.name === name && !isDataStore(other.service));
    const where = namesOf(
      servicesOf(matches.filter(setting => !isDataStore(setting.service) || !isAlsoInApplication(setting))),
    );
    if (where) yield { where, what: `${rule.what} in ${namesOf(matches)}`, fix: rule.fix };
  }

  yield* railsWarnings(draft, settings);
  yield* secretFileWarnings(draft);
}

/** Warns of Rails services that lack a secret key, or that start in development mode. */
function* railsWarnings({ view }: Draft, settings: readonly Setting[]): Generator<Suggestion> {
  // A data store ignores the lines for Rails in an env file that it shares.
  for (const service of view.services.filter(other => !isDataStore(other))) {
    const hasSetting = (pattern: RegExp) =>
      settings.some(
        setting => setting.service === service && pattern.test(`${setting.name}=${setting.value}`),
      );
    const isProduction = hasSetting(/^RAILS_ENV=production$/);

    if (isProduction && !hasSetting(/^(SECRET_KEY_BASE|RAILS_MASTER_KEY)=./))
      yield {
        where: service.name,
        what: "has no key for Rails",
        fix: "Set RAILS_MASTER_KEY or SECRET_KEY_BASE",
      };

    const startsServer = service.build && /\brails s(erver)?\b(?!.*production)/.test(startScriptOf(service));
    if (hasSetting(/^RAILS_ENV=(dev|development|local)$/) || (startsServer && !hasSetting(/^RAILS_ENV=/)))
      yield {
        where: service.name,
        what: "has NO PRODUCTION MODE in these files: Rails starts in development mode",
        fix: "Set RAILS_ENV=production, SECRET_KEY_BASE and RAILS_SERVE_STATIC_FILES=true, and DATABASE_URL unless config/database.yml has the database for production. The image must precompile the assets, and start with `db:prepare`",
      };
  }
}

/** Warns of Compose secrets whose file is committed, or has a sample value. */
function* secretFileWarnings(draft: Draft): Generator<Suggestion> {
  for (const [name, { file }] of Object.entries(draft.view.file.secrets ?? {})) {
    if (!file || draft.isStored(path.resolve(file))) continue;
    const key = `stacks.${draft.application.name}.storedFiles["${path.relative(draft.flags.dir, file)}"]`;

    if (isShortOrPlaceholder(textOf(file).trim()) || isCommitted(file))
      yield {
        where: `secrets.${name}`,
        what: `${displayPath(file)} has a sample or committed secret`,
        fix: `Before the first deployment, give production a different secret with \`pulumi config set --secret --path ${quote(key)}\``,
      };
  }
}
