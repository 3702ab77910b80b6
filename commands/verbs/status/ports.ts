/** Probes the published ports from this machine, and diagnoses ports that do not respond. */
import { connect } from "node:net";

import type { Problem } from "../../../components/common/problem";
import { INGRESS_LABEL } from "../../../components/network/ingress";
import { cutsConnections } from "../../../components/network/mesh";
import { accessTo, mayBeHttp } from "../../../components/network/ports";
import type { NodeOutput } from "../../../components/nodes/node";
import { eachOf } from "../../common/process";
import type { EngineService } from "../../inspect/engine-objects";
import { liveTasks, taskCounts } from "../../inspect/facts";
import type { ClusterView } from "../../inspect/inspect";
import type { Listener } from "../../inspect/listeners";
import type { SwarmView } from "../../inspect/swarm";
import type { Cluster } from "../../pulumi/cluster";

/** The connection timeout. A firewall drops packets silently, so a blocked port only shows as a timeout. */
const CONNECT_TIMEOUT_MS = 4000;
const AT_A_TIME = 200;
/** The maximum number of ports probed per service, because a port range may have thousands. */
const MAX_PORTS = 10;

/** Returns whether a TCP port accepts a connection. */
export type PortCheck = (address: string, port: number) => Promise<boolean>;

/** The result of probing a published port from this machine. */
export interface PortStatus {
  /** The port and its protocol, such as `80/tcp`. */
  readonly port: string;
  readonly service: string;
  /** The nodes on which the port accepts a connection. Missing for UDP and SCTP ports, which are not probed. */
  readonly answersOn?: readonly string[];
  /** Why the port does not respond on all nodes. */
  readonly causes: readonly ReachabilityProblem[];
}

/** A reason why a port or URL does not respond. */
export interface ReachabilityProblem extends Problem {
  /** Whether the cause may be intentional, as with a port that only a load balancer can reach. */
  readonly mayBeMeant: boolean;
}

/** A published port with a fixed number, and the nodes on which it should accept connections. */
interface Published {
  readonly service: EngineService;
  readonly number: number;
  readonly target: number;
  readonly protocol: string;
  readonly isHostMode: boolean;
  readonly nodes: readonly NodeOutput[];
}

/** Probes each published port on each node that has a public address. */
export async function checkPorts(
  cluster: Cluster,
  inspection: ClusterView,
  probe: PortCheck = probeTcp,
): Promise<PortStatus[]> {
  if (!("view" in inspection.swarm)) return [];

  const swarm = inspection.swarm.view;
  const ports = publishedPorts(swarm, cluster);
  const targets = ports
    .filter(({ protocol }) => protocol === "tcp")
    .flatMap(port => port.nodes.filter(node => node.publicAddress).map(node => ({ port, node })));
  const isOpen = await eachOf(targets, AT_A_TIME, ({ port, node }) => probe(node.publicAddress, port.number));
  const open = targets.filter((_, i) => isOpen[i]);

  return ports.map(published => {
    const reachableNodes = open.filter(({ port }) => port === published).map(({ node }) => node);
    const answersOn = published.protocol === "tcp" ? reachableNodes.map(({ name }) => name) : undefined;
    const causes = diagnosePort(published, answersOn, cluster, swarm, inspection);

    return {
      port: `${published.number}/${published.protocol}`,
      service: published.service.Spec.Name,
      answersOn,
      causes,
    };
  });
}

/** Returns whether a TCP port accepts a connection within the timeout. */
function probeTcp(host: string, port: number): Promise<boolean> {
  return new Promise(resolve => {
    const end = (isOpen: boolean) => () => {
      socket.destroy();
      resolve(isOpen);
    };
    const socket = connect({ host, port, timeout: CONNECT_TIMEOUT_MS }, end(true));
    socket.on("error", end(false)).on("timeout", end(false));
  });
}

/**
 * Lists the ports that services publish with a fixed number, each with the nodes on which it should accept
 * connections.
 */
export function publishedPorts(swarm: SwarmView, cluster: Cluster): Published[] {
  const readyNodes = cluster.nodes.filter(({ nodeId }) =>
    swarm.nodes.some(({ ID, Status }) => ID === nodeId && Status.State === "ready"),
  );
  // Skip the ingress proxy if it is behind a load balancer, because only the load balancer can reach its port.
  return swarm.services
    .filter(({ Spec }) => Spec.Labels?.[INGRESS_LABEL] !== "loadBalancer")
    .flatMap(service => {
      const nodesWithTasks = new Set(liveTasks(service, swarm).map(({ NodeID }) => NodeID));
      return (service.Endpoint?.Ports ?? []).slice(0, MAX_PORTS).map(port => ({
        service,
        number: port.PublishedPort ?? 0,
        target: port.TargetPort,
        protocol: port.Protocol,
        isHostMode: port.PublishMode === "host",
        nodes: readyNodes.filter(({ nodeId }) => port.PublishMode !== "host" || nodesWithTasks.has(nodeId)),
      }));
    })
    .filter(({ number }) => number > 0)
    .sort((first, second) => first.number - second.number);
}

