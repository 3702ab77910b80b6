import type { OpenPortsOutput } from "../../components/network/ports";
import type { NodeOutput, Role } from "../../components/nodes/node";
import { CommandFailed } from "../common/process";
import { textsIn } from "../common/redact";

/** A jump host for SSH connections to the nodes. */
export interface Bastion {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  /** Secret. */
  readonly privateKey: string;
  readonly hostKey?: string;
}

/**
 * A cluster, read from the outputs of its Pulumi stack: the nodes that the Pulumi program declares, and how to connect to
 * them.
 */
export interface Cluster {
  /** The managers, then the workers. */
  readonly nodes: readonly NodeOutput[];
  /** Droplets of the cluster that are in the stack's state but not in its outputs, as after a failed `pulumi up`. */
  readonly unlisted?: readonly NodeOutput[];
  /** The names of the Docker stacks that the Pulumi stack's state has on this cluster. */
  readonly stacks?: readonly string[];
  /** The warnings of those stacks' last deployments about sample signing keys. */
  readonly sampleKeys?: readonly string[];
  /** Set if the Pulumi stack's state shows that the setting `backup` saves the swarm's state. */
  readonly hasSwarmBackups?: boolean;
  /** The address at which clients reach one of the swarm's managers. */
  readonly controlEndpoint: string;
  readonly user: string;
  readonly port: number;
  /** Secret. */
  readonly privateKey: string;
  readonly bastion?: Bastion;
  readonly clusterId?: string;
  /** Secret. */
  readonly unlockKey?: string;
  /** The outputs `workerToken` and `managerToken`. Secret. */
  readonly joinTokens?: Partial<Record<Role, string>>;
  readonly dockerApi?: DockerApi;
  readonly openPorts?: OpenPortsOutput;
}

/** The address of the Docker API over TLS, and the certificates for it. */
export interface DockerApi {
  readonly host: string;
  readonly ca: string;
  readonly certificate: string;
  /** Secret. */
  readonly key: string;
}

type Values = Readonly<Record<string, unknown>>;

/** The text that Pulumi prints in place of a secret. */
const MASKED_SECRET = "[secret]";

/**
 * Finds a cluster in a stack's outputs. A program may rename or nest the outputs, so each value is found either by its
 * output name in `SwarmCluster` or by its format and fields.
 *
 * @throws CommandFailed if outputs are missing (the message lists them), or if the outputs describe several clusters.
 */
