/** Finds the sample secrets, and the signing keys that others know, with which a stack would serve the public. */
import * as path from "node:path";

import { committedTextOf, isIgnoredByGit } from "../../common/git";
import { readText } from "../../common/text";
import { accessTo, type OpenPortsOutput } from "../../network/ports";
import { imageOf } from "./build/dockerfile";
import type { Compose, Merged, Sources } from "./compose/compose";
import { isEnvFile } from "./compose/load/env-file";
import { lenientEntries } from "./compose/load/env-lines";
import { folderOf } from "./compose/load/files";
import { unlessUnreadable } from "./compose/translate/folders";
import { isRouted, PROXY_SOFTWARE } from "./compose/translate/routes";
import { buildFor } from "./compose/translate/source-mounts";
import { getOwnProperty, listOf, type Tree, treeOf } from "./compose/tree";
import {
  isKnownToOthers,
  isSampleSecret,
  isSigningKey,
  keyBytesFor,
  samplesIn,
  SERVER_PASSWORD,
} from "./compose/weak-secrets";
import { wasKnownKey } from "./former-rules";
import type { Hazard } from "./hazard";
import { portsOf } from "./ports";

/** A secret, with the services that have the same value under this name. */
interface Key {
  readonly name: string;
  readonly value: string;
  readonly isSigning: boolean;
  readonly services: string[];
}

/**
 * Returns a hazard for each service through which the public can use a sample key. The hazards of one key have the same text.
 * @param open - The ports that the firewall opens. If they are unknown, each published port counts as open.
 */
export function sampleKeyHazards(
  sources: Sources,
  compose: Compose,
  merged: Merged,
  open?: OpenPortsOutput,
): Hazard[] {
  const keys = keysOf(compose, merged);
  if (keys.length === 0) return [];

  const texts = publicTextsOf(sources, compose, merged);
  // LEGACY: version 0.13.0 has recognized a route only by the exact label `traefik.enable: "true"`.
  const hasOtherSpelling = Object.values(compose.file.services)
    .map(({ deploy }) => treeOf(treeOf(deploy).labels))
    .some(labels => isRouted(labels) && labels["traefik.enable"] !== "true");

  return keys.flatMap(key => {
    const { name, value, isSigning } = key;
    const [file] = [...texts].find(([, text]) => text.includes(value)) ?? [];
    if (isSigning && !isKnownToOthers(value, file && texts.get(file))) return [];

    const services = exposedAmong(key, compose, merged, open);
    const isAllowed = isChosen(key, sources);
    const origin =
      file && isSigning ? `is in ${path.relative(folderOf(sources.files), file)}` : "is a sample";
    const consent = `. To keep this ${isSigning ? "key" : "value"}, also give it to the stack as the secret \`${sources.settingPrefix ?? ""}variables.${name}\``;
    const replace = howToReplace(key, sources, compose);
    const advice = isSigning
      ? `others can forge logins. ${replace}, which logs all users out`
      : `others can guess it. ${replace}. If a database or an outside service checks the value, change it there too`;
    const reason = `the value of ${name} ${origin}, so ${advice}${isAllowed ? "" : consent}`;

    return services.map(service => ({
      rule: "sample-key",
      service,
      subject: name,
      path: services.map(other => `services.${other}`).join(", "),
      reason,
      isAllowed,
      isNewlyKnown: !isSigning || hasOtherSpelling || !wasKnownKey(name, value, file !== undefined),
      wasIn: deployed => {
        const wasInternal = deployed.definition && !isPublic(deployed.definition, open);
        const isOpened = wasInternal && isPublic(treeOf(compose.file.services[service]), open);
        return deployed.hasSameVariable(name) && !isOpened;
      },
    }));
  });
}

/** A user who gives the stack a key under its own name has chosen that key. */
function isChosen({ name, value }: Key, { variables, secrets = [], environment = {} }: Sources): boolean {
  const given = [...(secrets.includes(value) ? [variables] : []), ...Object.values(environment)];
  return given.some(values => getOwnProperty(values, name) === value);
}

function howToReplace(
  { name, value, isSigning, services }: Key,
  { settingPrefix }: Sources,
  { file }: Compose,
): string {
  if (!settingPrefix)
    return `Set ${name} to a ${isSigning ? "random key" : "real secret"} in the stack's \`environment\` of ${services.join(", ")}`;

  // `env set` does not see the variables of an image.
  const isListed = services.every(service => name in treeOf(file.services[service]?.environment));
  const flags = isListed ? "" : services.map(service => ` --service ${service}`).join("");
  const command = `digitalocean-swarm env set ${name}${flags}`;
  return isSigning
    ? `Set a random key with \`openssl rand -hex ${keyBytesFor(name, value)} | ${command}\``
    : `Set a real secret with \`${command}\``;
}

