/** Keeps a mounted folder for uploads writable. */
import * as path from "node:path";

import { destinationsOf } from "../../../../components/applications/stack/build/dockerfile";
import { within } from "../../../../components/applications/stack/compose/load/disk";
import { displayPathOf } from "../../../../components/applications/stack/compose/translate/folder-kinds";
import { READ_ONLY_UPLOADS } from "../../../../components/applications/stack/compose/translate/local-mounts";
import type { Draft } from "../draft/draft";
import { namesOf, type Suggestion } from "../draft/suggestion";
import { volumeKeys } from "../draft/volume-keys";

/**
 * Suggests a named volume for each folder of uploads that the service's image contains too. Docker fills a new volume
 * with the image's files, so the proposal also suits a folder that the service only reads.
 */
export function* uploadFolders({ view, folder }: Draft): Generator<Suggestion> {
  const mounts = view.compose.hazards
    .filter(({ rule }) => rule === READ_ONLY_UPLOADS)
    .flatMap(({ service: name, subject }) => {
      const service = view.services.find(other => other.name === name);
      const mount = service?.declared.volumes?.find(({ target }) => target === subject);
      return service && mount ? { service, mount, local: displayPathOf(mount) } : [];
    });
  const keys = volumeKeys(
    mounts.map(({ local }) => local),
    Object.keys(view.compose.file.volumes),
  );

  for (const [local, uses] of Map.groupBy(mounts, use => use.local)) {
    const isInImage = uses.some(({ service: { build, stage }, mount }) => {
      const destinations = build && stage ? destinationsOf(within(folder, local), build, stage.copies) : [];
      return destinations.includes(path.posix.resolve("/", mount.target ?? ""));
    });
    // A volume must replace every mount of the folder, or the services would no longer share their files.
    const hasOtherMount = view.services
      .flatMap(({ declared }) => declared.volumes ?? [])
      .some(mount => displayPathOf(mount) === local && !uses.some(use => use.mount === mount));
    if (!isInImage || hasOtherMount) continue;

    const source = keys.get(local) ?? "";
    yield {
      where: namesOf(uses.map(({ service }) => service)),
      what: `mounts ${local}, which would be read-only, so uploads would fail`,
      fix: `Mount the volume ${source} instead, which starts with the image's files`,
      changes: [
        ...uses.flatMap(({ service, mount }) => [
          { kind: "remove-mount", keys: service.keys, mount } as const,
          {
            kind: "add-mount",
            keys: service.keys,
            mount: { type: "volume", source, target: mount.target },
          } as const,
        ]),
        { kind: "set", keys: ["volumes", source], value: {} },
      ],
    };
  }
}
