/** Finds debug switches, sample secrets and local addresses among the values that the services get. */
import * as path from "node:path";

import { hasErrorMarker } from "../../../../components/stack/compose/error-markers";
import type { Draft, ServiceView, View } from "../draft";
import {
  BUILD_VARIABLE,
  LOCAL_ADDRESS,
  NO_PASSWORD,
  SAMPLE_SECRET,
  SECRET,
  SETTINGS_VARIABLE,
  SIGNING_KEY,
  SWITCHES,
} from "../guesses";
import { isCommitted, samplesIn, shown, textOf, valuesIn } from "../local-files";
import { isInBuild, ownVariable, randomKey } from "../variables";
import { envFilesOf, openedFilesOf } from "./env-files";
import type { Finding } from "./finding";

/** A name and a value, with all services that have both. */
interface Setting {
  readonly name: string;
  readonly value: string;
  readonly services: ServiceView[];
}

function settingsOf(view: View, draft: Draft): Setting[] {
  const settings = new Map<string, Setting>();
  for (const service of view.services) {
    const opened = openedFilesOf(service, draft)
      .filter(({ file }) => file.endsWith(".env"))
      .flatMap(({ file }) => [...valuesIn(file)]);
    for (const [name, value] of Object.entries({
      ...Object.fromEntries(opened),
      ...service.stage?.environment,
      ...service.environment,
    })) {
      const key = `${name}=${value}`;
      if (!hasErrorMarker(value))
        settings.set(key, { name, value, services: [...(settings.get(key)?.services ?? []), service] });
    }
  }
  return [...settings.values()];
}

const namesOf = (all: readonly { name: string }[]): string =>
  [...new Set(all.map(({ name }) => name))].join(", ");

/** Passes a new value through the variable of the same name, so that other uses of that variable follow. */
function change(
  { name, value, services }: Setting,
  better: string,
  comment: string,
  view: View,
  draft: Draft,
): void {
  const present = draft.variables.get(name) ?? view.lookUp(name) ?? value;
  const variable = [value, better].includes(present) ? name : ownVariable(services[0]?.name ?? "", name);
  draft.variables.set(variable, better);
  for (const { keys } of services)
    draft.override.set(
      [...keys, "environment", name],
      `\${${variable}}`,
      `${comment} Production's value is in the stack's \`variables\`.`,
    );
}

export function* switches(view: View, draft: Draft): Generator<Finding> {
  for (const setting of settingsOf(view, draft).filter(({ name }) => /^\w+$/.test(name))) {
    const { name, value, services } = setting;
    const better = SWITCHES.find(([names, values]) => names.test(name) && values.test(value))?.[2];
    if (better)
      yield {
        where: namesOf(services),
        what: `${name} is ${value}`,
        todo: `Set it to ${better}`,
        apply: comment => change(setting, better, comment, view, draft),
      };
  }
}

/** Returns a test for secrets that look made up, or that a sample file of the repository has too. */
function sampleTest({ services }: View, draft: Draft): (value: string) => boolean {
  const files = [...draft.copied, ...services.flatMap(envFilesOf)];
  const folders = new Set([draft.folder, ...files.map(file => path.dirname(file))]);
  const published = [...folders].flatMap(samplesIn).flatMap(file => [...valuesIn(file).values()]);
  const written = [
    ...draft.files,
    ...services.flatMap(service => openedFilesOf(service, draft).map(({ file }) => file)).filter(isCommitted),
  ]
    .map(textOf)
    .join("\n");
  return value =>
    !/^(null|true|false|yes|no|\d?|\/.*)$/i.test(value) &&
    (SAMPLE_SECRET.test(value) || published.includes(value) || written.includes(value));
}

export function* signingKeys(view: View, draft: Draft): Generator<Finding> {
  const isSample = sampleTest(view, draft);
  const settings = settingsOf(view, draft);
  for (const setting of settings) {
    const { name, value, services } = setting;
    if (!SIGNING_KEY.test(name) || (value && !isSample(value)) || isInBuild(value, view.compose)) continue;
    // Another service may check the key under another name.
    const isShared = settings.some(
      other =>
        value &&
        other.value === value &&
        other.name !== name &&
        /SECRET|KEY/.test(other.name) &&
        other.services.some(service => !services.includes(service)),
    );
    if (!isShared)
      yield {
        where: namesOf(services),
        what: `${name} is ${value ? "a sample secret" : "empty"}`,
        todo: "Generate a random one",
        apply: comment => change(setting, randomKey(), comment, view, draft),
      };
  }
}

/** Finds the values that only the user can choose. */
export function* localValues(view: View, draft: Draft): Generator<Finding> {
  const isSample = sampleTest(view, draft);
  const absent = draft
    .unchanged()
    .services.map(({ name }) => name)
    .filter(name => !(name in view.compose.file.services));
  const kinds: [what: string, todo: string, test: (setting: Setting) => boolean][] = [
    [
      "sample or committed secrets",
      "Replace them before the first `pulumi up`, because a database keeps its first password",
      ({ name, value }) =>
        !BUILD_VARIABLE.test(name) &&
        isSample(SECRET.test(name) ? value : (/:\/\/[^/:]*:(.*)@/.exec(value)?.[1] ?? "")),
    ],
    ["no key", "Generate one with your framework", ({ name, value }) => name === "APP_KEY" && !value],
    [
      "logins without a password",
      "Set a password instead",
      ({ name, value }) => NO_PASSWORD.test(`${name}=${value}`),
    ],
    [
      "settings for development",
      "Name those for production",
      ({ name, value }) => SETTINGS_VARIABLE.test(name) && /dev|local/i.test(value),
    ],
    [
      "addresses of this machine or of a development tool",
      "Set your domain, or the address of a real service",
      ({ name, value }) =>
        /HOST|UR[LI]|DSN|ORIGIN|DOMAIN|SERVER|ENDPOINT/i.test(name) &&
        (LOCAL_ADDRESS.test(value) || value.split(/[/:@]/).some(host => absent.includes(host))),
    ],
  ];
  const settings = settingsOf(view, draft);
  for (const [what, todo, test] of kinds) {
    const found = settings.filter(test);
    if (found.length > 0)
      yield {
        where: namesOf(found.flatMap(({ services }) => services)),
        what: `${what} in ${namesOf(found)}`,
        todo,
      };
  }
  const rails = settings.find(({ name, value }) => name === "RAILS_ENV" && value === "production");
  if (rails && !settings.some(({ name }) => /^(SECRET_KEY_BASE|RAILS_MASTER_KEY)$/.test(name)))
    yield {
      where: namesOf(rails.services),
      what: "has no key for Rails in its environment",
      todo: "Set RAILS_MASTER_KEY or SECRET_KEY_BASE",
    };
  for (const [name, { file }] of Object.entries(view.file.secrets ?? {}))
    if (file && (isSample(textOf(file).trim()) || isCommitted(file)))
      yield {
        where: `secrets.${name}`,
        what: `${shown(file)} has a sample or committed secret`,
        todo: "Replace its `file` with `environment: NAME`, and set that secret variable",
      };
}