/** Returns the signing keys, and the other secrets that are samples. */
function keysOf(compose: Compose, merged: Merged): Key[] {
  const variables = Object.keys(compose.file.services).flatMap(service =>
    [...variablesOf(service, compose, merged)].map(([name, value]) => ({ service, name, value })),
  );
  const serverPasswords = variables.filter(({ name }) => SERVER_PASSWORD.test(name));

  const keys = new Map<string, Key>();
  for (const { service, name, value } of variables) {
    const isSigning = isSigningKey(name, value);
    const isInternal = serverPasswords.some(other => other.value === value && other.service !== service);
    if (!isSigning && !isSampleSecret(name, value, isInternal)) continue;

    const key = keys.get(`${name}=${value}`) ?? { name, value, isSigning, services: [] };
    key.services.push(service);
    keys.set(`${name}=${value}`, key);
  }
  return [...keys.values()];
}

/** Returns a service's variables. Libraries that load a mounted env file leave the variables alone that are already set. */
function variablesOf(name: string, compose: Compose, merged: Merged): Map<string, string> {
  const service = treeOf(compose.file.services[name]);
  const build = buildFor(name, merged.file, compose.builds);
  const mounted = mountedFilesOf(service, compose).filter(({ target }) => isEnvFile(target));
  const environment = Object.entries({
    ...(build && imageOf(build).environment),
    ...treeOf(service.environment),
  });

  return new Map([
    ...mounted.flatMap(({ text }) => [...lenientEntries(text)]),
    ...environment.map(([key, value]) => [key, String(value)] as const),
  ]);
}

function mountedFilesOf(service: Tree, { contents }: Compose): { target: string; text: string }[] {
  return (["configs", "secrets"] as const).flatMap(kind =>
    (listOf(service[kind]) as { source: string; target?: string }[]).map(({ source, target = source }) => ({
      target,
      text: Buffer.from(getOwnProperty(contents[kind], source) ?? "", "base64").toString(),
    })),
  );
}

/** Returns what each reader of the repository sees, by the paths of the files. */
function publicTextsOf({ files }: Sources, compose: Compose, { disk }: Merged): Map<string, string> {
  const envFiles = [...disk.envPaths, ...disk.stored.used, ...compose.secretFiles];
  const folders = new Set([folderOf(files), ...envFiles.map(file => path.dirname(file))]);
  const dockerfiles = Object.values(compose.builds).flatMap(({ context, dockerfile }) =>
    "path" in dockerfile ? path.resolve(context, dockerfile.path) : [],
  );
  // These files are meant for Git, even if they are not committed yet.
  const shared = [...compose.composeFiles, ...dockerfiles, ...[...folders].flatMap(samplesIn)];

  return new Map([
    ...[...new Set(shared)]
      .filter(file => !isIgnoredByGit(file))
      .map(file => [file, unlessUnreadable(() => readText(file)) ?? ""] as const),
    ...[...new Set(envFiles)].map(file => [file, committedTextOf(file) ?? ""] as const),
  ]);
}

/**
 * Returns those of a key's services that the public reaches directly. If there are none, returns those that are one
 * step further, such as an application behind its own nginx, and so on.
 * A forged token passes through any service, but a guessed password only through a proxy.
 */
function exposedAmong(
  { services, isSigning }: Key,
  compose: Compose,
  merged: Merged,
  open?: OpenPortsOutput,
): string[] {
  const all = Object.keys(compose.file.services).filter(name => !merged.jobs.includes(name));
  const reached = new Set(all.filter(name => isPublic(treeOf(compose.file.services[name]), open)));

  for (let count = 0; count < reached.size;) {
    const exposed = services.filter(service => reached.has(service));
    if (exposed.length > 0) return exposed;

    count = reached.size;
    const passing = [...reached].filter(name => isSigning || isProxy(name, compose, merged));
    const words = new Set(passing.flatMap(name => hostsNamedBy(name, compose, merged)));
    for (const name of all) if (words.has(name)) reached.add(name);
  }
  return [];
}

function isProxy(name: string, compose: Compose, { file }: Merged): boolean {
  const build = buildFor(name, file, compose.builds);
  const image = build ? imageOf(build).base : getOwnProperty(file.services, name)?.image;
  return PROXY_SOFTWARE.test(path.basename(image ?? ""));
}

function isPublic(service: Tree, open?: OpenPortsOutput): boolean {
  if (isRouted(treeOf(treeOf(service.deploy).labels))) return true;
  return portsOf(service).some(
    ({ published, protocol = "tcp" }) =>
      !open || (published && accessTo(published, protocol, open) === "all"),
  );
}

/** Returns the words in a service's settings and mounted files that may be the names of other services. */
function hostsNamedBy(name: string, compose: Compose, { file }: Merged): string[] {
  const service = treeOf(compose.file.services[name]);
  const { depends_on, links } = getOwnProperty(file.services, name) ?? {};
  const texts = [
    JSON.stringify([
      Object.keys(depends_on ?? {}),
      links,
      Object.values(treeOf(service.environment)),
      service.command,
    ]),
    ...mountedFilesOf(service, compose).map(({ text }) => text),
  ];
  return texts.flatMap(text => text.match(/[\w.-]+/g) ?? []);
}
