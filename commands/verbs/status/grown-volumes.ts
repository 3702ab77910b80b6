/** Finds the block volumes that are larger than Pulumi's state says, because a plain refresh fails for them. */
import type { Problem } from "../../../components/common/problem";
import type { LastCluster } from "../../../components/last-state/cluster";
import { REFRESH_GROWN_VOLUMES } from "../../../components/nodes/grown-volumes";
import { type Api, ApiRefusal } from "../../common/api";
import type { StateResource } from "../../pulumi/state";

export interface GrownVolumes {
  readonly notes: readonly Problem[];
  /** Why the sizes were not compared. */
  readonly unchecked: readonly string[];
}

/**
 * Returns a note for each of a cluster's grown volumes. Pulumi only reads an `existing` volume, so its size does not matter.
 * @throws CommandFailed if the API does not respond, or refuses the token.
 */
export async function findGrownVolumes(
  { volumes }: Pick<LastCluster, "volumes">,
  state: readonly StateResource[],
  api: Pick<Api, "list">,
): Promise<GrownVolumes> {
  const managed = [...volumes.values()].filter(({ id }) =>
    state.some(resource => resource.id === id && !resource.external),
  );
  if (managed.length === 0) return { notes: [], unchecked: [] };

  try {
    const listed = await api.list<{ id: string; size_gigabytes: number }>("volumes", "volumes");
    const notes = managed.flatMap(({ id, name = "", size = 0 }) => {
      const realSize = listed.find(volume => volume.id === id)?.size_gigabytes ?? size;
      const what = `the block volume ${name} was grown from ${size} to ${realSize} GiB outside of Pulumi. Deployments work, but Pulumi cannot refresh its state, which a recovery needs`;
      return realSize > size ? [{ about: name, what, todo: `Run ${REFRESH_GROWN_VOLUMES}` }] : [];
    });
    return { notes, unchecked: [] };
  } catch (error) {
    if (!(error instanceof ApiRefusal) || error.status === 401) throw error;
    return { notes: [], unchecked: [`the sizes of the block volumes are unchecked: ${error.message}`] };
  }
}
