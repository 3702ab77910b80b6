/** Finds published ports that the nodes need themselves. The routing mesh would take them on every node. */
import type { Fault } from "../common/faults";
import { DOCKER_API_PORT, GOSSIP_PORT, type SwarmPorts } from "../network/ports";
import type { Compose } from "./compose/compose";

/**
 * Returns a fault for each such port.
 *
 * @param ports - Those that the program knows. The manager checks the others: see scripts/stack/ports.py.
 */
export function reservedPorts({ file }: Compose, ports: Partial<SwarmPorts>): Fault[] {
  const { ssh, listen, dataPath } = ports;
  const taken = new Map([
    [`${DOCKER_API_PORT}/tcp`, "the Docker API"],
    [`${GOSSIP_PORT}/tcp`, "the swarm's gossip"],
    [`${GOSSIP_PORT}/udp`, "the swarm's gossip"],
  ]);
  if (ssh) taken.set(`${ssh}/tcp`, "SSH");
  if (listen) taken.set(`${listen}/tcp`, "the swarm's managers");
  if (dataPath) taken.set(`${dataPath}/udp`, "the swarm's overlay networks");
  return Object.entries(file.services).flatMap(([name, service]) =>
    ((service.ports ?? []) as { published?: number; target: number; protocol?: string }[]).flatMap(
      ({ published = 0, target, protocol = "tcp" }) => {
        const use = taken.get(`${published}/${protocol}`);
        if (!use) return [];
        const other = `${20_000 + (published % 10_000)}:${target}${protocol === "tcp" ? "" : `/${protocol}`}`;
        return {
          path: `services.${name}.ports`,
          reason: `the nodes need ${published}/${protocol} for ${use}, and a service would take it from them; publish another port, as in "${other}"`,
        };
      },
    ),
  );
}
