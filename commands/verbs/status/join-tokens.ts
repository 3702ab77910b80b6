/** Compares the join tokens in the stack's outputs with the swarm's tokens. */
import { createHash } from "node:crypto";

import type { SwarmView } from "../../inspect/swarm";
import type { Cluster } from "../../pulumi/cluster";
import { type Finding, reconcile } from "./advice";

/** Returns a note if an output has an outdated token. A deployment joins with the current tokens, so nothing is broken. */
export function outdatedTokenNotes({ joinTokens = {}, clusterId }: Cluster, swarm: SwarmView): Finding[] {
  if (clusterId !== undefined && clusterId !== swarm.clusterId) return [];

  const outputs = (["worker", "manager"] as const)
    .filter(role => {
      const token = joinTokens[role];
      const currentHash = swarm.tokenHashes?.[role];
      // A file for `--outputs` may have a placeholder instead of a token.
      if (!token?.startsWith("SWMTKN-") || !currentHash) return false;
      return createHash("sha256").update(token).digest("hex") !== currentHash;
    })
    .map(role => `\`${role}Token\``);
  if (outputs.length === 0) return [];

  const subject =
    outputs.length === 1 ? `the output ${outputs.join()} has` : `the outputs ${outputs.join(" and ")} have`;
  return [
    {
      about: "swarm",
      what: `${subject} an outdated join token, with which no host can join the swarm`,
      ...reconcile("which updates the outputs"),
    },
  ];
}
