/**
 * LEGACY: cancels a pending replacement of the reserved IP or the VPC. After an edit of `region` or `vpc.range`, earlier
 * versions created the new resource and marked the old one for deletion. The next successful `pulumi up` would
 * delete the old resource although it is still in use.
 */
import { print } from "../common/print";
import { pulumi, type Source } from "../pulumi/cli";
import { refuseNewerFormat } from "../pulumi/current-cluster";
import { announceStackOf, type Deployment, DROPLET, type StateResource } from "../pulumi/state";

export async function main(source: Source): Promise<void> {
  print(await takeBack(source));
}

/**
 * Cancels each pending replacement of a reserved IP or a VPC whose old resource is still in use. Swaps the
 * old and the new resource in `resources`, in place, so that Pulumi deletes the new resource instead.
 * @returns A message for each resource that is kept.
 */
export function cancelReplacements(resources: readonly StateResource[]): string[] {
  const present = resources.filter(resource => !resource.delete);
  const managers = present.filter(({ type, urn }) => type === DROPLET && /-manager-\d[^:]*$/.test(urn));
  // A reserved IP is in use if it is assigned, and a VPC is in use if a manager is in it.
  const idsInUse = new Set([
    ...present
      .filter(({ type }) => type.endsWith(":ReservedIpAssignment"))
      .map(({ outputs }) => outputs?.ipAddress),
    ...managers.map(({ outputs }) => outputs?.vpcUuid),
  ]);

  return resources.flatMap(old => {
    const successor = present.find(({ urn }) => urn === old.urn);
    const isFromThisPackage = old.urn.includes("digitalocean-swarm:index:");
    if (!old.delete || !successor || !isFromThisPackage) return [];
    const isOnlyOldInUse = idsInUse.has(old.id) && !idsInUse.has(successor.id);
    if (!isOnlyOldInUse) return [];

    const [kept, dropped] = [old, successor].map(({ id, inputs, outputs, external }) => ({
      id,
      inputs,
      outputs,
      external,
    }));

    Object.assign(successor, kept);
    Object.assign(old, dropped);
    const kind = old.type.endsWith(":Vpc") ? "VPC" : "reserved IP";
    return `The ${kind} ${successor.id} stays, and the next \`pulumi up\` deletes ${old.id}.`;
  });
}

/**
 * Cancels the pending replacements of a reserved IP or a VPC by editing Pulumi's state, and returns a message
 * for the user. The secrets in the state stay encrypted.
 */
export async function takeBack(source: Source): Promise<string> {
  const state = JSON.parse(await pulumi(source, ["stack", "export"])) as { deployment?: Deployment };
  announceStackOf(state.deployment);

  const resources = state.deployment?.resources ?? [];
  refuseNewerFormat({ outputs: {}, state: resources });
  const kept = cancelReplacements(resources);
  if (kept.length === 0) return "No replacement of a reserved IP or a VPC is pending. Nothing was changed.\n";
  await pulumi(source, ["stack", "import"], JSON.stringify(state));
  return `${kept.join("\n")}\n`;
}
