/** Deploys stacks with the scripts of a released commit, to test what the current scripts make of the result. */
import * as assert from "node:assert/strict";
import * as path from "node:path";

import execa from "execa";

import { hasReleased } from "../upgrade/released-program";
import { deployDirectly } from "./direct-stack";
import { Skipped } from "./scenario";
import type { World } from "./world";

/** The last released commit. It deploys with `docker stack deploy`, and pins neither readers nor services with several replicas. */
const COMMIT = "fc6bd78";
const FOLDER = "released-scripts";
/** The keys of today's input that its script does not accept. */
const WITHOUT_NEWER_KEYS = { nested: undefined, uploaded: undefined };

/** Skips the scenario in a clone that lacks the commit. */
export function needsReleasedScripts(): void {
  if (!hasReleased(COMMIT)) throw new Skipped(`git does not have the commit ${COMMIT}`);
}

/** Deploys a compose file, which must succeed. */
export async function deployAsReleased(
  world: World,
  name: string,
  file: object,
  args?: object,
): Promise<void> {
  const { stdout: scripts } = await execa("git", ["archive", `${COMMIT}:components/scripts`], {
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
