import type * as pulumi from "@pulumi/pulumi";

import { checkTrigger, integer, oneOf, type Reader, type Report } from "../common/reader";
import { DEFAULT_POOLS, parsePools } from "../network/address-pools";
import { DOCKER_API_PORT, GOSSIP_PORT, type SwarmPorts, swarmPorts, TUNNEL_PORT } from "../network/ports";
import { ListenAddress, NodeAddress, type SwarmOptions, type Timeouts } from "./options";

/** The validated options of a swarm, with their defaults filled in. */
export interface SwarmSettings {
  readonly ports: SwarmPorts;
  readonly advertise: NodeAddress;
  readonly listen: ListenAddress;
  /** If undefined, container traffic uses the advertised address. */
  readonly dataPath?: NodeAddress;
  readonly addressPools: pulumi.Input<readonly string[]>;
  readonly addressPoolSize: number;
  readonly ingressSize: number;
  readonly workerTokenRotation: number;
  readonly managerTokenRotation: number;
  readonly caRotation: number;
  readonly unlockKeyRotation: number;
  /** If undefined, the swarm keeps its current value. */
  readonly certificateDays?: number;
  /** If empty, the swarm keeps its current list. */
  readonly externalCas: pulumi.Input<readonly string[]>;
  /** If undefined, the swarm keeps its current value. */
  readonly autolock?: boolean;
  /** If empty, manual changes to the nodes are not reverted. */
  readonly reconcile: string;
  readonly generation: number;
  readonly allowMissingReplicas: boolean;
  readonly timeouts: Required<Timeouts>;
}

/** Returns the value whose change repeats every host's join. */
export const rejoinTriggerOf = ({ generation, reconcile }: SwarmSettings): string =>
  `${generation} ${reconcile}`;

/**
 * The defaults of `timeouts`. Commands with only an `update` script always use the default `ssh` timeout, because otherwise
 * changing `timeouts.ssh` would change their input and make them run.
 */
export const DEFAULT_TIMEOUTS: Required<Timeouts> = { ssh: 300, boot: 600, join: 300, drain: 120 };
const ANY_NUMBER = [0, 1e9] as const;

/** Checks the options of a swarm and adds their defaults. */
export function resolveSwarm(
  reader: Reader,
  swarm: SwarmOptions = {},
  timeouts: Timeouts = {},
  sshPort = 22,
): SwarmSettings {
  const reportAt = (key: string) => reader.at(`swarm.${key}`);
  const readInteger = (key: NumberKey, byDefault: number, range: readonly [number, number] = ANY_NUMBER) => {
    integer(swarm[key], range, reportAt(key));
    return swarm[key] ?? byDefault;
  };

  for (const key of ["listenPort", "dataPathPort"] as const)
    if ([sshPort, DOCKER_API_PORT, GOSSIP_PORT].includes(swarm[key] ?? NaN))
      reportAt(key)(`is ${swarm[key]}, which is in use on every node: choose another port`);
  if (swarm.encryptedOverlays && swarm.dataPathPort === TUNNEL_PORT)
    reportAt("encryptedOverlays")(
      `needs the port ${TUNNEL_PORT}/udp, which is this swarm's \`dataPathPort\`: choose another \`dataPathPort\` for a new swarm, or remove \`encryptedOverlays\``,
    );
  readInteger("listenPort", 0, [1024, 65535]);
  readInteger("dataPathPort", 0, [1024, 49151]);
  oneOf(swarm.advertise, Object.values(NodeAddress), reportAt("advertise"));
  oneOf(swarm.listen, Object.values(ListenAddress), reportAt("listen"));
  oneOf(swarm.dataPath, Object.values(NodeAddress), reportAt("dataPath"));

  const reconcile = swarm.reconcile === undefined ? "" : checkTrigger(swarm.reconcile, reportAt("reconcile"));
  if (swarm.unlockKeyRotation && !swarm.autolock)
    reportAt("unlockKeyRotation")(
      "there is no unlock key without `autolock`: turn on `autolock`, or remove `unlockKeyRotation`",
    );

  const addressPoolSize = readInteger("addressPoolSize", 24, [8, 29]);
  integer(swarm.certificateDays, [1, 3650], reportAt("certificateDays"));
  return {
    ports: swarmPorts(swarm, sshPort),
    advertise: swarm.advertise ?? "private",
    listen: swarm.listen ?? "any",
    dataPath: swarm.dataPath,
    addressPoolSize,
    ingressSize: readInteger("ingressSize", 20, [8, 29]),
    addressPools: reader.read(
      "swarm.addressPools",
      swarm.addressPools ?? [...DEFAULT_POOLS],
      (pools, report) => parsePools(pools, addressPoolSize, report),
    ),
    workerTokenRotation: readInteger("workerTokenRotation", 0),
    managerTokenRotation: readInteger("managerTokenRotation", 0),
    caRotation: readInteger("caRotation", 0),
    unlockKeyRotation: readInteger("unlockKeyRotation", 0),
    certificateDays: swarm.certificateDays,
    externalCas: reader.read("swarm.externalCas", swarm.externalCas ?? [], parseCas),
    autolock: swarm.autolock,
    reconcile,
    generation: readInteger("generation", 0),
    allowMissingReplicas: swarm.allowMissingReplicas ?? false,
    timeouts: resolveTimeouts(reader, timeouts),
  };
}

/** The keys of `SwarmOptions` whose values are numbers. */
type NumberKey = {
  [Key in keyof SwarmOptions]-?: SwarmOptions[Key] extends number | undefined ? Key : never;
}[keyof SwarmOptions];

/** Validates `timeouts`, and fills in its defaults. */
function resolveTimeouts(reader: Reader, timeouts: Timeouts): Required<Timeouts> {
  for (const key of ["ssh", "boot", "join", "drain"] as const)
    integer(timeouts[key], [1, 3600], reader.at(`timeouts.${key}`));
  return { ...DEFAULT_TIMEOUTS, ...timeouts };
}

/** Returns the URLs of external certificate authorities, and reports each entry that is not an https URL. */
function parseCas(urls: readonly string[], report: Report): readonly string[] {
  urls.forEach((url, i) => {
    if (!/^https:\/\/[^\s,"]+$/.test(url))
      report(`"${url}" is not the https URL of a CFSSL endpoint`, `[${i}]`);
  });
  return urls;
}
