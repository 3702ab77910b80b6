/** Finds what databases, queues and caches need on a swarm, and the images that write data outside a named volume. */
import * as path from "node:path";

import { isNamedLikeData } from "../../../../components/applications/stack/compose/translate/folder-kinds";
import { isInside } from "../../../../components/applications/stack/compose/translate/folders";
import type { Draft } from "../draft/draft";
import { settingsOf } from "../draft/settings";
import type { Change, Suggestion } from "../draft/suggestion";
import { contentsOf, namesHost, type ServiceView } from "../draft/view";
import { volumeKeys } from "../draft/volume-keys";
import { CACHE, DISPOSABLE_FOLDER, NOT_ONLY_CACHE, QUEUE_WORKER } from "../guesses";
import { isDataStore } from "../site/fronts";
import { startScriptOf } from "./commands";

const IGNORE_FILES_LABEL = "digitalocean-swarm.ignore-files";
const REDIS = /^(redis|valkey|redis-stack(-server)?)$/;
const POSTGRES = /^(postgres|postgis|pgvector|timescaledb)$/;

/** Where the official images keep their data. */
const DATA_FOLDERS: readonly (readonly [RegExp, string])[] = [
  [REDIS, "/data"],
  [/^(mysql|mariadb)(-server)?$/, "/var/lib/mysql"],
  [/^mongo$/, "/data/db"],
  [/^rabbitmq$/, "/var/lib/rabbitmq"],
  [/^meilisearch$/, "/meili_data"],
  [/^elasticsearch$/, "/usr/share/elasticsearch/data"],
  [/^opensearch$/, "/usr/share/opensearch/data"],
];

/** Matches the commands with which those images start their server, and not a client or a script. */
const SERVER_COMMAND =
  /^(-|postgres|mysqld|mariadbd|mongod\b|$)|\b(redis|valkey|rabbitmq)-server\b|^\S+\.conf\b/;

/** Returns whether a service runs the server of its data store's image. */
export function runsServer(service: ServiceView): boolean {
  const { command = [], entrypoint = [] } = service.declared;
  return isDataStore(service) && SERVER_COMMAND.test([entrypoint, command].flat().join(" "));
}

/** Suggests a volume for each data store that has none. A mere cache gets `ignore-files` instead. */
export function* dataStoreFiles(draft: Draft): Generator<Suggestion> {
  const servers = draft.view.services.filter(service => service.keys[0] !== "jobs" && runsServer(service));
  const keys = volumeKeys(
    servers.map(({ name }) => `${name}-data`),
    Object.keys(draft.view.compose.file.volumes),
  );

  for (const service of servers) {
    const folder = dataFolderOf(service, draft);
    if (!folder || isDecided(folder, service)) continue;

    if (isOnlyCache(service, draft)) yield suggestIgnoring(service, folder);
    else if (hasOneTask(service))
      yield withFixedNodeName(
        suggestVolume(service, folder, keys.get(`${service.name}-data`) ?? ""),
        service,
      );
  }
}

/** RabbitMQ names its data folder after the host name, and Swarm gives each task a new host name. */
function withFixedNodeName(suggestion: Suggestion, service: ServiceView): Suggestion {
  const { name, keys, software, declared, environment } = service;
  if (software !== "rabbitmq" || declared.hostname || environment.RABBITMQ_NODENAME) return suggestion;
  return {
    ...suggestion,
    fix: `${suggestion.fix}, and set \`hostname\`, by which RabbitMQ finds its queues`,
    changes: [...(suggestion.changes ?? []), { kind: "set", keys: [...keys, "hostname"], value: name }],
  };
}

/** Suggests a named volume for each `VOLUME` of a Dockerfile that is named like data, and has no files of the repository. */
export function* imageVolumes({ view }: Draft): Generator<Suggestion> {
  const taken = Object.keys(view.compose.file.volumes);
  for (const service of view.services.filter(other => other.keys[0] !== "jobs" && hasOneTask(other))) {
    const { volumes = [], copies = [] } = service.stage ?? {};
    for (const folder of new Set(volumes.map(volume => path.posix.resolve("/", volume)))) {
      const isData = isNamedLikeData("", folder) && !DISPOSABLE_FOLDER.test(folder);
      if (!isData || isDecided(folder, service) || copies.some(({ to }) => isInside(to, folder))) continue;

      const [source = ""] = volumeKeys([`${service.name}${folder}`], taken).values();
      taken.push(source);
      yield {
        ...suggestVolume(service, folder, source),
        what: `has no volume at ${folder}, so those files are lost at each release`,
      };
    }
  }
}

