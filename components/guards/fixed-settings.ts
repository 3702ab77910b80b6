/** Rejects changes to settings that are fixed once a cluster exists, such as its region. */
import type { ExistingCluster } from "../account/existing-cluster";
import { raise, UserError, type ValidationError } from "../common/errors";
import { known } from "../common/run";
import type { RunningSettings } from "../last-state/settings";
import { lastSwarm } from "../last-state/swarm";
import type { Wanted } from "./wanted";

export const NEW_CLUSTER_ADVICE =
  'To use a different value, create a cluster in a new stack and migrate to it: see "What cannot change" in docs/operate.md';
const TAKE_BACK_COMMAND = "`digitalocean-swarm take-back`";

/**
 * Refuses changes to the settings that a running cluster cannot change, such as its region.
 *
 * @throws InvalidArgsError that lists each changed setting with its value in the running cluster.
 */
export async function refuseFixedSettings(wanted: Wanted, existingCluster: ExistingCluster): Promise<void> {
  const { swarm, ssh, network, args } = wanted;
  const { last } = existingCluster;
  const running: RunningSettings = { ...last.settings, region: last.region ? [last.region] : [] };

  // Returns an error if the argument at `path` differs from the running cluster's value. Unknown values pass.
  const compare = (
    path: string,
    value: string | number | undefined,
    advice = NEW_CLUSTER_ADVICE,
  ): ValidationError[] => {
    const runningValues = running[path] ?? [];
    return value === undefined || runningValues[0] === undefined || runningValues.includes(String(value))
      ? []
      : [
          {
            path,
            reason: `is ${value}, and the running cluster has ${runningValues[0]}. Set it back to ${runningValues[0]}. ${advice}`,
          },
        ];
  };

  // Like `compare`, but allows the change if `ssh.formerPort` or `ssh.formerUser` names the running value.
  const compareSshSetting = (
    key: "port" | "user",
    formerKey: string,
    value?: string | number,
    declaredFormer?: string | number,
  ) => {
    const runningValues = last.settings[`ssh.${key}`] ?? [];
    const advice = `To change the ${key}, give every node the new ${key} by hand, then set \`ssh.${formerKey}\` to ${runningValues[0]}: see "Another SSH port or user" in docs/networking.md`;
    return runningValues.includes(String(declaredFormer)) ? [] : compare(`ssh.${key}`, value, advice);
  };

  raise(wanted.errorPrefix, [
    ...compare("region", await known(wanted.region)),
    ...(await vpcErrors(wanted, existingCluster)),
    ...compare("controlEndpoint", network.controlEndpoint),
    ...compare("swarm.advertise", swarm.advertise),
    ...compare("swarm.listen", swarm.listen),
    // If `dataPath` is omitted, it defaults to `advertise`. Use the running cluster's `advertise` here, so that a
    // change of `advertise` causes only the error above, and not a second error for `dataPath`.
    ...compare("swarm.dataPath", swarm.dataPath ?? last.settings["swarm.advertise"]?.[0]),
    ...compare("swarm.listenPort", swarm.ports.listen),
    // A restored swarm has the port of its backup, which may be that of another cluster.
    ...((await restoresLostSwarm(wanted, existingCluster))
      ? []
      : compare("swarm.dataPathPort", swarm.ports.dataPath)),
    ...compare("swarm.addressPools", (await known(swarm.addressPools))?.join(", ")),
    ...compare("swarm.addressPoolSize", swarm.addressPoolSize),
    ...compare(
      "swarm.ingressSize",
      swarm.ingressSize,
      'To make the network larger, replace it by hand: see "VPC and overlay networks" in docs/networking.md',
    ),
    ...compareSshSetting("port", "formerPort", ssh.port, args.ssh?.formerPort),
    ...compareSshSetting("user", "formerUser", await known(ssh.user), args.ssh?.formerUser),
  ]);

  await refuseControlIpChange(wanted, existingCluster);
}

/** Returns whether this update restores a backup, after the droplets of all managers were deleted. */
async function restoresLostSwarm(
  { args, swarm }: Wanted,
  existingCluster: ExistingCluster,
): Promise<boolean> {
  if (!args.backup?.restore) return false;

  const last = await lastSwarm(existingCluster.cluster);
  const managers = last.managersOf(Math.max(0, ...last.generations));
  return (
    last.isRecoveryDue(swarm.generation) &&
    managers.every(({ dropletId }) => existingCluster.isGone(dropletId))
  );
}

