/** Saves in Pulumi's state when each entry of `deleteData` was given. last-state/consents.ts explains why. */
import { local } from "@pulumi/command";

import type { ExistingCluster } from "../../account/existing-cluster";
import { COMMAND_NAMES } from "../../last-state/command-names";
import { nameInEntry, type SavedConsent } from "../../last-state/consents";
import { namesInDeleteData } from "../../nodes/volumes";
import type { SwarmContext } from "../commands/context";

/** The result of {@link saveConsents}. */
interface RecordedConsents {
  /** The Command that saves the entries. There is none without entries. */
  readonly commands: readonly local.Command[];
  /** The entries that cover nothing in the swarm of this generation. */
  readonly spent: Promise<string[]>;
}

/**
 * Creates a Command that runs nothing, and that has the entries in its input. The Command that stores the entries in the swarm
 * cannot remember them, because a failure removes that Command from the state.
 */
export function saveConsents(context: SwarmContext): RecordedConsents {
  const { deleteData = [], cluster } = context.args;
  const { generation } = context.settings;
  if (deleteData.length === 0) return { commands: [], spent: Promise.resolve([]) };

  const consents = Promise.all([context.last, cluster?.found]).then(([last, existingCluster]) =>
    deleteData.map((entry): [string, SavedConsent] => [
      entry,
      last.consents.get(entry) ?? {
        // An entry that precedes the first swarm may be left from a destroyed cluster, whose backups have later data.
        ...(last.generations.length > 0 && { generation }),
        volumeIds: existingCluster ? idsOfBlockVolumes(nameInEntry(entry), existingCluster) : [],
      },
    ]),
  );

  const command = new local.Command(
    `${context.namePrefix}-${COMMAND_NAMES.consents}`,
    { stdin: consents.then(saved => JSON.stringify(saved)) },
    { parent: context.parent, protect: false },
  );
  const spent = consents.then(saved =>
    saved.filter(([, consent]) => consent.generation !== generation).map(([entry]) => entry),
  );
  return { commands: [command], spent };
}

/** Returns the IDs of the block volumes with a name. Only the saved nodes have a volume that was deleted outside of Pulumi. */
function idsOfBlockVolumes(name: string, { cluster, last }: ExistingCluster): string[] {
  const volumes = [
    ...[...last.volumes].map(([resource, volume]) => ({ ...volume, resource })),
    ...[...last.savedNodes.values()].flatMap(node => node.volumes),
  ];
  const named = volumes.filter(volume => namesInDeleteData(cluster, volume.resource, volume).includes(name));
  return [...new Set(named.flatMap(({ id }) => id ?? []))];
}
