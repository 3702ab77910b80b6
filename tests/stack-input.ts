/** The input of deploy-stack.py, for tests that run it without Pulumi. */
import * as assert from "node:assert/strict";

import { readCompose } from "../components/applications/stack/compose/compose";
import { foldersForManager } from "../components/applications/stack/folders";

export const OWNER = "urn:pulumi:dev::shop::SwarmStack::shop";

/**
 * Returns the script's stdin for a compose file. `more` replaces some of its values.
 * @param file - Its content, or its path.
 */
export function stackInput(name: string, file: object | string, more: object = {}): string {
  const files = [typeof file === "string" ? file : JSON.stringify(file)];
  const read = readCompose({ name, files, variables: {}, profiles: [] });
  const { file: compose, contents, release, errors } = read;
  assert.deepEqual(errors, []);
  const values = {
    owner: OWNER,
    hidden: [],
    registries: [],
    redeploy: "",
    prune: true,
    rollback: true,
    seconds: 300,
    shown: [readCompose({ name, files, variables: {}, profiles: [], hides: true }).file],
  };
  return JSON.stringify({ ...values, compose, contents, release, ...foldersForManager(name, read), ...more });
}
