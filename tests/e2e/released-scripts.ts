/** Deploys stacks with the scripts of a released commit, to test what the current scripts make of the result. */
import * as assert from "node:assert/strict";
import * as path from "node:path";

import execa from "execa";

import { deployDirectly } from "./direct-stack";
import type { World } from "./world";

/** This released commit deploys with `docker stack deploy`, and pins neither readers nor services with several replicas. */
export const LAST_RELEASE = "fc6bd78";
/** The keys of today's input that its script does not accept. */
const WITHOUT_NEWER_KEYS = { folders: undefined, nested: undefined, uploaded: undefined, shown: undefined };

/** Copies the scripts of a commit to the control endpoint, and returns their folder there. */
export async function uploadScriptsOf(world: World, commit: string): Promise<string> {
  const folder = `scripts-of-${commit}`;
  const { stdout: scripts } = await execa("git", ["archive", `${commit}:components/scripts`], {
    cwd: path.join(__dirname, "../.."),
    encoding: null,
  });
  await world.onControl(`mkdir -p ${folder} && base64 -d | tar -x -C ${folder}`, scripts.toString("base64"));
  return folder;
}

/** Deploys a compose file with the scripts of {@link LAST_RELEASE}. The deployment must succeed. */
export async function deployAsReleased(
  world: World,
  name: string,
  file: object,
  args?: object,
): Promise<void> {
  const { code, stderr } = await deployDirectly(
    world,
    name,
    file,
    { ...args, ...WITHOUT_NEWER_KEYS },
    await uploadScriptsOf(world, LAST_RELEASE),
  );
  assert.equal(code, 0, stderr);
}
