/** Says in a preview if no service can run on the workers that an update adds. */
import * as pulumi from "@pulumi/pulumi";

import type { ExistingCluster } from "../account/existing-cluster";
import { reasonOf } from "../common/errors";
import { log, logMessage } from "../common/log";
import { type DeclaredService, stackServices } from "../common/run";
import type { LastSwarm } from "../last-state/swarm";
import { lookUpNode } from "../nodes/node";
import { queryDocker } from "../ssh/docker-query";
import { surroundings } from "../surroundings/surroundings";
import type { Wanted } from "./wanted";

const FORMAT = `{"name":{{json .Spec.Name}},"labels":{{json .Spec.Labels}},"placement":{{json .Spec.TaskTemplate.Placement}}}`;
const LIST_SERVICES = `ids=$(docker service ls --quiet) && { [ -z "$ids" ] || docker service inspect --format '${FORMAT}' $ids; }`;
const SECONDS = 10;
/** The pins of nodes-program/src/model/labels.py: to a copy of the data, or to a node by its name. */
const PIN = /^node\.labels\.digitalocean-swarm\.(data\.[^=!]+==.+|node==(?<node>.+))$/;
/** The other constraints that no new worker meets. */
const ELSEWHERE = /^node\.(role==manager|role!=worker|(id|hostname)==.+)$/i;

interface LiveService {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>> | null;
  readonly placement: { readonly Constraints?: readonly string[] } | null;
}

/** Logs a note if the update adds workers, while all services are pinned to other nodes. Never rejects. */
export async function noteIdleWorkers(
  wanted: Wanted,
  existingCluster: ExistingCluster,
  { controlLogin }: LastSwarm,
): Promise<void> {
  if (!pulumi.runtime.isDryRun() || !surroundings().makesOptionalRequests || !controlLogin) return;
  const workers = addedWorkers(wanted, existingCluster);
  if (workers.length === 0) return;

  try {
    const { services } = await queryDocker<{ services: LiveService[] }>(
      controlLogin,
      { services: LIST_SERVICES },
      SECONDS,
    );
    const applications = services.filter(service => !isProxy(service));
    const isIdle =
      applications.some(isPinned) &&
      applications.every(service => constraintsOf(service).some(constraint => excludes(constraint, workers)));
    if (!isIdle || (await mayFreeService(services, workers))) return;

    const text = `${workers.join(", ")} will stay idle, because each service is pinned to another node. To use ${workers.length > 1 ? "them" : "it"}, move a service's data there afterwards, as in \`digitalocean-swarm volumes move VOLUME ${workers[0]}\``;
    logMessage(undefined, { kind: "note", text }, `note: ${text}`);
  } catch (error) {
    // The stacks report a manager that does not respond, and their own errors.
    void log.debug(`cannot tell whether ${workers.join(", ")} will stay idle: ${reasonOf(error)}`);
  }
}

/** Returns the names of the new workers, unless the update removes a node, whose services may move to them. */
function addedWorkers({ nodes }: Wanted, { cluster, last }: ExistingCluster): string[] {
  const added = nodes.filter(node => !lookUpNode(last.droplets, cluster, node));
  const removesNode = nodes.length - added.length < last.droplets.size;
  return removesNode ? [] : added.filter(({ role }) => role === "worker").map(({ name }) => name);
}

const isProxy = ({ labels }: LiveService): boolean =>
  Boolean(labels?.["digitalocean-swarm.owner"]?.includes(":SwarmIngress$"));

const withoutSpaces = (constraint: string): string => constraint.replaceAll(" ", "");

const constraintsOf = ({ placement }: LiveService): string[] =>
  (placement?.Constraints ?? []).map(withoutSpaces);

const isPinned = (service: LiveService): boolean =>
  constraintsOf(service).some(constraint => PIN.test(constraint));

function excludes(constraint: string, workers: readonly string[]): boolean {
  const pin = PIN.exec(constraint);
  return pin ? !workers.includes(pin.groups?.node ?? "") : ELSEWHERE.test(constraint);
}

/** Returns whether the update may add a service, or may take away what keeps a service off the workers. */
async function mayFreeService(live: readonly LiveService[], workers: readonly string[]): Promise<boolean> {
  const staysElsewhere = ({ name, constraints, hasMounts }: DeclaredService) =>
    constraints.some(constraint => excludes(withoutSpaces(constraint), workers)) ||
    (hasMounts && live.some(service => service.name === name && isPinned(service)));

  const declared = await Promise.all(stackServices().map(servicesOf => servicesOf()));
  return declared.some(services => !services?.every(staysElsewhere));
}
