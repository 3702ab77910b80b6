import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import type { SwarmNode } from "../../nodes/node";
import { answerOf } from "../commands/answer";
import type { SwarmContext } from "../commands/context";
import { input, type Inputs, type ServerFiles } from "../commands/script";
import { engineAddresses } from "./addresses";
import type { Bootstrap } from "./bootstrap";
import type { MembershipOf } from "./known-members";

/** A node, and the Command that made it a member. */
export interface Member {
  readonly node: SwarmNode;
  readonly joined: remote.Command;
  /** The node's ID in the swarm. */
  readonly id: pulumi.Output<string>;
}

/** Everything that a node needs to join the swarm. */
export interface Admission {
  readonly clusterId: string;
  /** The join token. Secret. */
  readonly token: string;
  /** Managers that a node can join through, as `ip:port`, in order of preference. */
  readonly peers: readonly string[];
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

/**
 * Returns what a node needs to join. Its `peers` are the manager that initialised the swarm, then all managers of the program,
 * so that nodes can join while a manager is off. The control endpoint comes last: if all managers are being replaced and no new
 * one has joined yet, it leads to an old one that is still in the swarm.
 *
 * Waiting for the addresses of all managers costs no time, because a new cluster is not ready before its last manager has a
 * host. Nodes that have joined ignore a change of the peers (`ignoreChanges` in `join`), so replacing a manager touches no
 * other node.
 */
export function admission(
  context: SwarmContext,
  bootstrapped: pulumi.Output<Bootstrap>,
  token: pulumi.Output<string>,
): pulumi.Output<Admission> {
  const { controlAddress, managers, settings } = context;
  const present = pulumi.all(
    managers.map(({ host }) => host.apply(facts => engineAddresses(facts, settings).advertise)),
  );
  // Managers that listen on one address do not answer at the control endpoint.
  const control =
    settings.listen === "any" ? [pulumi.interpolate`${controlAddress}:${settings.ports.listen}`] : [];
  return pulumi
    .all([bootstrapped, token, present, pulumi.all(control)])
    .apply(([{ clusterId, address }, secret, ...others]) => ({
      clusterId,
      token: secret,
      peers: [...new Set([address, ...others.flat()])],
    }));
}
