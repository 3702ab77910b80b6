/** The API routes under `/v2/volumes`: block storage. `volume-actions.ts` attaches, detaches and resizes volumes. */
import { randomUUID } from "node:crypto";

import { type Static, Type } from "@fastify/type-provider-typebox";

import { timestamp } from "../actions";
import { requireRegion } from "../catalog";
import type { App, Context } from "../context";
import { ApiError, unprocessable } from "../errors";
import { PageQuery, paginate } from "../paging";
import { assignment } from "../projects";
import type { VolumeRecord } from "../records";
import { volumeShape } from "../shapes";
import { checkTagName, ensureTag } from "../tagging";
import { checkNameAndLimits, checkVolume, isTaken, requireVolume } from "../volumes";

/** The parameters of a path with a volume's id. */
export const VolumeParams = Type.Object({ id: Type.String() });

const CreateBody = Type.Object({
  name: Type.String(),
  region: Type.String(),
  size_gigabytes: Type.Integer(),
  description: Type.Optional(Type.String()),
  snapshot_id: Type.Optional(Type.String()),
  // The DigitalOcean provider sends empty strings for settings that are not set.
  filesystem_type: Type.Optional(Type.Enum(["", "ext4", "xfs"])),
  filesystem_label: Type.Optional(Type.String()),
  tags: Type.Optional(Type.Union([Type.Array(Type.String()), Type.Null()])),
});

/** Serves volumes: create, list, get, delete. */
export function volumeRoutes(app: App, context: Context): void {
  const { store, lanes } = context;

  app.post("/v2/volumes", { schema: { body: CreateBody } }, async (request, reply) => {
    // Volumes are created sequentially, so that two concurrent requests cannot both pass the check for a unique name.
    const volume = await lanes.run("volumes", () => create(context, request.body));
    context.behaviour.startLag("newResourceLagMs", volume.id);
    return reply.code(201).send({ volume: volumeShape(volume) });
  });

  app.get("/v2/volumes", { schema: { querystring: PageQuery } }, request =>
    paginate(request, "volumes", store.volumes.all(), volumeShape),
  );

  app.get("/v2/volumes/:id", { schema: { params: VolumeParams } }, request => ({
    volume: volumeShape(requireVolume(store, request.params.id)),
  }));

  app.delete("/v2/volumes/:id", { schema: { params: VolumeParams } }, async (request, reply) => {
    await remove(context, requireVolume(store, request.params.id));
    return reply.code(204).send();
  });
}

async function create(context: Context, body: Static<typeof CreateBody>): Promise<VolumeRecord> {
  const { store, hosts } = context;
  const snapshot = store.volumeSnapshots.get(body.snapshot_id ?? "");
  if (body.snapshot_id && (snapshot?.region !== body.region || snapshot.size > body.size_gigabytes))
    throw unprocessable(
      "The snapshot does not exist in this region, or is larger than the requested volume.",
    );
  const filesystem =
    body.filesystem_type === undefined || body.filesystem_type === "" ? undefined : body.filesystem_type;
  const tags = body.tags ?? [];
  tags.forEach(checkTagName);
  const wanted = {
    id: randomUUID(),
    name: body.name,
    region: requireRegion(body.region).slug,
    size: body.size_gigabytes,
    filesystem,
    label: body.filesystem_label ?? "",
    // A volume created from a snapshot gets the snapshot's size, regardless of the requested size.
    ...(snapshot ? { size: snapshot.size, filesystem: snapshot.filesystem, label: snapshot.label } : {}),
  };
  checkVolume(wanted);
  checkNameAndLimits(context, wanted);
  await hosts.createVolume({ ...wanted, copyOf: snapshot?.id });
  const volume: VolumeRecord = {
    ...wanted,
    description: body.description ?? "",
    tags: [...new Set(tags.map(name => ensureTag(store, name).name))],
    dropletId: null,
    nextDropletId: null,
    mounted: snapshot !== undefined,
    project: assignment(store),
    createdAt: timestamp(),
  };
  store.volumes.put(volume);
  store.changed();
  return volume;
}

async function remove({ store, hosts, actions }: Context, volume: VolumeRecord): Promise<void> {
  if (isTaken(volume)) {
    throw new ApiError(
      409,
      "A volume that's attached to a Droplet cannot be deleted. Please detach it first before deleting.",
    );
  }
  if (actions.pending({ resourceType: "volume", resourceId: volume.id })) {
    throw new ApiError(409, "The volume has a pending event.");
  }
  // The record is deleted first, so that nobody can attach the volume while it is being removed.
  store.volumes.delete(volume.id);
  try {
    await hosts.removeVolume(volume.id);
  } catch (error) {
    store.volumes.put(volume);
    throw error;
  }
  store.changed();
}
