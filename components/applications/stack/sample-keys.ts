/** Finds the signing keys that others know, and with which a stack would serve the public. */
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
import { buildFor } from "./compose/translate/source-mounts";
import { getOwnProperty, listOf, type Tree, treeOf } from "./compose/tree";
import { isKnownToOthers, keyBytesFor, samplesIn, SIGNING_KEY } from "./compose/weak-secrets";
import type { Hazard } from "./hazard";
import { portsOf } from "./ports";

/** A signing key, with the services that have the same value under this name. */
interface Key {
  readonly name: string;
  readonly value: string;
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
  return keys.flatMap(key => {
    const { name, value } = key;
    const [file] = [...texts].find(([, text]) => text.includes(value)) ?? [];
    if (!isKnownToOthers(value, file && texts.get(file))) return [];

    const services = exposedAmong(key.services, compose, merged, open);
    const isAllowed = isChosen(key, sources);
    const origin = file ? `is in ${path.relative(folderOf(sources.files), file)}` : "is a sample";
    const consent = `. To keep this key, also give it to the stack as the secret \`${sources.settingPrefix ?? ""}variables.${name}\``;
    const reason = `the value of ${name} ${origin}, so others can forge logins. ${howToReplace(key, sources, compose)}, which logs all users out${isAllowed ? "" : consent}`;

    return services.map(service => ({
      rule: "sample-key",
      service,
      subject: name,
      path: services.map(other => `services.${other}`).join(", "),
      reason,
      isAllowed,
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

function howToReplace({ name, value, services }: Key, { settingPrefix }: Sources, { file }: Compose): string {
  if (!settingPrefix)
    return `Set ${name} to a random key in the stack's \`environment\` of ${services.join(", ")}`;

  // `env set` does not see the variables of an image.
  const isListed = services.every(service => name in treeOf(file.services[service]?.environment));
  const flags = isListed ? "" : services.map(service => ` --service ${service}`).join("");
  return `Set a random key with \`openssl rand -hex ${keyBytesFor(name, value)} | digitalocean-swarm env set ${name}${flags}\``;
}

function keysOf(compose: Compose, merged: Merged): Key[] {
  const keys = new Map<string, Key>();
  for (const service of Object.keys(compose.file.services))
    for (const [name, value] of variablesOf(service, compose, merged)) {
      // Laravel's key has this prefix. Other applications have a public ID under the same name.
      const isKey = SIGNING_KEY.test(name) || (name === "APP_KEY" && value.startsWith("base64:"));
      if (!isKey) continue;

      const key = keys.get(`${name}=${value}`) ?? { name, value, services: [] };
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
 */
function exposedAmong(
  services: readonly string[],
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
    const words = new Set([...reached].flatMap(name => hostsNamedBy(name, compose, merged)));
    for (const name of all) if (words.has(name)) reached.add(name);
  }
  return [];
}

function isPublic(service: Tree, open?: OpenPortsOutput): boolean {
  if (treeOf(treeOf(service.deploy).labels)["traefik.enable"] === "true") return true;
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
