/** Warns about settings that work with Docker Compose but may not work on a swarm. */
import { isTypoOf } from "../../../common/typos";
import type { ComposeFile, Service } from "../table";
import { listOf, own, type Tree, treeOf } from "../tree";
import type { TranslationContext } from "./context";

const DOCKER_SOCKET = /^(\/var)?\/run\/docker\.sock$/;
/** Matches the paths that exist on every node. Block volumes are mounted under /mnt. */
const ON_EVERY_NODE = new RegExp(
  `^(${[
    "/(etc|home|media|opt|root|run|srv|tmp|usr|var|var/lib|var/run|var/tmp)?",
    "/(bin|dev|lib|mnt|proc|sys|usr/bin|usr/lib|var/lib/docker)(/.*)?",
    "/etc/(group|hostname|hosts|localtime|machine-id|os-release|passwd|resolv.conf|ssl|ssl/certs|ssl/certs/ca-certificates.crt)",
    "/var/log(/journal)?|/usr/share/zoneinfo(/.*)?|(/var)?/run/(docker.sock|dbus|udev|containerd(/.*)?)",
  ].join("|")})/?$`,
);

/**
 * Warns about bind mounts of the Docker socket, and of host paths that a node may lack.
 * @param deployed - The last deployed compose file, as JSON. A host path that was already mounted in that deployment
 * causes no warning, because the deployment could only succeed if the path existed.
 */
export function warnOfHostMounts(
  name: string,
  service: Service,
  deployed: string,
  { warn }: TranslationContext,
): void {
  const at = `services.${name}.volumes`;
  for (const { type, source = "" } of service.volumes ?? []) {
    if (type !== "bind" || !source.startsWith("/")) continue;
    if (DOCKER_SOCKET.test(source) && !knowsTheSwarm(service))
      warn(
        at,
        `through ${source} the service sees only the containers of its own node, but other services may run on other nodes. If the service is a proxy, use \`x-ports\` and the ingress instead. If it has work to do on each node, give it \`deploy.mode: global\``,
      );
    if (ON_EVERY_NODE.test(source) || deployed.includes(`"source":${JSON.stringify(source)}`)) continue;
    warn(
      at,
      source === "/etc/timezone"
        ? "nodes with Debian 13 have no /etc/timezone, and reject the task. Remove the mount, and set `TZ` in `environment`"
        : `${source} is a path on the node, and Swarm does not create it. A node that lacks the path rejects the task. Use a named volume, or create the path in \`cloudInit\``,
    );
  }
}

function knowsTheSwarm({ deploy = {}, command, environment, image = "" }: Service): boolean {
  if (deploy.mode?.startsWith("global") || /swarm/i.test(JSON.stringify([command, environment, image])))
    return true;
  const isOnManagers = deploy.placement?.constraints?.some(text => /node\.role\s*==\s*manager/.test(text));
  return isOnManagers === true && !/traefik|nginx-proxy|docker-gen/.test(image);
}

/**
 * Warns about a misspelled or misplaced `x-ports`. Unknown `x-` keys are ignored, so a typo would silently leave the service
 * without its URL.
 * @param service - The service as written, before validation.
 */
export function warnOfExtensions(name: string, service: Tree, { warn }: TranslationContext): void {
  const isOurs = (key: string) => key.startsWith("x-") && isTypoOf(key, "x-ports");
  for (const key of Object.keys(service).filter(key => key !== "x-ports" && isOurs(key)))
    warn(`services.${name}.${key}`, "is ignored; did you mean x-ports?");
  for (const key of Object.keys(treeOf(service.deploy)).filter(isOurs))
    warn(`services.${name}.deploy.${key}`, "is ignored; `x-ports` belongs next to `deploy`, not under it");
}

/** Warns about each of the stack's `variables` for which a service gets another value from its `env_file`. */
export function warnOfContradictions(
  name: string,
  fromFiles: Tree,
  environment: Tree,
  { variables, warn }: TranslationContext,
): void {
  for (const [key, value] of Object.entries(variables))
    if ((own(fromFiles, key) ?? value) !== value && !Object.hasOwn(environment, key))
      warn(
        `services.${name}.env_file`,
        `the service gets ${key} from this file, and not the other value in \`variables\`. To use that value, add \`${key}: \${${key}}\` to the service's \`environment\``,
      );
}

/**
 * Warns about a named volume that a service loses because a later file replaces its `volumes`. The volume may have been
 * added after that file was written.
 */
export function warnOfDiscardedVolumes(
  file: ComposeFile,
  layers: readonly { readonly tree: Tree }[],
  { warn }: TranslationContext,
): void {
  const mounted = new Set(
    Object.values(file.services ?? {}).flatMap(({ volumes = [] }) => volumes.map(({ source }) => source)),
  );
  for (const [name, { volumes = [] }] of Object.entries(file.services ?? {})) {
    const written = layers.flatMap(({ tree }) => listOf(treeOf(own(treeOf(tree.services), name)).volumes));
    for (const { source, target } of written.map(treeOf))
      if (
        typeof source === "string" &&
        own(file.volumes, source) &&
        !mounted.has(source) &&
        !volumes.some(mount => mount.target === target)
      )
        warn(
          `services.${name}.volumes`,
          `an override file replaces this list, so the volume ${source} is not mounted, and its files are lost at each release. Add the mount to that file, or \`${source}: !reset null\` to its top-level \`volumes\``,
        );
  }
}
