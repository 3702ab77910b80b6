/** Deploys stacks with the scripts of a released commit, to test what the current scripts make of the result. */
import * as assert from "node:assert/strict";
import * as path from "node:path";

import execa from "execa";

import { deployDirectly } from "./direct-stack";
import type { World } from "./world";

/** The last released commit. It deploys with `docker stack deploy`, and pins neither readers nor services with several replicas. */
export const LAST_RELEASE = "fc6bd78";
const FOLDER = "released-scripts";
/** The keys of today's input that its script does not accept. */
const WITHOUT_NEWER_KEYS = { nested: undefined, uploaded: undefined };

/** Deploys a compose file with the scripts of {@link LAST_RELEASE}. The deployment must succeed. */
export async function deployAsReleased(
  world: World,
  name: string,
  file: object,
  args?: object,
): Promise<void> {
  const { stdout: scripts } = await execa("git", ["archive", `${LAST_RELEASE}:components/scripts`], {
    cwd: path.join(__dirname, "../.."),
    encoding: null,
  });
  await world.onControl(`mkdir -p ${FOLDER} && base64 -d | tar -x -C ${FOLDER}`, scripts.toString("base64"));
  const { code, stderr } = await deployDirectly(
    world,
    name,
    file,
    { ...args, ...WITHOUT_NEWER_KEYS },
    FOLDER,
  );
  assert.equal(code, 0, stderr);
}
