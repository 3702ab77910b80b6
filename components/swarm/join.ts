import type { remote } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";

import type { SwarmNode } from "../nodes/node";
import { engineAddresses } from "./addresses";
import type { Admission } from "./admission";
import { answerOf } from "./answer";
import type { SwarmContext } from "./context";
import type { MembershipOf } from "./known-members";
import { input, type Inputs, type ServerFiles } from "./script";

/** A node, and the Command that made it a member. */
export interface Member {
  readonly node: SwarmNode;
  readonly joined: remote.Command;
  /** The node's ID in the swarm. */
  readonly id: pulumi.Output<string>;
}

/** The part of a join that is not the same for all nodes. */
export interface JoinDetails {
  readonly admission: pulumi.Output<Admission>;
  /** Returns what the managers know about the host. */
  readonly known: MembershipOf;
  /** A change of these makes the host join again. */
  readonly asked: pulumi.Output<string[]>;
  /** Certificates and key for a manager's Docker API, which its engine serves before it joins. Secret. */
  readonly server?: pulumi.Output<ServerFiles>;
}

/**
 * Joins a host to the swarm, once. The host joins again only if the program asks for it with a new `generation` or `reconcile`.
 * A new token or a new edition of the script makes no difference to a member.
 *
 * The calls of `apply` are nested because `pulumi.all` would make five Outputs of these two. With a thousand nodes, that is a
 * tenth of the program's memory.
 */
export function join(context: SwarmContext, node: SwarmNode, details: JoinDetails): Member {
  const { settings } = context;
  const { timeouts } = settings;
  const { imageCleanup } = context.args;
  const { admission, known, asked, server } = details;
  const stdin = (files?: ServerFiles) =>
    admission.apply(({ clusterId, token, peers: addresses }) =>
      node.host.apply(facts =>
        known(node).apply(membership => {
          const engine = engineAddresses(facts, settings);
          const others = addresses.filter(address => address !== engine.advertise);
          return input({
            CLUSTER: clusterId,
            ROLE: node.role,
            MANAGERS: others.join(" "),
            TOKEN: token,
            ADVERTISE: engine.advertise,
            LISTEN: engine.listen,
            DATA_PATH: engine.dataPath,
            DATA_PATH_PORT: settings.ports.dataPath,
            BOOT_SECONDS: timeouts.boot,
            JOIN_SECONDS: timeouts.join,
            GENERATION: settings.generation,
            RECONCILE: settings.reconcile,
            ...membership,
            ...(imageCleanup ? { IMAGE_DAYS: imageCleanup.days } : {}),
            ...files,
          } satisfies Inputs["join"]);
        }),
      ),
    );
  const joined = context.run(
    {
      name: `${node.name}-join`,
      script: "join",
      about: node.name,
      on: node,
      stdin: server ? server.apply(stdin) : stdin(),
      // The five minutes are for the engine to find its swarm, for its start with the API, and for the last try to end.
      seconds: timeouts.boot + timeouts.join + 5 * 60,
      triggers: asked.apply(words => [node.identity, ...words]),
    },
    // A host does not join again because of a new token, address or edition of the script. If it joins again for another
    // reason, it gets the present ones.
    { ignoreChanges: ["connection", "create", "stdin"] },
  );
  return { node, joined, id: answerOf(joined, "node ID") };
}
