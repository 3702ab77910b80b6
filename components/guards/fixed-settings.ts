/** Refuses edits of the settings that a running cluster cannot change. */
import type { Findings } from "../account/findings";
import { type Fault, raise, UserError } from "../common/faults";
import { known } from "../common/run";
import { lastClusterNames } from "../last-state/cluster";
import type { RunningSettings } from "../last-state/settings";
import type { Wanted } from "./wanted";

const NEW_CLUSTER =
  'To get another one, make a cluster in a new stack and move there: see "What cannot change" in docs/operate.md';
const TAKE_BACK = "`digitalocean-swarm take-back`";

/** @throws UserError if the stack's configuration gives its cluster another name, which would delete it with its data. */
export async function refuseOtherName(name: string): Promise<void> {
  const names = await lastClusterNames();
  if (names[0] !== undefined && !names.includes(name))
    raise("Stack configuration", [
      {
        path: "name",
        reason: `is ${name}, and the running cluster is ${names[0]}, which this edit would delete with its data. Set it back to ${names[0]}. ${NEW_CLUSTER}`,
      },
    ]);
}

/** @throws InvalidArgsError that lists every such edit, with the value that the cluster has. */
export async function refuseFixedSettings(wanted: Wanted, found: Findings): Promise<void> {
  const { swarm, ssh, network, args } = wanted;
  const { last } = found;
  const running: RunningSettings = { ...last.settings, region: last.region ? [last.region] : [] };
  const compare = (path: string, value: string | number | undefined, way = NEW_CLUSTER): Fault[] => {
    const had = running[path] ?? [];
    return value === undefined || had[0] === undefined || had.includes(String(value))
      ? []
      : [
          {
            path,
            reason: `is ${value}, and the running cluster has ${had[0]}. Set it back to ${had[0]}. ${way}`,
          },
        ];
  };
  const byHand = (key: "port" | "user", former: string, value?: string | number, said?: string | number) => {
    const had = last.settings[`ssh.${key}`] ?? [];
    const way = `To change it, give every node the new ${key} by hand, then set \`ssh.${former}\` to ${had[0]}: see "Another SSH port or user" in docs/networking.md`;
    return had.includes(String(said)) ? [] : compare(`ssh.${key}`, value, way);
  };
  raise(wanted.subject, [
    ...compare("region", await known(wanted.region)),
    ...(await vpcFaults(wanted, found)),
    ...compare("controlEndpoint", network.controlEndpoint),
    ...compare("swarm.advertise", swarm.advertise),
    ...compare("swarm.listen", swarm.listen),
    // If it is left out, it follows `advertise`, whose fault says all.
    ...compare("swarm.dataPath", swarm.dataPath ?? last.settings["swarm.advertise"]?.[0]),
    ...compare("swarm.listenPort", swarm.ports.listen),
    ...compare("swarm.dataPathPort", swarm.ports.dataPath),
    ...compare("swarm.addressPools", (await known(swarm.addressPools))?.join(", ")),
    ...compare("swarm.addressPoolSize", swarm.addressPoolSize),
    ...compare(
      "swarm.ingressSize",
      swarm.ingressSize,
      'To make the network larger, replace it by hand: see "VPC and overlay networks" in docs/networking.md',
    ),
    ...byHand("port", "formerPort", ssh.port, args.ssh?.formerPort),
    ...byHand("user", "formerUser", await known(ssh.user), args.ssh?.formerUser),
  ]);
  await refuseOtherAddress(wanted, found);
}

async function vpcFaults({ network: { vpc } }: Wanted, found: Findings): Promise<Fault[]> {
  const { ownVpc, askedVpc } = found.last;
  const home = found.droplets()[0]?.vpcId;
  if (!home) return [];
  const isOwn = ownVpc?.id === home;
  const fault = (path: string, is: string, back: string): Fault[] => [
    {
      path,
      reason: `${is}, and the cluster runs in the VPC ${home}, which its droplets cannot leave. ${back}. ${NEW_CLUSTER}`,
    },
  ];
  const back = `Set \`vpc\` to \`${isOwn ? `{ range: ${ownVpc.ipRange} }` : `{ id: ${home} }`}\``;
  if (!vpc) {
    const isLeft = askedVpc === home && (isOwn || !(await found.account.vpc(home)).default);
    return isLeft ? fault("vpc", "is left out", back) : [];
  }
  if (vpc.id !== undefined) {
    const id = (await known(vpc.id)) ?? home;
    return id.toLowerCase() === home ? [] : fault("vpc.id", `is ${id}`, back);
  }
  if (!isOwn) {
    const begun = ownVpc
      ? `. If an earlier version has let you change \`vpc.range\`, run ${TAKE_BACK} instead`
      : "";
    return fault("vpc", "asks for a new VPC", `Remove \`vpc\`, or set it to \`{ id: ${home} }\`${begun}`);
  }
  const range = (await known(vpc.range)) ?? ownVpc.ipRange;
  return range === ownVpc.ipRange ? [] : fault("vpc.range", `is ${range}`, back);
}

/** Refuses an `up` that would give the control endpoint up. One that was deleted in the console may be replaced. */
async function refuseOtherAddress({ subject, network }: Wanted, { last, account }: Findings): Promise<void> {
  const { reserved, assigned, named: former } = last.control;
  if (assigned === undefined) return;
  const isLeftOut = former !== undefined && network.reservedIp === undefined;
  const named = isLeftOut ? "left out" : ((await known(network.reservedIp)) ?? assigned);
  const isReplaced = (reserved ?? assigned) !== assigned;
  if ((!isReplaced && named === assigned) || (await account.regionOf(assigned)) === undefined) return;
  if (isReplaced)
    throw new UserError(
      `an earlier \`pulumi up\` has begun to replace the control endpoint, ${assigned}, and this one would delete it. Nothing was changed. Run ${TAKE_BACK}, then \`pulumi up\` again`,
    );
  raise(subject, [
    {
      path: "reservedIp",
      reason: `is ${named}, and a running cluster keeps its control endpoint: set it to ${assigned}`,
    },
  ]);
}
