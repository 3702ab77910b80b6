/** Warns about settings that work with Docker Compose but may not work on a swarm. */
import { isTypoOf } from "../../../../common/typos";
import type { Service } from "../table";
import { getOwnProperty, type Tree, treeOf } from "../tree";
import type { TranslationContext } from "./context";
import { deployedName } from "./service-names";

const SERVICE_EXTENSIONS = ["x-ports", "x-remove"];
const LOCAL_VARIABLES = "x-local-variables";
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
  { warn, advise }: TranslationContext,
): void {
  const at = `services.${name}.volumes`;
  for (const { type, source = "" } of service.volumes ?? []) {
    if (type !== "bind" || !source.startsWith("/")) continue;

    if (DOCKER_SOCKET.test(source) && !isSwarmAware(service))
      advise(
        at,
        `through ${source} the service sees only the containers of its own node, but other services may run on other nodes. If the service is a proxy, use \`x-ports\` and the ingress instead. If the service must run on every node, set \`deploy.mode: global\``,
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

/**
 * Returns whether a service that mounts the Docker socket seems designed for Swarm: it is global, mentions Swarm, or
 * runs on managers and is not a proxy.
 */
function isSwarmAware({ deploy = {}, command, environment, image = "" }: Service): boolean {
  if (deploy.mode?.startsWith("global") || /swarm/i.test(JSON.stringify([command, environment, image])))
    return true;
  const isOnManagers = deploy.placement?.constraints?.some(text => /node\.role\s*==\s*manager/.test(text));
  return isOnManagers === true && !/traefik|nginx-proxy|docker-gen/.test(image);
}

/**
 * Reports a misspelled or misplaced extension. Unknown `x-` keys are ignored, so a typo would silently have no effect.
 * @param service - The service as written, before validation.
 */
export function warnOfExtensions(name: string, service: Tree, { warn, addHazard }: TranslationContext): void {
  for (const extension of SERVICE_EXTENSIONS) {
    const report = (key: string, value: unknown, advice: string) => {
      const path = `services.${name}.${key}`;
      const reason = `is ignored; ${advice}`;
      // A single value, or a key beside the real extension, may be the user's own.
      if (typeof value !== "object" || extension in service) warn(path, reason);
      else addHazard({ rule: "ignored-extension", service: deployedName(name), subject: path, path, reason });
    };

    for (const key of keysLike(extension, service).filter(key => key !== extension))
      report(key, service[key], `did you mean ${extension}?`);
    const deploy = treeOf(service.deploy);
    for (const key of keysLike(extension, deploy))
      report(`deploy.${key}`, deploy[key], `\`${extension}\` belongs next to \`deploy\`, not under it`);
  }

  for (const key of keysLike(LOCAL_VARIABLES, service))
    warn(
      `services.${name}.${key}`,
      `is ignored; \`${LOCAL_VARIABLES}\` belongs at the top level of the file`,
    );
}

export function warnOfTopLevelExtensions(file: Tree, { warn }: TranslationContext): void {
  for (const key of keysLike(LOCAL_VARIABLES, file).filter(key => key !== LOCAL_VARIABLES))
    warn(key, `is ignored; did you mean ${LOCAL_VARIABLES}?`);
}

const keysLike = (extension: string, tree: Tree): string[] =>
  Object.keys(tree).filter(key => key.startsWith("x-") && isTypoOf(key, extension));

/** Warns about each of the stack's `variables` for which a service gets another value from its `env_file`. */
export function warnOfContradictions(
  name: string,
  fromFiles: Tree,
  environment: Tree,
  { variables, warn }: TranslationContext,
): void {
  for (const [key, value] of Object.entries(variables))
    if ((getOwnProperty(fromFiles, key) ?? value) !== value && !Object.hasOwn(environment, key))
      warn(
        `services.${name}.env_file`,
        `the service gets ${key} from this file, although \`variables\` has a different value. To use the value in \`variables\`, add \`${key}: \${${key}}\` to the service's \`environment\``,
      );
}

/** Warns about uploads, configs and secrets that others cannot read, unless the service's user ID is known. */
export function warnOfPrivateFiles(name: string, service: Service, { advise }: TranslationContext): void {
  const { user = "", configs = [], secrets = [] } = service;
  const isUserIdKnown = /^(\d+|root)(:|$)/.test(user);
  if (isUserIdKnown) return;

  // The bit 0o004 is the read permission for other users.
  const [first, ...more] = [...configs, ...secrets].filter(({ mode = 0o444 }) => (mode & 0o004) === 0);
  if (first)
    advise(
      `services.${name}`,
      `${first.target ?? first.source}${more.length > 0 ? ` (and ${more.length} more)` : ""} belongs to user ${first.uid ?? 0}, and other users cannot read the file. Find the numeric ID of the application's user with \`ps\` in the container. For a bind-mounted file, set the service's \`user\` to that ID. For an entry of \`secrets\` or \`configs\`, also set the entry's \`uid\` to that ID`,
    );
}
