import type { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";

import type { SwarmNode } from "../../nodes/node";
import type { SwarmContext } from "../commands/context";
import { relayWarnings, resultOf } from "../commands/result";
import { input, type Inputs, type ServerFiles } from "../commands/script";
import type { DockerApi } from "../docker-api/docker-api";
import { rejoinTriggers } from "../legacy";
import { engineAddresses, tunnelAddress } from "./addresses";
import { type Survey, workingManagers } from "./ask-managers";
import type { Bootstrap, JoinTokens } from "./bootstrap";
import { handOverCertificates } from "./certificates";
import { isFormerMember } from "./joined-hosts";
import { repairFacts } from "./repair-facts";
import { mayRepair, REPAIR_SECONDS } from "./repair-host";
import { surveyBeforeJoins } from "./survey";

/** A node, and the Command that joined it to the swarm. */
export interface Member {
  readonly node: SwarmNode;
  readonly joined: remote.Command;
  /** The node's ID in the swarm. */
  readonly id: pulumi.Output<string>;
}

/** The hosts of a swarm, once they have joined. */
export interface Joined {
  readonly members: readonly Member[];
  readonly first: Member;
  /** Resolves when the first manager may get visitors. */
  readonly isFirstReady: Promise<void>;
}

/** Everything that a node needs to join the swarm, unless the managers report newer facts. */
interface Admission {
  readonly clusterId: string;
  /** Secret. */
  readonly tokens: JoinTokens;
  /** Managers that a node can join through, as `ip:port`, in order of preference. */
  readonly peers: readonly string[];
}

/** The inputs of a join. */
interface JoinDetails {
  readonly admission: pulumi.Output<Admission>;
  readonly survey: pulumi.Output<Survey | undefined>;
  /** Triggers: changing these values makes the host join again. */
  readonly triggers: pulumi.Output<string[]>;
  /** Certificates and key for a manager's Docker API. The engine starts serving the API before the host joins. Secret. */
  readonly server?: pulumi.Output<ServerFiles>;
}

/**
 * Joins all hosts to the swarm.
 * @param tokens - The join tokens in Pulumi's state. Secret.
 */
export function joinNodes(
  context: SwarmContext,
  bootstrapped: pulumi.Output<Bootstrap>,
  tokens: pulumi.Output<JoinTokens>,
  api: DockerApi,
): Joined {
  const shared = {
    admission: admission(context, bootstrapped, tokens),
    triggers: rejoinTriggers(context.settings, bootstrapped),
  };
  const surveyFor = surveyBeforeJoins(context, bootstrapped);
  const joinOf = (node: SwarmNode) =>
    join(context, node, { ...shared, survey: surveyFor(node), server: api.filesOf(node) });

  const joinedFirst = joinOf(context.firstManager);
  const { id, isReady } = handOverCertificates(context, joinedFirst.id);
  const first = { ...joinedFirst, id };
  const members = context.args.nodes.map(node => (node === first.node ? first : joinOf(node)));

  return { members, first, isFirstReady: isReady };
}

/**
 * Joins a host to the swarm, once. A new join token or a new version of the script does not affect a host that has
 * already joined. A new `generation` or `reconcile` runs the script again, which repairs the host if it is not a working
 * member.
 */
function join(context: SwarmContext, node: SwarmNode, details: JoinDetails): Member {
  const { settings } = context;
  const { timeouts } = settings;
  const { imageCleanup } = context.args;
  const { admission, triggers, server } = details;
  const isFirst = node === context.firstManager;

  const stdin = pulumi
    .all([admission, node.host, details.survey, server, node.availability, isFormerMember(context, node)])
    .apply(([{ clusterId, tokens, peers }, facts, survey, files, availability, isFormer]) => {
      const engine = engineAddresses(facts, settings);
      const managers = new Set([...(survey ? workingManagers(survey) : []), ...peers]);
      managers.delete(engine.advertise);
      const host = { name: node.name, hostname: facts.hostname, address: engine.advertise };
      return input({
        CLUSTER: clusterId,
        IS_FORMER_MEMBER: isFormer ? "true" : "",
        ROLE: node.role,
        AVAILABILITY: availability,
        IS_FIRST: isFirst ? "true" : "",
        MANAGERS: [...managers].join(" "),
        // The further managers join as workers, and are promoted afterwards, because hosts that join as managers at the
        // same time make each other fail.
        TOKEN: (survey?.tokens ?? tokens)[isFirst ? "manager" : "worker"],
        ADVERTISE: engine.advertise,
        LISTEN: engine.listen,
        DATA_PATH: engine.dataPath,
        DATA_PATH_PORT: settings.ports.dataPath,
        BOOT_SECONDS: timeouts.boot,
        JOIN_SECONDS: timeouts.join,
        GENERATION: settings.generation,
        RECONCILE: settings.reconcile,
        ...(survey?.paths.length ? { PATHS: survey.paths.join("\n") } : {}),
        ...(survey && mayRepair(settings) ? repairFacts(survey, host, context.managers.length) : {}),
        ...(imageCleanup ? { IMAGE_DAYS: imageCleanup.days } : {}),
        ...(settings.ports.store ? { STORE_PORT: settings.ports.store } : {}),
        ...(settings.ports.tunnel ? { TUNNEL_ADDRESS: tunnelAddress(facts, settings) } : {}),
        ...files,
      } satisfies Inputs["join"]);
    });

  const joined = context.run(
    {
      name: `${node.name}-join`,
      script: "join",
      about: node.name,
      on: node,
      stdin,
      // The extra five minutes let the engine load its swarm state, restart with the TLS API, and finish the last join
      // attempt.
      seconds:
        timeouts.boot + timeouts.join + 5 * 60 + (mayRepair(settings) ? timeouts.boot + REPAIR_SECONDS : 0),
      triggers: pulumi.all([node.identity, triggers]).apply(values => values.flat()),
    },
    // A new token, address or script version does not make a host join again. If the host joins again for another reason, it
    // uses the current values.
    { ignoreChanges: ["connection", "create", "stdin"] },
  );

  relayWarnings(
    joined,
    context.last.then(last => last.triggersOf(`${node.name}-join`)),
  );

  return { node, joined, id: resultOf(joined, "node ID") };
}

/**
 * Returns the cluster ID, the join tokens and the manager addresses (`peers`) that a node needs to join. `peers` lists
 * the manager that initialised the swarm, then all managers in the program, so that nodes can join while one manager is
 * down. The control endpoint comes last: if all managers are being replaced and no new one has joined yet, it points to
 * an old manager that is still in the swarm.
 *
 * Waiting for all managers' addresses does not slow down a new cluster, which has to wait for every manager's host anyway.
 * Replacing a manager changes `peers`, but does not make other nodes join again, because `join` ignores that change.
 */
function admission(
  context: SwarmContext,
  bootstrapped: pulumi.Output<Bootstrap>,
  tokens: pulumi.Output<JoinTokens>,
): pulumi.Output<Admission> {
  const { controlAddress, managers, settings } = context;
  const managerAddresses = pulumi.all(
    managers.map(({ host }) => host.apply(facts => engineAddresses(facts, settings).advertise)),
  );

  // Add the control endpoint as a peer only if the managers listen on all addresses. Otherwise they would not accept
  // connections at the endpoint's address.
  const control =
    settings.listen === "any" ? [pulumi.interpolate`${controlAddress}:${settings.ports.listen}`] : [];
  return pulumi
    .all([bootstrapped, tokens, managerAddresses, pulumi.all(control)])
    .apply(([{ clusterId, address }, secret, ...otherPeers]) => ({
      clusterId,
      tokens: secret,
      peers: [...new Set([address, ...otherPeers.flat()])],
    }));
}
