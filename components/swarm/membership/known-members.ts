import * as pulumi from "@pulumi/pulumi";

import type { SwarmNode } from "../../nodes/node";
import { answerOf } from "../commands/answer";
import type { SwarmContext } from "../commands/context";
import { input, type Inputs } from "../commands/script";

/** What the managers know about a host, as `join.sh` takes it. */
export interface Membership {
  /** `ID:ROLE ...`, `nothing`, or an empty text if they were not asked. */
  readonly KNOWN: string;
  /** The paths that services have as data, a line each. Left out if there are none. */
  readonly PATHS?: string;
}

/** Returns what the managers know about a host. */
export type MembershipOf = (node: SwarmNode) => pulumi.Output<Membership>;

/** Time for a replaced first manager to boot and to join again. */
const JOIN_SECONDS = 900;

/**
 * Asks the managers which nodes they know, each time the program has a new `generation` or `reconcile`. A host may not know
 * that its node was removed by hand, or that its swarm was given up.
 */
export function knownMembers(context: SwarmContext, clusterId: pulumi.Output<string>): MembershipOf {
  const { generation, reconcile } = context.settings;
  if (generation === 0 && reconcile === "") return () => pulumi.output({ KNOWN: "" });
  const asked = context.apply({
    name: "members",
    script: "members",
    about: "control endpoint",
    on: "control",
    stdin: clusterId.apply(CLUSTER =>
      input({
        CLUSTER,
        ASKED: `${generation} ${reconcile}`,
        JOIN_SECONDS,
      } satisfies Inputs["members"]),
    ),
    seconds: JOIN_SECONDS + 240,
  });
  const list = pulumi.all([answerOf(asked, "list of nodes"), asked.stdout.apply(pathsIn)]);
  return ({ name, host }) =>
    list.apply(([text, paths]) =>
      host.apply(({ hostname }) => ({ KNOWN: knownOf(text, hostname, name), ...paths })),
    );
}

function pathsIn(stdout: string): Pick<Membership, "PATHS"> {
  const [line] = /\{"paths".*\}$/m.exec(stdout) ?? [];
  return line ? { PATHS: (JSON.parse(line) as { paths: string[] }).paths.join("\n") } : {};
}

/** A node as `members.py` lists it. */
interface Listed {
  readonly id: string;
  readonly role: "manager" | "worker";
  readonly hostname: string;
  /** Value of its name label. Empty if it has none. */
  readonly name: string;
}

/**
 * Finds the nodes that have a host's hostname or name label in a list of `members.py`. Returns them as `ID:ROLE ...`, or
 * `nothing`.
 */
export function knownOf(list: string, hostname: string, name: string): string {
  const own = (JSON.parse(list) as Listed[])
    .filter(listed => listed.hostname === hostname || listed.name === name)
    .map(({ id, role }) => `${id}:${role}`);
  return own.length === 0 ? "nothing" : own.join(" ");
}
