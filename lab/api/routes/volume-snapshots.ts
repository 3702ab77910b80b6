/** Snapshots of volumes. Each is a copy of the volume's file, so it lacks data that the droplet has not flushed yet. */
import { randomUUID } from "node:crypto";

import { Type } from "@fastify/type-provider-typebox";

import { timestamp } from "../actions";
import type { App, Context } from "../context";
import { ApiError, existing } from "../errors";
import { PageQuery, paginate } from "../paging";
import type { VolumeSnapshotRecord } from "../records";
import type { Shape } from "../shapes";
import { requireVolume } from "../volumes";
import { VolumeParams as params } from "./volumes";

const MAX_PER_VOLUME = 25;

/** Serves snapshots of volumes: create, list, get, delete. */
export function volumeSnapshotRoutes(app: App, { store, hosts, behaviour }: Context): void {
  const of = (id: string): VolumeSnapshotRecord[] =>
    store.volumeSnapshots.all().filter(({ volumeId }) => volumeId === id);
  const find = (id: string): VolumeSnapshotRecord => existing(store.volumeSnapshots.get(id));

  const body = Type.Object({ name: Type.String() });
  app.post("/v2/volumes/:id/snapshots", { schema: { params, body } }, async (request, reply) => {
    const { id: volumeId, region, size, filesystem, label } = requireVolume(store, request.params.id);
    const { name } = request.body;
    if (of(volumeId).some(other => other.name === name)) throw new ApiError(409, "snapshot already exists");
    if (of(volumeId).length >= MAX_PER_VOLUME)
      throw new ApiError(403, "volume/snapshot capacity limit exceeded");
    if (
      of(volumeId).some(
        ({ createdAt }) => Date.now() - Date.parse(createdAt) < behaviour.current.snapshotGapMs,
      )
    )
      throw new ApiError(429, "a snapshot of this volume was taken a moment ago");
    const snapshot = {
      id: randomUUID(),
      name,
      volumeId,
      region,
      size,
      filesystem,
      label,
      createdAt: timestamp(),
    };
    await hosts.createVolume({ ...snapshot, copyOf: volumeId });
    store.volumeSnapshots.put(snapshot);
    store.changed();
    return reply.code(201).send({ snapshot: shape(snapshot) });
  });

  app.get("/v2/volumes/:id/snapshots", { schema: { params, querystring: PageQuery } }, request => {
    const all = of(requireVolume(store, request.params.id).id);
    return paginate(request, "snapshots", all, shape);
  });

  app.get("/v2/snapshots/:id", { schema: { params } }, request => ({
    snapshot: shape(find(request.params.id)),
  }));

  for (const path of ["/v2/snapshots/:id", "/v2/volumes/snapshots/:id"])
    app.delete(path, { schema: { params } }, async (request, reply) => {
      await hosts.removeVolume(find(request.params.id).id);
      store.volumeSnapshots.delete(request.params.id);
      store.changed();
      return reply.code(204).send();
    });
}

function shape({ id, name, volumeId, region, size, createdAt }: VolumeSnapshotRecord): Shape {
  return {
    id,
    name,
    resource_id: volumeId,
    resource_type: "volume",
    regions: [region],
    min_disk_size: size,
    created_at: createdAt,
  };
}
