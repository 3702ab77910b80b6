/** Replaces the secrets that are samples, except signing keys and the passwords of data stores. */
import { lenientEntries } from "../../../../components/applications/stack/compose/load/env-lines";
import { isOrdinaryText } from "../../../../components/applications/stack/compose/ordinary-text";
import {
  isForBrowsers,
  isNamedSecret,
  isSecretName,
  passwordIn,
} from "../../../../components/applications/stack/compose/secrecy";
import {
  endsWithSecret,
  isSampleSecret,
  isSigningKey,
} from "../../../../components/applications/stack/compose/weak-secrets";
import type { Draft } from "../draft/draft";
import { groupByNameAndValue, isSameSetting, servicesOf, type Setting, settingsOf } from "../draft/settings";
import { namesOf, type Suggestion } from "../draft/suggestion";
import { namesHost } from "../draft/view";
import { DATA_STORE, LOCAL_ADDRESS, OUTSIDE_SECRET, OWN_SECRET, VENDOR } from "../guesses";
import { textOf } from "../local-files";
import { isDataStore } from "../site/fronts";
import { type Password, replacementOf, weakPasswords } from "./passwords";
import { randomKeyFor, sampleFilesOf } from "./secrets";

const MIN_KEY_LENGTH = 12;

/** A secret with a sample's value. `server` is its first variable, and `uses` are all that must change together. */
export interface Sample extends Pick<Password, "server" | "uses"> {
  /** Whether a service outside the stack checks the secret, so that a random value would not work. */
  readonly isOutside: boolean;
}

/** Returns the secrets that have a placeholder, a well-known word, or the value of a sample env file. */
export function samplesOf(draft: Draft): Sample[] {
  const inSampleFiles = sampleFilesOf(draft).flatMap(file => [...lenientEntries(textOf(file)).values()]);
  const typed = [...draft.variables.values()].map(({ value }) => value);
  const ofDataStores = weakPasswords(draft).flatMap(({ uses }) => uses);
  const variables = settingsOf(draft).filter(
    setting => setting.place !== "argument" && !ofDataStores.some(use => isSameSetting(use, setting)),
  );

  // A project may share a real key of an outside service through its sample. A short key may be a name.
  const isFromSampleFile = ({ name, value }: Setting) =>
    inSampleFiles.includes(value) &&
    endsWithSecret(name) &&
    isNamedSecret(name, value) &&
    (/pass|pw/i.test(name) || value.length >= MIN_KEY_LENGTH) &&
    (isOrdinaryText(value) || !(VENDOR.test(name) || OUTSIDE_SECRET.test(name)));
  const isSample = (setting: Setting) =>
    isSampleSecret(setting.name, setting.value) || isFromSampleFile(setting);
  const candidates = variables.filter(
    setting =>
      isSample(setting) &&
      !isSigningKey(setting.name, setting.value) &&
      !isForBrowsers(setting.name) &&
      !typed.includes(setting.value),
  );

  const samples: Sample[] = [];
  for (const group of groupByNameAndValue(candidates)) {
    const server = group.find(({ service }) => !isDataStore(service));
    if (!server || samples.some(({ uses }) => uses.includes(server))) continue;

    const partners = partnersOf(group, variables);
    const uses = [...group, ...partners];
    const isChecked = partners.length > 0 && uses.some(use => !isOutside(use, variables, draft));
    samples.push({ server, uses, isOutside: !isChecked && isOutside(server, variables, draft) });
  }
  return samples;
}

/**
 * Returns the other variables that may have to match a secret: those from the same variable, and those in which another
 * service has the same value under its own name.
 */
function partnersOf(group: readonly [Setting, ...Setting[]], variables: readonly Setting[]): Setting[] {
  const [{ value }] = group;
  const services = servicesOf(group);
  const isInOtherService = ({ service }: Setting) => !services.includes(service);

  return variables.filter(other => {
    if (group.includes(other)) return false;
    if (other.value !== value)
      return passwordIn(other.value) === value && services.some(service => namesHost(other.value, service));

    const hasSameVariable = other.variable && group.some(({ variable }) => variable === other.variable);
    return Boolean(hasSameVariable) || (isSecretName(other.name) && isInOtherService(other));
  });
}

/** A secret belongs to an outside service if the address beside it leads there, or else if its name says so. */
function isOutside({ name, value, service }: Setting, variables: readonly Setting[], draft: Draft): boolean {
  const { view, flags, application } = draft;
  const prefix = name.replace(/_?((API|SECRET|ACCESS|AUTH|MASTER)_)*[A-Z]+$/i, "");
  const isOwnPrefix = ["app", "site", service.name, service.software, application.name].includes(
    prefix.toLowerCase(),
  );
  if (isOwnPrefix) return false;
  if (VENDOR.test(name) || /^[ps]k[-_]/.test(value)) return true;
  if (OWN_SECRET.test(name) || /random|generate/i.test(value)) return false;

  const address = variables.find(
    other =>
      other.service === service &&
      other.value !== "" &&
      other.name.startsWith(`${prefix}_`) &&
      /^(API_|BASE_)?(HOST(NAME)?|SERVER|UR[LI]|ENDPOINT)$/i.test(other.name.slice(prefix.length + 1)),
  )?.value;

  // The secret of a data store that the stack lacks is checked elsewhere too.
  const hasOutsideName = OUTSIDE_SECRET.test(name) || DATA_STORE.test(name) || /^(DB|DATABASE)_/i.test(name);
  const sites = [...Object.keys(view.compose.urls), ...(flags.domain ? [flags.domain] : [])];
  const isSite = address && (LOCAL_ADDRESS.test(address) || sites.some(site => address.includes(site)));
  // If the address leads to a service of the stack, that service checks a password which `init` cannot change.
  return hasOutsideName || (address !== undefined && !isSite);
}

/** Returns the suggestion to give a sample a new value. It has no changes if something may depend on the old value. */
export function suggestValueFor(sample: Sample, draft: Draft, typed?: string): Suggestion {
  const { name, value } = sample.server;
  const suggestion = replacementOf(sample, draft, typed ?? randomKeyFor(name, value));
  const names = namesOf(sample.uses);
  const fix = typed ? `Set ${names}` : `Generate a random value for ${names}, which \`env get\` prints`;
  return { ...suggestion, what: `${name} is a sample`, fix: suggestion.changes ? fix : suggestion.fix };
}

/** Suggests a random value for each sample that only the stack checks. values/samples.ts asks about the others. */
export function* sampleSecrets(draft: Draft): Generator<Suggestion> {
  for (const sample of samplesOf(draft).filter(other => !other.isOutside)) {
    const suggestion = suggestValueFor(sample, draft);
    if (suggestion.changes) yield suggestion;
  }
}
