/** Applies `encryptedOverlays`: the tunnel that carries encrypted overlay networks in UDP. See nodes-program/src/boot/tunnel.sh. */
import * as pulumi from "@pulumi/pulumi";

import type { SwarmContext } from "../commands/context";
import { BOUNDS, input, type Inputs } from "../commands/script";
import { SCRIPTS_VERSION } from "../commands/script-archive";
import { tunnelAddress } from "../membership/addresses";
import type { Joined } from "../membership/join";
import type { ResolvedSwarmArgs } from "../resolved";
import { applySettings, type NodeSetting, OFF, type PlannedSetting } from "./node-settings";

/** Describes how the tunnel is applied to the nodes. A new value of `reconcile` repairs a tunnel that was changed by hand. */
export function tunnelSetting({ settings }: ResolvedSwarmArgs): NodeSetting {
  const { ports, generation, reconcile } = settings;
  return {
    argument: "encryptedOverlays",
    script: "tunnel",
    stdin: ({ host }) =>
      host.apply(facts =>
        input({
          TUNNEL_ADDRESS: ports.tunnel ? tunnelAddress(facts, settings) : "",
          DATA_PATH_PORT: ports.dataPath,
        } satisfies Inputs["tunnel"]),
      ),
    version: ports.tunnel ? `${SCRIPTS_VERSION} ${generation} ${reconcile}` : OFF,
    initial: join => (join?.hasTunnel ? "joined with the tunnel" : OFF),
    relaysWarnings: true,
    whileMissing: "encrypted networks may not reach that node",
  };
}

/**
 * Creates the Commands that set up or remove the nodes' tunnels, and the Command that records the result in the swarm.
 * The record waits for all nodes that respond to SSH. A swarm that never had the setting gets no Command.
 */
export function applyTunnel(
  context: SwarmContext,
  { members, first, clusterId }: Joined & { readonly clusterId: pulumi.Output<string> },
  setting: PlannedSetting,
): pulumi.Output<pulumi.Resource[]> {
  if (context.settings.ports.tunnel)
    return applySettings(context, members, [setting]).apply(commands => [
      ...commands,
      recordTunnel(context, clusterId, [first.joined, ...commands]),
    ]);

  const recorded = context.last.then(last =>
    last.tunnel ? [recordTunnel(context, clusterId, [first.joined])] : [],
  );
  return applySettings(context, members, [setting], pulumi.output<pulumi.Resource[]>(recorded));
}

/** Creates the Command that sets or removes the swarm's label for the tunnel. */
function recordTunnel(
  context: SwarmContext,
  clusterId: pulumi.Output<string>,
  dependsOn: pulumi.Resource[],
): pulumi.Resource {
  const { ports, generation, reconcile } = context.settings;
  const IS_ON = ports.tunnel !== undefined;
  return context.run(
    {
      name: "encrypted-overlays",
      script: "record-tunnel",
      about: "swarm",
      on: context.firstManager,
      stdin: clusterId.apply(CLUSTER => input({ CLUSTER, IS_ON } satisfies Inputs["record-tunnel"])),
      seconds: 4 * BOUNDS.WAIT_SECONDS,
      triggers: [IS_ON ? "on" : OFF, `${generation} ${reconcile}`],
    },
    // While the setting is on, the stored connection must stay current: guards/encrypted-networks.ts logs in with it.
    { dependsOn, ignoreChanges: IS_ON ? [] : ["connection", "create", "stdin"] },
  );
}