const suggestIgnoring = ({ name, keys }: ServiceView, folder: string): Suggestion => ({
  where: name,
  what: "seems to be only a cache",
  fix: `Let releases drop its files in ${folder}. If it also keeps jobs or sessions, mount a volume there instead`,
  changes: [{ kind: "set", keys: [...keys, "deploy", "labels", IGNORE_FILES_LABEL], value: folder }],
});

function suggestVolume({ name, keys, declared }: ServiceView, target: string, source: string): Suggestion {
  const anonymous = (declared.volumes ?? []).filter(mount => mount.target === target);
  return {
    where: name,
    what: "has no volume, so its data is lost at each restart",
    fix: `Mount the volume ${source} at ${target}`,
    changes: [
      ...anonymous.map((mount): Change => ({ kind: "remove-mount", keys, mount })),
      { kind: "add-mount", keys, mount: { type: "volume", source, target } },
      { kind: "set", keys: ["volumes", source], value: {} },
    ],
  };
}

const hasOneTask = ({ declared: { deploy } }: ServiceView): boolean =>
  deploy?.mode !== "global" && (deploy?.replicas ?? 1) <= 1;

/** Returns whether the compose file already keeps the files in a folder, or says that they do not matter. */
function isDecided(folder: string, { declared }: ServiceView): boolean {
  const { volumes = [], tmpfs = [], labels, deploy } = declared;
  const targets = [
    ...volumes
      .filter(({ type, source, read_only }) => type === "tmpfs" || (source && !read_only))
      .map(({ target = "" }) => target),
    ...[tmpfs].flat().map(entry => entry.replace(/:.*/, "")),
  ];
  return (
    targets.some(target => isInside(folder, target) || isInside(target, folder)) ||
    IGNORE_FILES_LABEL in { ...labels, ...deploy?.labels }
  );
}

/** Returns a data store's command and configuration files, with a line for each option, as in `save 60 1`. */
const optionsOf = (service: ServiceView, { view }: Draft): string =>
  [startScriptOf(service).replaceAll(/(^|\s)--/g, "\n"), ...contentsOf(service, view)].join("\n");

/** Returns the folder in which a data store writes its files. Returns `undefined` if it writes none, or if that is unknown. */
function dataFolderOf(service: ServiceView, draft: Draft): string | undefined {
  const { software, stage, declared, environment } = service;
  const image = (stage?.base ?? declared.image ?? "").replace(/@.*/, "");
  const options = optionsOf(service, draft);

  const savesNothing = /^save\s*(""|''|\\"\\")?\s*$/m.test(options) && !/^appendonly\s+"?yes/m.test(options);
  if (REDIS.test(software) && savesNothing) return undefined;
  if (/^(\S+\/)?bitnami/.test(image)) return `/bitnami/${software}${REDIS.test(software) ? "/data" : ""}`;

  const chosen = /^(?:dir|datadir|dbpath)[\s=]+"?(\/[\w./-]+)/m.exec(options)?.[1];
  if (!POSTGRES.test(software)) return chosen ?? DATA_FOLDERS.find(([names]) => names.test(software))?.[1];

  // The image's VOLUME has moved in version 18. A tag without a version stands for the newest.
  const version = Number((/:.*\bpg(\d+)/.exec(image) ?? /:(\d+)[^/]*$/.exec(image))?.[1] ?? 18);
  const volume = version < 18 ? "/var/lib/postgresql/data" : "/var/lib/postgresql";
  const { PGDATA = volume } = environment;
  return isInside(PGDATA, volume) ? volume : PGDATA;
}

/** Returns whether a Redis server has signs of a cache, and no sign of a queue or of sessions. */
function isOnlyCache(server: ServiceView, draft: Draft): boolean {
  if (!REDIS.test(server.software)) return false;
  const options = optionsOf(server, draft);
  if (/^appendonly\s+"?yes/m.test(options)) return false;
  // Such a server drops any key as soon as it needs the memory.
  if (/^maxmemory-policy\s+"?allkeys/m.test(options)) return true;

  // A variable either has the server's address, or selects a driver, as in `CACHE_STORE=redis`.
  const uses = settingsOf(draft)
    .filter(({ service, value }) => service !== server && (namesHost(value, server) || REDIS.test(value)))
    .map(({ name }) => name);
  const hasWorker = draft.view.services.some(service =>
    QUEUE_WORKER.test(`${service.name} ${startScriptOf(service)}`),
  );
  if (uses.some(name => NOT_ONLY_CACHE.test(name))) return false;

  const isAlwaysCache = uses.length > 0 && uses.every(name => CACHE.test(name));
  return isAlwaysCache || (!hasWorker && [server.name, ...uses].some(name => CACHE.test(name)));
}
