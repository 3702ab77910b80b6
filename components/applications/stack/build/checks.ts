/** Checks a stack's builds without Docker. */
import { existsSync } from "node:fs";
import * as path from "node:path";

import type { ValidationError } from "../../../common/errors";
import type { Compose } from "../compose/compose";
import type { Build } from "../compose/translate/builds";
import { isInside } from "../compose/translate/folders";
import type { Hazard } from "../hazard";
import { ignoreFileOf, isIgnored } from "./context";
import { InvalidPattern, lineFor } from "./dockerignore";
import { tagOf } from "./hash";
import { copiedSecretHazards, copiedSecretsOf } from "./known-secrets";
import { privateFileWarnings, secretLeakErrors } from "./leaks";
import type { Project } from "./owners";
import { platformWarnings } from "./platform";
import { type ImageSources, SourceReader } from "./sources";

/**
 * Reads each build's files. Returns the validation errors, the secrets that would be copied into images, and the reader
 * that knows the files. Warns about other private files and mismatched platforms.
 * @param real - The stack with its secret values.
 * @param masked - The same builds with each secret variable replaced by a placeholder.
 */
export function checkBuilds(
  real: Compose,
  masked: Compose["builds"],
  warn: (text: string) => void,
  project?: Project,
): { errors: ValidationError[]; hazards: Hazard[]; reader: SourceReader } {
  const hazards: Hazard[] = [];
  const errors: ValidationError[] = [];
  const reader = new SourceReader(Object.values(real.builds), real.composeFiles, project);
  for (const [name, build] of Object.entries(real.builds)) {
    errors.push(...secretLeakErrors(name, build, masked[name], real));
    try {
      // This reads the Dockerfile and the sources.
      tagOf(build, reader.sourcesOf(build).hash, "");
      const entries = reader.entriesOf(build).filter(({ owner }) => !owner);
      const copied = copiedSecretsOf(build, entries, real);
      const sharing = Object.keys(real.builds).filter(other => real.builds[other]?.context === build.context);
      hazards.push(...copied.flatMap(secret => copiedSecretHazards(secret, build, sharing, real)));

      hazards.push(...copiedCacheHazards(name, build, reader.sourcesOf(build)));

      const others = entries.filter(entry => !copied.some(secret => secret.name === entry.name));
      for (const warning of [
        ...privateFileWarnings(name, build, others, real),
        ...platformWarnings(name, build),
      ])
        warn(warning);
    } catch (error) {
      errors.push(unreadableError(name, build, error));
    }
  }
  return { errors, hazards, reader };
}

/** Returns a hazard if a build writes a local cache among its own sources. */
function copiedCacheHazards(service: string, build: Build, { isRead }: ImageSources): Hazard[] {
  return build.options.flatMap(option => {
    const folder = /^--cache-to=(?:.*,)?dest=([^,]+)/.exec(option)?.[1];
    if (!folder || !isInside(folder, build.context)) return [];
    const name = path.relative(build.context, folder);
    if (!isRead(name) || isIgnored(build, folder)) return [];
    return {
      rule: "copied-cache",
      service,
      subject: name,
      isNewlyKnown: true,
      wasIn: () => existsSync(folder),
      path: `services.${service}.build.cache_to`,
      reason: `writes to ${name}, which the next build would copy into the image. Add the line \`${lineFor(name)}\` at the end of ${path.relative(".", ignoreFileOf(build))}`,
    };
  });
}

/** Returns the validation error for an error in reading a build's files. Rethrows any other kind of error. */
export function unreadableError(service: string, build: Build, error: unknown): ValidationError {
  const at = `services.${service}.build`;
  if (error instanceof InvalidPattern)
    return { path: at, reason: `${ignoreFileOf(build)}, ${error.message}` };

  const { code, path: file } = error as NodeJS.ErrnoException;
  if (!code) throw error;
  const problem = code === "ENOENT" ? "does not exist" : `cannot be read (${code}); add it to .dockerignore`;
  return { path: at, reason: `${file} ${problem}` };
}
