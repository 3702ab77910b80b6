/** Decides which of production's settings staging gets. Each new setting needs a decision here, or tsc fails. */
import type { SwarmIngressArgs } from "../../../components/applications/ingress/args";
import type { SwarmStackArgs } from "../../../components/applications/stack/args";
import { listOf, mapValues, type Tree, treeOf } from "../../../components/applications/stack/compose/tree";
import type { SwarmClusterArgs } from "../../../components/cluster/args";
import type { ManagerPoolOptions, WorkerPoolOptions } from "../../../components/nodes/args";
import type { SshOptions } from "../../../components/ssh/args";
import type { SwarmOptions } from "../../../components/swarm/options";
import { pathBelow } from "../../pulumi/config-path";
import { Secret } from "./production";

/** In GiB. A block volume that production has adopted needs no size, but a new one does. */
const VOLUME_SIZE = 10;

/** Returns staging's value of a setting, or `undefined`. Adds the path of whatever it leaves out to `paths`. */
type Rule = (value: unknown, at: string, paths: string[]) => unknown;
type Rules<Args> = Record<keyof Args, Rule>;

const copy: Rule = value => value;
const omit: Rule = (_value, at, paths) => void paths.push(at);
/** For what records production's history, which is not worth a mention. */
const forget: Rule = () => undefined;

const decided =
  (rule: Rule) =>
  <Key extends string>(...names: Key[]) =>
    Object.fromEntries(names.map(name => [name, rule])) as Record<Key, Rule>;
const copied = decided(copy);
const omitted = decided(omit);
const forgotten = decided(forget);

/** Applies a rule to each key of a mapping. A key without a rule gets the rule `others`. */
const keys =
  (rules: Partial<Record<string, Rule>>, others = copy): Rule =>
  (value, at, paths) => {
    // A mapping that is encrypted as a whole cannot be taken apart.
    if (value instanceof Secret) return omit(value, at, paths);
    const changed = mapValues(treeOf(value), (part, key) =>
      (rules[key] ?? others)(part, at ? pathBelow(at, key) : key, paths),
    );
    return Object.fromEntries(Object.entries(changed).filter(([, part]) => part !== undefined));
  };
const each = (rule: Rule): Rule => keys({}, rule);

/** Tags and load balancers are production's. A rule that names nothing else is left out. */
const firewallRules: Rule = (rules, at, paths) =>
  listOf(rules).flatMap((rule, i) => {
    const { tags, loadBalancers, ...rest } = treeOf(rule);
    if (!tags && !loadBalancers) return [rule];
    paths.push(`the tags and load balancers of ${at}[${i}]`);
    return rest.addresses ? [rest] : [];
  });

const volume: Rule = (...given) => ({
  size: VOLUME_SIZE,
  ...treeOf(keys({ ...omitted("existing", "snapshot"), formerName: forget })(...given)),
});

const NODE = { ...forgotten("revision"), ...omitted("backups") };
const POOL = {
  ...NODE,
  ...copied("count", "skip", "size", "image", "monitoring", "ipv6", "labels", "availability"),
  ...copied("dockerVersion", "daemon", "cloudInit"),
  nodes: each(keys(NODE)),
  tags: omit,
};

const CLUSTER = {
  ...omitted("reservedIp", "backup", "volumeBackups", "volumeSnapshots", "alerts", "deletionProtection"),
  ...omitted("tags", "project"),
  ...forgotten("deleteData", "imageStore"),
  ...copied("region", "controlEndpoint", "dockerApi", "imageCleanup", "logRetention", "dockerVersion"),
  ...copied("daemon", "cloudInit", "dockerMirror", "maintenance", "rollout", "securityUpdates", "timeouts"),
  managers: keys({ ...POOL, allowEvenCount: copy } satisfies Rules<ManagerPoolOptions>),
  workers: each(
    keys({
      ...POOL,
      reservedIps: copy,
      // Without production's bastion, staging could not reach a private node.
      publicAddress: omit,
      formerName: forget,
      volumes: each(volume),
    } satisfies Rules<WorkerPoolOptions>),
  ),
  firewall: keys({ inbound: firewallRules, outbound: firewallRules }),
  // Without these keys, staging gets a VPC of its own.
  vpc: keys(omitted("id", "range")),
  ssh: keys({
    ...omitted("publicKey", "privateKey", "existingKey", "proxy"),
    ...forgotten("formerPort", "formerUser"),
    ...copied("user", "port", "additionalKeys"),
  } satisfies Rules<SshOptions>),
  swarm: keys({
    externalCas: omit,
    ...forgotten("workerTokenRotation", "managerTokenRotation", "caRotation", "unlockKeyRotation"),
    ...forgotten("generation", "reconcile"),
    ...copied(
      "advertise",
      "dataPath",
      "listen",
      "listenPort",
      "dataPathPort",
      "addressPools",
      "addressPoolSize",
    ),
    ...copied("ingressSize", "certificateDays", "autolock", "allowMissingReplicas", "encryptedOverlays"),
  } satisfies Rules<SwarmOptions>),
} satisfies Rules<SwarmClusterArgs>;

/** names.ts adds staging's domains. */
const INGRESS = {
  ...forgotten("domain", "domains", "records"),
  certificate: omit,
  ...copied("loadBalancer", "dns", "letsEncrypt", "timeoutSeconds", "accessLog", "flags", "images"),
  ...copied("registries", "dockerConfig", "redeploy"),
} satisfies Rules<Omit<SwarmIngressArgs, "cluster" | "name">>;

/** stack.ts adds staging's values. */
const STACK = {
  ...forgotten("variables", "storedFiles", "environment", "formerCommand"),
  ...copied("name", "compose", "overrides", "envFiles", "profiles", "registries", "dockerConfig", "redeploy"),
  ...copied("prune", "rollback", "readinessCheck", "timeoutSeconds", "removeVolumes"),
  // A build with a newer base image would overwrite a tag in production's repository.
  build: () => ({ repository: "cluster" }),
} satisfies Rules<Omit<SwarmStackArgs, "cluster">>;

/** Returns the configuration without whatever names a thing of production, and the paths that were left out. */
export function withoutProductionSettings(config: Tree): { config: Tree; omitted: string[] } {
  const paths: string[] = [];
  const rule = keys({ ...CLUSTER, ingress: keys(INGRESS), stacks: each(keys(STACK)) });
  return { config: treeOf(rule(config, "", paths)), omitted: paths };
}
