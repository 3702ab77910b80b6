/** Checks that an action leaves the tasks, the engines or the swarm's state on some nodes alone. */
import * as assert from "node:assert/strict";

import type { Cluster } from "../../../fixtures/status-cluster";
import { onNode, SWARM_FOLDER } from "./cluster";

/** Scripts that print lines which disappear at a restart or a reset. */
const PROBES = {
  tasks:
    "docker ps --quiet --filter name=app_ | xargs -r docker inspect --format '{{.Name}} {{.State.StartedAt}}'",
  engine: "systemctl show --property InvocationID docker.service",
  volumes:
    "docker volume ls --quiet --filter name=app_ | xargs -r docker volume inspect --format '{{.Name}} {{json .Options}}'",
  // The certificate's subject has the node's ID and role. Only a manager has the folder raft.
  membership: `find ${SWARM_FOLDER} -maxdepth 1 \\( -name swarm -o -name raft \\) | xargs stat --format '%n %i %W' &&
    openssl x509 -noout -subject -in ${SWARM_FOLDER}/certificates/swarm-node.crt`,
} as const;

/** Notes the present state of the nodes, and returns the function that asserts that this state is still there. */
export async function remember(
  cluster: Cluster,
  nodes: readonly string[],
  ...probes: readonly (keyof typeof PROBES)[]
): Promise<() => Promise<void>> {
  const read = async () => {
    const lines: string[] = [];
    for (const node of nodes)
      for (const probe of probes) {
        const printed = await onNode(cluster, node, PROBES[probe]);
        assert.notEqual(printed, "", `${node} has no ${probe}`);
        lines.push(...printed.split("\n").map(line => `${probe} of ${node}: ${line}`));
      }
    return lines;
  };

  const before = await read();
  return async () => {
    const now = await read();
    const lost = before.filter(line => !now.includes(line));
    assert.ok(lost.length === 0, `restarted or reset:\n${lost.join("\n")}`);
  };
}

/** Returns the names of all nodes but these. */
export const nodesExcept = ({ world }: Cluster, ...names: readonly string[]): string[] =>
  world.nodes.map(({ name }) => name).filter(name => !names.includes(name));
