/** Checks a stack's published ports against the cluster's firewall and the ports that the nodes reserve. */
import type { ValidationError } from "../../common/errors";
import { INGRESS_LABEL } from "../../network/ingress";
import {
  accessTo,
  DOCKER_API_PORT,
  GOSSIP_PORT,
  type OpenPortsOutput,
  type SwarmPorts,
} from "../../network/ports";
import type { Compose } from "./compose/compose";
import { type Tree, treeOf } from "./compose/tree";

/** A port of a service. If `published` is missing, Swarm chooses the published port. */
interface Port {
  readonly published?: number;
  readonly target: number;
  readonly protocol?: string;
  readonly mode?: string;
}

export const portsOf = (service: Tree): readonly Port[] => (service.ports ?? []) as Port[];

/** Returns a warning for each service with a published port that the firewall does not open to anyone. */
export function closedPortWarnings({ file }: Compose, open: OpenPortsOutput): string[] {
  return Object.entries(file.services).flatMap(([name, service]) => {
    const closed = portsOf(service)
      .filter(
        ({ published, protocol = "tcp" }) => published && accessTo(published, protocol, open) === "nobody",
      )
      .map(({ published, protocol = "tcp" }) => `${published}/${protocol}`);
    // Skip the ingress's proxy service, because the ingress creates its own firewall.
    if (closed.length === 0 || INGRESS_LABEL in treeOf(treeOf(service.deploy).labels)) return [];

    const portList = closed.length > 5 ? `${closed[0]} and ${closed.length - 1} more` : closed.join(", ");
    return `services.${name} publishes ${portList}, which the cluster's firewall blocks. Open a port in \`firewall.publish\` or \`firewall.inbound\`. Other services can reach this service without \`ports\``;
  });
}

/**
 * Returns a validation error for each published port that the nodes use themselves, such as the SSH port. The routing
 * mesh would take over that port on every node.
 *
 * @param ports - The cluster's ports that this program knows. The manager checks the rest, in
 * nodes-program/src/deploy/plan/conflicts.py.
 */
export function reservedPortErrors({ file }: Compose, ports: Partial<SwarmPorts>): ValidationError[] {
  const { ssh, listen, dataPath, report, store, tunnel } = ports;
  const purposeByPort = new Map([
    [`${DOCKER_API_PORT}/tcp`, "the Docker API"],
    [`${GOSSIP_PORT}/tcp`, "the swarm's gossip"],
    [`${GOSSIP_PORT}/udp`, "the swarm's gossip"],
  ]);
  if (ssh) purposeByPort.set(`${ssh}/tcp`, "SSH");
  if (listen) purposeByPort.set(`${listen}/tcp`, "the swarm's managers");
  if (report) purposeByPort.set(`${report}/tcp`, "alerts");
  if (store) purposeByPort.set(`${store}/tcp`, "the image store");
  if (dataPath) purposeByPort.set(`${dataPath}/udp`, "the swarm's overlay networks");
  if (tunnel) purposeByPort.set(`${tunnel}/udp`, "encrypted overlay networks");

  return Object.entries(file.services).flatMap(([name, service]) =>
    portsOf(service).flatMap(({ published = 0, target, protocol = "tcp" }) => {
      const purpose = purposeByPort.get(`${published}/${protocol}`);
      if (!purpose) return [];

      const suggestion = `${20_000 + (published % 10_000)}:${target}${protocol === "tcp" ? "" : `/${protocol}`}`;
      return {
        path: `services.${name}.ports`,
        reason: `the nodes need ${published}/${protocol} for ${purpose}, so a service cannot publish it; publish another port, as in "${suggestion}"`,
      };
    }),
  );
}
