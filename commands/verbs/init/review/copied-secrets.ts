/** Finds the files with secrets that the builds would copy into images, which a deployment refuses. */
import * as path from "node:path";

import { entriesOf } from "../../../../components/applications/stack/build/context";
import { isNamedInDockerfile } from "../../../../components/applications/stack/build/dockerfile";
import { InvalidPattern } from "../../../../components/applications/stack/build/dockerignore";
import {
  copiedSecretHazards,
  copiedSecretsOf,
} from "../../../../components/applications/stack/build/known-secrets";
import type { Build } from "../../../../components/applications/stack/compose/translate/builds";
import {
  isInside,
  unlessUnreadable,
} from "../../../../components/applications/stack/compose/translate/folders";
import type { Hazard } from "../../../../components/applications/stack/hazard";
import type { Draft } from "../draft/draft";
import { containerEnvFilesOf } from "../draft/env-files";
import type { Suggestion } from "../draft/suggestion";
import { displayPath } from "../local-files";

interface CopiedFile {
  readonly file: string;
  readonly hazards: readonly Hazard[];
}

/** Returns the files with secrets that an image would get, even after the draft's additions to `.dockerignore`. */
export function copiedFilesOf(draft: Draft): CopiedFile[] {
  const { compose } = draft.view;
  const isExcluded = (file: string) =>
    draft.changes("exclude").some(({ file: outer, kept }) => isInside(file, outer) && !kept?.includes(file));

  return Object.values(compose.builds).flatMap(build => {
    const services = Object.keys(compose.builds).filter(
      name => compose.builds[name]?.context === build.context,
    );
    return copiedSecretsOf(build, readableEntriesOf(build), compose)
      .map(secret => ({
        file: path.join(build.context, secret.name),
        hazards: copiedSecretHazards(secret, build, services, compose),
      }))
      .filter(({ file, hazards }) => hazards.length > 0 && !isExcluded(file));
  });
}

/** The draft's validation reports a context that cannot be read. */
function readableEntriesOf(build: Build): ReturnType<typeof entriesOf> {
  try {
    return unlessUnreadable(() => entriesOf(build)) ?? [];
  } catch (error) {
    if (error instanceof InvalidPattern) return [];
    throw error;
  }
}

/**
 * Suggests keeping the files of `secrets` and `env_file` out of the images, because the services get their contents
 * from the stack. env-files.ts handles the env files that an application may open itself.
 */
export function* copiedSecrets(draft: Draft): Generator<Suggestion> {
  const { compose, services } = draft.view;
  const opened = services
    .flatMap(service => containerEnvFilesOf(service, draft))
    .filter(({ target }) => !isInside(target, "/run/secrets"));
  const isNeeded = (file: string) =>
    opened.some(other => other.file === file) ||
    services.some(({ stage }) => stage && isNamedInDockerfile(file, stage));

  for (const file of new Set(copiedFilesOf(draft).map(copied => copied.file)))
    if ([...compose.envFiles, ...compose.declaredSecrets].includes(file) && !isNeeded(file))
      yield {
        where: displayPath(file),
        what: "has a secret, and would be copied into an image",
        fix: "Add the file to .dockerignore",
        changes: [{ kind: "exclude", file }],
      };
}
