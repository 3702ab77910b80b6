import * as pulumi from "@pulumi/pulumi";

import type { SwarmNode } from "../../nodes/node";
import type { SwarmContext } from "../commands/context";
import { resultOf } from "../commands/result";
import { input, type Inputs } from "../commands/script";

/** What the managers know about a host, in the format that `join.sh` expects. */
export interface Membership {
  /**
   * The swarm nodes that match the host, as a list of `ID:ROLE`. The value is the word `nothing` if no node matches,
   * and an empty string if the managers were not queried.
   */
  readonly KNOWN: string;
  /** The host paths in which services store data, one per line. Omitted if there are none. */
  readonly PATHS?: string;
}

/** Returns what the managers know about a node's host. */
export type MembershipOf = (node: SwarmNode) => Membership | pulumi.Output<Membership>;

/** How long to wait for the first manager's replacement to boot and join the swarm. */
const JOIN_SECONDS = 900;

/**
 * Queries the managers for their list of nodes whenever `generation` or `reconcile` changes, to learn which hosts must join
 * again. A host's own engine may still consider itself a member after `docker node rm`, or after a new swarm was initialised.
 *
 * @param joined - The join Command of the first manager, which is queried. The control endpoint may still point to its predecessor.
 */
export function knownMembers(
  context: SwarmContext,
  clusterId: pulumi.Output<string>,
  joined: pulumi.Resource,
): MembershipOf {
  const { generation, reconcile } = context.settings;
  if (generation === 0 && reconcile === "") return () => ({ KNOWN: "" });

  const query = context.apply(
    {
      name: "members",
      script: "members",
      about: context.firstManager.name,
      on: context.firstManager,
      stdin: clusterId.apply(CLUSTER =>
        input({
          CLUSTER,
          ASKED: `${generation} ${reconcile}`,
          JOIN_SECONDS,
        } satisfies Inputs["members"]),
      ),
      seconds: JOIN_SECONDS + 240,
    },
    { dependsOn: joined },
  );

  const list = pulumi.all([resultOf(query, "list of nodes"), query.stdout.apply(parseDataPaths)]);
  return ({ name, host }) =>
    pulumi.all([list, host]).apply(([[text, paths], { hostname }]) => ({
      KNOWN: matchingNodesText(text, hostname, name),
      ...paths,
    }));
}

/** Extracts the host paths in which services store data from the output of `members.py`. */
function parseDataPaths(stdout: string): Pick<Membership, "PATHS"> {
  const [line] = /\{"paths".*\}$/m.exec(stdout) ?? [];
  return line ? { PATHS: (JSON.parse(line) as { paths: string[] }).paths.join("\n") } : {};
}

/** A node as `members.py` lists it. */
interface ListedNode {
  readonly id: string;
  readonly role: "manager" | "worker";
  readonly hostname: string;
  /** The value of the node's name label, or an empty string if it has none. */
  readonly name: string;
}

/**
 * Finds the nodes in the output of `members.py` that match a host's hostname or name label. Returns them as `ID:ROLE ...`,
 * or the string `nothing` if none match.
 */
export function matchingNodesText(list: string, hostname: string, name: string): string {
  const matches = (JSON.parse(list) as ListedNode[])
    .filter(listed => listed.hostname === hostname || listed.name === name)
    .map(({ id, role }) => `${id}:${role}`);
  return matches.length === 0 ? "nothing" : matches.join(" ");
}
