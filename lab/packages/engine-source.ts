/** Makes the requested Docker version available for installation while a droplet image is being built. */
import type { AddressInfo } from "node:net";
import * as path from "node:path";

import type { Report } from "../engine/prerequisites";
import type { Kind } from "../image/kinds";
import { ensureRepository, packageVersions } from "./repository";
import { listen, repositoryServer } from "./server";

/**
 * Calls `build` with the engine argument and the environment variables for `lab/image/build.sh`. If the image needs the
 * newest Docker version, the package repository is served on loopback until `build` finishes.
 * @throws If the repository has no engine.
 */
export async function withEngineOf(
  { engine, release }: Kind,
  report: Report,
  build: (engine: string, environment: Readonly<Record<string, string>>) => Promise<void>,
): Promise<void> {
  if (engine !== "newest") return build(engine, {});
  const directory = await ensureRepository(report);
  const [version] = await packageVersions(directory, release);
  if (version === undefined) throw new Error(`the package repository has no engine for ${release}`);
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