export function readCluster(outputs: Values): Cluster {
  const objects: readonly object[] = nestedObjects(outputs);
  const dockerApi = objects.find(isDockerApi);
  const plain = objects.filter(object => object !== dockerApi && !isSshLogin(object)) as Values[];
  // Finds a string output by its name, or else by a pattern that its value matches.
  const findOutput = (name: string, shape?: RegExp): string | undefined => {
    const named = plain.map(object => object[name]).find(isText);
    if (named !== undefined || !shape) return named;
    return plain
      .flatMap(object => Object.values(object))
      .find((value): value is string => typeof value === "string" && shape.test(value));
  };

  // Collect the nodes, with the managers first.
  const nodesById = new Map(objects.filter(isNode).map(node => [node.nodeId, node]));
  const nodes = [...nodesById.values()].sort(
    (first, second) => Number(second.role === "manager") - Number(first.role === "manager"),
  );
  const duplicate = nodes.find(({ name }, i) => nodes.findIndex(node => node.name === name) < i);
  if (duplicate)
    throw new CommandFailed(
      `the outputs describe several clusters: two nodes are named "${duplicate.name}". Pass the outputs of one cluster with \`--outputs\``,
    );

  // Find the address and the key for SSH.
  const sshTarget = parseDockerHost(findOutput("dockerHost", /^ssh:\/\//));
  const controlEndpoint = findOutput("controlEndpoint") ?? sshTarget?.host;
  const access = objects.filter(isSshLogin).find(({ host }) => host === controlEndpoint);
  const privateKey = findOutput("sshPrivateKey", /^-----BEGIN [A-Z ]*PRIVATE KEY-----/) ?? access?.privateKey;
  if (privateKey === MASKED_SECRET)
    throw new CommandFailed(
      "the secrets in these outputs are masked: create the file with `pulumi stack output --json --show-secrets`",
    );

  const missing = [
    ...(nodes.some(({ role }) => role === "manager") ? [] : ["managers"]),
    ...(controlEndpoint ? [] : ["dockerHost"]),
    ...(privateKey ? [] : ["sshPrivateKey"]),
  ];
  if (!controlEndpoint || !privateKey || missing.length > 0)
    throw new CommandFailed(
      `these cluster outputs are missing: ${missing.join(", ")}. Export these properties of \`SwarmCluster\` from your program, then deploy`,
    );

  const port = plain.map(object => object.sshPort).find(value => typeof value === "number");
  return {
    nodes,
    controlEndpoint,
    privateKey,
    user: findOutput("sshUser") ?? sshTarget?.user ?? "root",
    port: port ?? sshTarget?.port ?? 22,
    bastion: findBastion(objects, controlEndpoint),
    dockerApi,
    openPorts: objects.find(isOpenPorts),
    clusterId: findOutput("clusterId"),
    unlockKey: findOutput("unlockKey", /^SWMKEY-/),
    joinTokens: { worker: findOutput("workerToken"), manager: findOutput("managerToken") },
  };
}

/**
 * Finds the bastion in the stack's outputs. Looks for its output name first, and then for any object with the fields of an
 * SSH login. The cluster's `access` output is such an object too, so objects whose host is the control endpoint are skipped.
 */
function findBastion(objects: readonly object[], controlEndpoint: string): Bastion | undefined {
  const named: readonly object[] = nestedObjects(
    (objects as Values[]).map(object => object.sshProxy ?? object.proxy),
  );
  return named.find(isSshLogin) ?? objects.filter(isSshLogin).find(({ host }) => host !== controlEndpoint);
}

/** Returns the cluster's nodes, plus its droplets that are only in the Pulumi state. SSH can connect to both kinds. */
export function hostsOf({ nodes, unlisted = [] }: Cluster): NodeOutput[] {
  return [...nodes, ...unlisted];
}

export function managerNames({ nodes }: Cluster): string[] {
  return nodes.filter(({ role }) => role === "manager").map(({ name }) => name);
}

/** Finds a node by its name or hostname. @throws CommandFailed if no node matches. The message lists all nodes. */
export function nodeOf(cluster: Cluster, name: string): NodeOutput {
  const nodes = hostsOf(cluster);
  const match = nodes.find(node => node.name === name || node.hostname === name);
  if (match) return match;
  throw new CommandFailed(
    `there is no node "${name}"; the nodes are ${nodes.map(node => node.name).join(", ")}`,
  );
}

/** The names of the outputs that are not secret. */
const PUBLIC_OUTPUTS =
  /^(clusterId|controlEndpoint|dockerHost|sshUser|sshHostKey|tag|firewallId|vpcId|vpcRange|host|ca|certificate|toAll|toSome)$/;

/**
 * Returns all strings in a stack's outputs, except those known not to be secret. Outputs that do not belong to the cluster
 * are included, because they may be secret too.
 */
export function secretsIn(outputs: Values): string[] {
  const objects = nestedObjects(outputs);
  const tags = objects.flatMap(object => textsIn(object.tags));
  return objects
    .filter(object => !isNode(object))
    .flatMap(object => Object.entries(object))
    .filter(([key]) => !PUBLIC_OUTPUTS.test(key))
    .flatMap(([, value]) => [value].flat())
    .filter(value => typeof value === "string")
    .filter(value => !tags.includes(value));
}

/**
 * Returns all objects nested in a value, outer objects first. Converts keys to camel case, because Python programs export
 * names such as `node_id`.
 */
function nestedObjects(value: unknown): Values[] {
  if (typeof value !== "object" || value === null) return [];
  if (Array.isArray(value)) return value.flatMap(nestedObjects);

  const camelCased = Object.fromEntries(
    Object.entries(value).map(([key, child]) => [
      key.replace(/_([a-z])/g, (_, letter: string) => letter.toUpperCase()),
      child as unknown,
    ]),
  );
  return [camelCased, ...Object.values(camelCased).flatMap(nestedObjects)];
}

/** Returns whether an object has a non-empty string under each of these keys. */
function hasStrings(object: object, ...keys: readonly string[]): boolean {
  return keys.every(key => isText((object as Values)[key]));
}

function isText(value: unknown): value is string {
  return typeof value === "string" && value !== "";
}

function isNode(object: object): object is NodeOutput {
  return hasStrings(object, "nodeId", "name", "hostname", "role", "pool") && "publicAddress" in object;
}

function isDockerApi(object: object): object is DockerApi {
  return hasStrings(object, "host", "ca", "certificate", "key");
}

function isSshLogin(object: object): object is Bastion {
  return hasStrings(object, "host", "user", "privateKey") && "port" in object;
}

/** Splits `ssh://USER@ADDRESS[:PORT]` into its parts. */
function parseDockerHost(
  dockerHost: string | undefined,
): { host: string; user: string; port: number } | undefined {
  if (dockerHost === undefined || !URL.canParse(dockerHost)) return undefined;
  const { hostname, username, port } = new URL(dockerHost);
  return { host: hostname, user: username || "root", port: Number(port || 22) };
}

function isOpenPorts(value: object): value is OpenPortsOutput {
  return ["toAll", "toSome"].every(key => Array.isArray((value as Values)[key]));
}