/**
 * Returns a validation error if the `vpc` argument describes a different VPC from the VPC that the droplets
 * are in.
 */
async function vpcErrors(
  { network: { vpc } }: Wanted,
  existingCluster: ExistingCluster,
): Promise<ValidationError[]> {
  const { managedVpc, configuredVpc } = existingCluster.last;
  const currentVpc = existingCluster.droplets()[0]?.vpcId;
  if (!currentVpc) return [];

  // A managed VPC is a VPC that this cluster created.
  const isManaged = managedVpc?.id === currentVpc;
  const error = (path: string, problem: string, howToRevert: string): ValidationError[] => [
    {
      path,
      reason: `${problem}, and the cluster runs in the VPC ${currentVpc}. Droplets cannot move to another VPC. ${howToRevert}. ${NEW_CLUSTER_ADVICE}`,
    },
  ];

  const howToRevert = `Set \`vpc\` to \`${isManaged ? `{ range: ${managedVpc.ipRange} }` : `{ id: ${currentVpc} }`}\``;

  // Without `vpc`, the arguments ask for the region's default VPC.
  if (!vpc) {
    // Removing `vpc` is harmless only if it named an existing VPC that is the default anyway.
    const wouldLeaveVpc =
      configuredVpc === currentVpc && (isManaged || !(await existingCluster.account.vpc(currentVpc)).default);
    return wouldLeaveVpc ? error("vpc", "is not set", howToRevert) : [];
  }

  // With `vpc.id`, the arguments ask for an existing VPC.
  if (vpc.id !== undefined) {
    const id = (await known(vpc.id)) ?? currentVpc;
    return id.toLowerCase() === currentVpc ? [] : error("vpc.id", `is ${id}`, howToRevert);
  }

  // Otherwise, the arguments ask for a VPC that the cluster creates.
  if (!isManaged) {
    // LEGACY: see commands/verbs/take-back.ts.
    const takeBackAdvice = managedVpc
      ? `. If you changed \`vpc.range\` with an earlier version of this package, run ${TAKE_BACK_COMMAND} instead`
      : "";
    return error(
      "vpc",
      "asks for a new VPC",
      `Remove \`vpc\`, or set it to \`{ id: ${currentVpc} }\`${takeBackAdvice}`,
    );
  }

  const range = (await known(vpc.range)) ?? managedVpc.ipRange;
  return range === managedVpc.ipRange ? [] : error("vpc.range", `is ${range}`, howToRevert);
}

/**
 * Refuses an update that would replace or release the control endpoint's reserved IP, unless the IP was already deleted
 * outside of Pulumi.
 */
async function refuseControlIpChange(
  { errorPrefix, network }: Wanted,
  { last, account }: ExistingCluster,
): Promise<void> {
  // From the last state: the IP that the cluster reserved, the IP that points to the first manager, and the argument
  // `reservedIp`. The first two differ if an earlier update stopped while it replaced the IP.
  const { reserved, assigned, named: lastConfiguredIp } = last.control;
  if (assigned === undefined) return;

  const wasArgumentRemoved = lastConfiguredIp !== undefined && network.reservedIp === undefined;
  const configuredIp = wasArgumentRemoved ? "not set" : ((await known(network.reservedIp)) ?? assigned);
  const isHalfReplaced = (reserved ?? assigned) !== assigned;
  // Allow the update if the IP stays, or if the account no longer has the IP, which then has no region.
  if ((!isHalfReplaced && configuredIp === assigned) || (await account.regionOf(assigned)) === undefined)
    return;
  if (isHalfReplaced)
    throw new UserError(
      `an earlier \`pulumi up\` has begun to replace the control endpoint, ${assigned}, and this update would delete that address. Nothing was changed. Run ${TAKE_BACK_COMMAND}, then \`pulumi up\` again`,
    );

  raise(errorPrefix, [
    {
      path: "reservedIp",
      reason: `is ${configuredIp}, but a running cluster cannot change its control endpoint: set it to ${assigned}`,
    },
  ]);
}
