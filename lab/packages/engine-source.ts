/** Makes the requested Docker version available for installation while a droplet image is being built. */
import type { AddressInfo } from "node:net";
import * as path from "node:path";

import type { Report } from "../engine/prerequisites";
import { isFromRepository, type Kind } from "../image/kinds";
import { ensureRepository, packageVersions } from "./repository";
import { listen, repositoryServer } from "./server";

/**
 * Calls `build` with the engine argument and the environment variables for `lab/image/build.sh`. If the image needs a
 * specific Docker version, the package repository is served on loopback until `build` finishes.
 * @throws If the repository does not have that version.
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

/** Returns the newest version in a series such as `28.5`. `versions` must be sorted newest first. */
function chooseVersion(versions: readonly string[], series: string): string | undefined {
  return versions.find(version => version.replace(/^\d+:/, "").startsWith(`${series}.`));
}