/**
 * Returns the reasons why a published port is unreachable or drops connections.
 * @param reachableOn - The nodes on which the port accepted a connection, or `undefined` if it was not
 * probed.
 */
function diagnosePort(
  published: Published,
  reachableOn: readonly string[] | undefined,
  cluster: Cluster,
  swarm: SwarmView,
  { hosts }: ClusterView,
): ReachabilityProblem[] {
  const { service, number, protocol, isHostMode, nodes } = published;
  const name = service.Spec.Name;
  const port = `${number}/${protocol}`;
  const causes: ReachabilityProblem[] = [];
  const addCause = (mayBeIntended: boolean, what: string, todo: string) =>
    causes.push({
      about: name,
      what: `the port ${port} of ${name} ${what}`,
      todo,
      mayBeMeant: mayBeIntended,
    });

  // Treat the ingress proxy's ports as open to everyone, because a separate firewall opens them.
  const access = service.Spec.Labels?.[INGRESS_LABEL]
    ? "all"
    : cluster.openPorts && accessTo(number, protocol, cluster.openPorts);
  const howToOpen =
    protocol !== "tcp" || mayBeHttp(number)
      ? `To open the port to everyone, add ${port} to \`firewall.publish\`, and deploy`
      : "A database should not be open to everyone. To let a client in, add its address to `firewall.inbound`";
  if (!reachableOn?.length && access === "nobody") addCause(true, "is closed in the firewall", howToOpen);
  if (reachableOn?.length === 0 && access === "some")
    addCause(true, "is open only to the sources in `firewall.inbound`", howToOpen);

  // Check whether and where the service's tasks run.
  if (taskCounts(service, swarm).running === 0)
    // Report the silent port only as a note. Its cause, the service's missing tasks, is already reported as a problem.
    addCause(
      true,
      "does not respond, because the service has no running task",
      `\`docker service ps --no-trunc ${name}\` on a manager says why`,
    );
  else if (isHostMode && !nodes.some(node => node === cluster.nodes[0]))
    addCause(
      true,
      `has \`mode: host\`, so it answers only on ${nodes.map(node => `${node.name} (${node.publicAddress || node.privateAddress})`).join(", ")}, and not at ${cluster.controlEndpoint}`,
      "Without `mode: host` the port is open on every node",
    );

  const tasks = [...hosts.values()].flatMap(host => ("view" in host ? host.view.tasks : []));
  const listenerProblems = tasks
    .filter(task => task.serviceId === service.ID)
    .map(task => listenerProblem(published, task.listeners));
  // Report a problem only if none of the tasks listens on the target port. If only some do not, they may still be starting.
  if (!reachableOn?.length && listenerProblems[0] && listenerProblems.every(Boolean))
    addCause(false, ...listenerProblems[0]);

  // If nothing above explains an unreachable port, suspect the network.
  const unreachable = nodes.filter(node => node.publicAddress && reachableOn?.includes(node.name) === false);
  if (causes.length === 0 && unreachable.length > 0)
    addCause(
      access === undefined,
      `is not reachable from this machine on ${unreachable.map(node => node.name).join(", ")}`,
      access === undefined
        ? "Check that `firewall.publish` has the port. `status` checks this for you if the stack exports the cluster's `openPorts`"
        : "Check that this machine's network allows outgoing connections to the port, and check `journalctl -u docker` on those nodes: the routing mesh needs a kernel with IPVS",
    );
  const droppingConnections = nodes.filter(({ nodeId }) =>
    cutsConnections(swarm.nodes.find(({ ID }) => ID === nodeId)?.Description.Engine?.EngineVersion ?? ""),
  );
  if (!isHostMode && droppingConnections.length > 0)
    addCause(
      true,
      `loses open connections whenever a task stops, as Docker 29.0 or 29.1 runs on ${droppingConnections.map(node => node.name).join(", ")}`,
      "Set `dockerVersion` to 29.2.0 or later",
    );
  return causes;
}

/**
 * Returns the problem and its fix if a container does not listen on the target port of a published port, and otherwise
 * `undefined`.
 */
function listenerProblem(
  { number, target, protocol }: Published,
  sockets: readonly Listener[],
): [what: string, todo: string] | undefined {
  if (protocol === "sctp") return undefined;

  const listeners = sockets.filter(listener => listener.protocol === protocol);
  const onTarget = listeners.filter(({ port }) => port === target);
  if (onTarget.some(({ isLoopback }) => !isLoopback)) return undefined;

  const where = `leads to port ${target} of the container, where`;
  if (onTarget.length > 0)
    return [`${where} the program listens only on localhost`, "Make the program listen on 0.0.0.0"];

  const otherPort = listeners.find(({ isLoopback }) => !isLoopback)?.port;
  return [
    `${where} nothing listens`,
    otherPort && protocol === "tcp"
      ? `The container listens on ${otherPort}: if that is your application's port, write "${number}:${otherPort}" in \`ports\``
      : "Check the service's log to see whether its program has started",
  ];
}
