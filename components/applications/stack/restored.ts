/** Recognizes a stack that is new to Pulumi's state, but has run before: in a lost cluster, or on another server. */
import { reasonOf } from "../../common/errors";
import { log } from "../../common/log";
import { known } from "../../common/run";
import { queryDocker } from "../../ssh/docker-query";
import type { Login } from "../../ssh/remote-program";
import { surroundings } from "../../surroundings/surroundings";
import type { Compose } from "./compose/compose";
import type { StackContext } from "./context";
import { mountSourcesIn } from "./mounts";
import { baselineOf, hasNeverBegun } from "./preview/snapshot";
import { hasNoApplication, restoredStacks } from "./recovery";

const QUERY_SECONDS = 30;

/** The stack's services, and the labels of each node. */
interface Traces {
  readonly services: readonly string[];
  readonly nodes: readonly (Readonly<Record<string, string>> | null)[];
}

/** Returns whether this deployment brings a stack back that Pulumi's state has never seen running. */
export async function isRestored(context: StackContext, compose: Compose): Promise<boolean> {
  const history = await context.history;
  if (Object.keys(baselineOf(history)?.before.services ?? {}).length > 0) return false;
  if ((await restoredStacks(context)).includes(context.name)) return true;

  // A failed deployment may have left services and volumes of its own.
  return hasNeverBegun(history) && isInSwarm(context, compose);
}

/** Returns whether the swarm has a service of the stack, or data that was imported or restored for the stack. */
async function isInSwarm(context: StackContext, { file }: Compose): Promise<boolean> {
  const { name, cluster, connection } = context;
  if (!surroundings().makesOptionalRequests) return false;
  // The last login is known before the cluster's resources are updated. A new cluster has none, and no data either.
  const login = await (cluster ? cluster.lastLogin() : known(connection));
  const traces = login && (await tracesOn(login, context));
  if (!traces) return false;

  const labels = mountSourcesIn(name, file).map(volumeLabelOf);
  return traces.services.length > 0 || traces.nodes.some(node => labels.some(label => node?.[label]));
}

/** Returns the key of the node label that locates a volume or a host path. See `key_of` in nodes-program/src/model/labels.py. */
const volumeLabelOf = (name: string): string =>
  `digitalocean-swarm.data.${/^[\w.-]+$/.test(name) ? `volume.${name}` : `hex.${Buffer.from(name).toString("hex")}`}`;

async function tracesOn(login: Login, { name, parent }: StackContext): Promise<Traces | undefined> {
  const commands = {
    services: `docker service ls --filter label=com.docker.stack.namespace=${name} --format '{{json .Name}}'`,
    nodes: "docker node inspect --format '{{json .Spec.Labels}}' $(docker node ls --quiet)",
  };
  try {
    return await queryDocker<Traces>(login, commands, QUERY_SECONDS);
  } catch (error) {
    void log.warn(
      `could not ask the manager at ${login.host} whether ${name} is being restored (${reasonOf(error)}), so ${name} counts as a new stack`,
      parent,
    );
    return undefined;
  }
}

/** Only a cluster can read the bucket, so the first deployment cannot know that backups are waiting there. */
export async function restoreAdvice({ name, cluster }: StackContext): Promise<string | undefined> {
  if (!cluster?.backups.areOn || !(await hasNoApplication(cluster.resource))) return undefined;
  return `If you are restoring ${name} from a lost cluster, it needs no edit. Set \`volumeBackups.takeOver\` to any text, and run \`pulumi up\` again. If another cluster has used the backups' prefix, the next error names the right value. Otherwise remove \`takeOver\` once ${name} runs`;
}
