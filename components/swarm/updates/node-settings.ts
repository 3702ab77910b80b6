/** Applies settings that every node has. A node gets a Command for a setting only once it has needed a change. */
import * as pulumi from "@pulumi/pulumi";

import { log } from "../../common/log";
import { known } from "../../common/run";
import type { LastNode, LastSwarm } from "../../last-state/swarm";
import { loginAddress, type SwarmNode } from "../../nodes/node";
import { isPortOpen } from "../../ssh/silence";
import type { SwarmContext } from "../commands/context";
import { relayWarnings } from "../commands/result";
import type { ScriptName } from "../commands/script";
import type { Member } from "../membership/join";
import type { ResolvedSwarmArgs } from "../resolved";

/** The version of a setting that is turned off. */
export const OFF = "off";

export interface NodeSetting {
  /** The argument's name, for messages. */
  readonly argument: string;
  readonly script: ScriptName;
  /** What follows the node's name in the name of the node's Command. @default the script's name */
  readonly command?: string;
  readonly stdin: (node: SwarmNode) => pulumi.Input<string>;
  /** Changes whenever the script must run again. It is stored in the state, so it must reveal no secret. */
  readonly version: pulumi.Input<string>;
  /** Returns the version that a node got when it joined. `join` is missing for a node that joins in this `pulumi up`. */
  readonly initial: (join: LastNode["join"]) => string;
  /** Returns the reason for leaving a node unchanged, or `undefined` if the setting applies to the node. */
  readonly exemption?: (join: LastNode["join"]) => string | undefined;
  /** What does not work until a node that is down has got the setting. */
  readonly whileMissing?: string;
  /** Whether the script's warnings become Pulumi's warnings. @default false */
  readonly relaysWarnings?: boolean;
}

const commandName = (node: SwarmNode, { script, command = script }: NodeSetting): string =>
  `${node.name}-${command}`;

/** Describes the Command that applies a setting on one node. */
interface SettingCommand {
  readonly version: pulumi.Input<string>;
  /** Whether the Command runs in this `pulumi up`. If not, it only stays in the state to record the node's version. */
  readonly runs: boolean;
}

/** A promise rather than an Output, because a preview must also register the Commands of a node whose ID it does not know. */
type NeededCommand = Promise<SettingCommand | undefined>;

export interface PlannedSetting extends NodeSetting {
  readonly neededCommands: ReadonlyMap<SwarmNode, NeededCommand>;
}

/**
 * Returns the setting together with the remote Command that each node needs to apply it, if any. The setting's
 * `version` is a string that changes with its value. An unreachable or exempt node is left unchanged, with a warning.
 *
 * @param last - The swarm in the last Pulumi state.
 */
export function planSetting(
  setting: NodeSetting,
  { nodes, ssh }: ResolvedSwarmArgs,
  last: Promise<LastSwarm>,
  parent: pulumi.Resource,
): PlannedSetting {
  const neededCommandOf = async (node: SwarmNode): NeededCommand => {
    // Read from the state how the node joined, and which version was last applied to which host.
    const { join } = (await last).node(node.name);
    const [appliedTo, appliedVersion] = (await last).triggersOf(commandName(node, setting)) ?? [];
    if (appliedVersion === undefined && setting.version === setting.initial(join)) return undefined;

    const [identity, host, version] = await Promise.all([
      known(node.identity),
      known(node.host),
      known(setting.version),
    ]);

    // The saved facts count only if the node still has the same host (`identity`).
    const currentJoin = identity === join?.identity ? join : undefined;
    const existingCommand =
      identity === appliedTo && appliedVersion !== undefined
        ? { version: appliedVersion, runs: false }
        : undefined;
    if (version === (existingCommand?.version ?? setting.initial(currentJoin))) return existingCommand;
    // Behind a bastion, the program cannot check whether a node is down.
    const isDown =
      currentJoin &&
      host &&
      !ssh.proxy &&
      !pulumi.runtime.isDryRun() &&
      !(await isPortOpen(loginAddress(host), ssh.port));
    const exemption = existingCommand ? undefined : setting.exemption?.(currentJoin);
    const consequence = setting.whileMissing ? `. Until then, ${setting.whileMissing}` : "";
    const warning = isDown
      ? `does not respond to SSH, so a later \`pulumi up\` will apply \`${setting.argument}\` to that node${consequence}`
      : exemption;
    if (warning === undefined) return { version: setting.version, runs: true };
    void log.warn(`${node.name} ${warning}`, parent);
    return existingCommand;
  };
  return { ...setting, neededCommands: new Map(nodes.map(node => [node, neededCommandOf(node)])) };
}

/**
 * Creates the Commands of all settings. Each setting waits for the earlier ones.
 * @param before - Commands that the first setting waits for. The result includes them.
 */
export function applySettings(
  context: SwarmContext,
  members: readonly Member[],
  settings: readonly PlannedSetting[],
  before = pulumi.output<pulumi.Resource[]>([]),
): pulumi.Output<pulumi.Resource[]> {
  return settings.reduce(
    (earlier, setting) =>
      pulumi
        .all([earlier, applySetting(context, members, setting, earlier)])
        .apply(commandLists => commandLists.flat()),
    before,
  );
}

/**
 * Creates the Commands that apply a setting to the nodes. The first manager's Command runs first, so that an
 * invalid setting fails once, and changes no other node.
 */
function applySetting(
  context: SwarmContext,
  members: readonly Member[],
  setting: PlannedSetting,
  earlier: pulumi.Output<pulumi.Resource[]>,
): pulumi.Output<pulumi.Resource[]> {
  const { script, stdin, neededCommands, relaysWarnings } = setting;
  const commandsOf = (group: readonly Member[], after: pulumi.Input<unknown>) => {
    const commandsByNode = group.map(async ({ node, joined }) => {
      const create = ({ version }: SettingCommand) =>
        context.run(
          {
            name: commandName(node, setting),
            script,
            about: node.name,
            on: node,
            // Wait for the join Command, because it may write the same files.
            stdin: pulumi.all([stdin(node), joined.urn, after]).apply(([text]) => text),
            seconds: 1200,
            triggers: [node.identity, version],
          },
          { ignoreChanges: ["connection", "create", "stdin"] },
        );

      const neededCommand = await neededCommands.get(node);
      if (!neededCommand) return [];

      const command = create(neededCommand);
      if (relaysWarnings)
        relayWarnings(
          command,
          context.last.then(last => last.triggersOf(commandName(node, setting))),
        );
      return [command];
    });
    return pulumi.output(Promise.all(commandsByNode)).apply(commandLists => commandLists.flat());
  };

  const isFirst = ({ node }: Member) => node === context.firstManager;
  const urnsOf = (commands: readonly pulumi.Resource[]) => pulumi.all(commands.map(({ urn }) => urn));
  const first = commandsOf(members.filter(isFirst), earlier.apply(urnsOf));

  const others = commandsOf(
    members.filter(member => !isFirst(member)),
    first.apply(commands => (commands.length > 0 ? urnsOf(commands) : earlier.apply(urnsOf))),
  );

  return pulumi.all([first, others]).apply(commandLists => commandLists.flat());
}
