/** Provides the engine for an image while the image is built. */
import type { AddressInfo } from "node:net";
import * as path from "node:path";

import type { Report } from "../engine/prerequisites";
import { isFromRepository, type Kind } from "../image/kinds";
import { ensureRepository, packageVersions } from "./repository";
import { listen, repositoryServer } from "./server";

/**
 * Calls `build` with the engine, in the form that `lab/image/build.sh` takes, and with the environment variables for
 * it. If the engine is given as a version, the package repository answers on loopback until `build` is done.
 * @throws If the repository has no such version.
 */
export async function withEngineOf(
  { engine, release }: Kind,
  report: Report,
  build: (engine: string, environment: Readonly<Record<string, string>>) => Promise<void>,
): Promise<void> {
  if (!isFromRepository(engine)) return build(engine, {});
  const directory = await ensureRepository(report);
  const versions = await packageVersions(directory, release);
  const version = chooseVersion(versions, engine);
  if (version === undefined)
    throw new Error(
      `the package repository has no engine ${engine} for ${release}, only ${versions.join(", ")}`,
    );
  const server = repositoryServer(directory);
  await listen(server, "127.0.0.1", 0);
  try {
    const { port } = server.address() as AddressInfo;
    await build(version, {
      LAB_REPOSITORY: `http://127.0.0.1:${port}`,
      LAB_REPOSITORY_KEY: path.join(directory, "key.asc"),
    });
  } finally {
    server.close();
  }
}

/** Returns the newest version of a series such as `28.5`. `versions` must have the newest one first. */
function chooseVersion(versions: readonly string[], series: string): string | undefined {
  return versions.find(version => version.replace(/^\d+:/, "").startsWith(`${series}.`));
}
