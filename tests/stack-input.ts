/** The input of deploy-stack.py, for tests that run it without Pulumi. */
import * as assert from "node:assert/strict";

import { readCompose } from "../components/stack/compose/compose";

export const OWNER = "urn:pulumi:dev::shop::SwarmStack::shop";

/** Returns the script's stdin for a compose file. `more` replaces some of its values. */
export function stackInput(name: string, file: object, more: object = {}): string {
  const {
    file: compose,
    contents,
    release,
    faults,
  } = readCompose({ name, files: [JSON.stringify(file)], variables: {}, profiles: [] });
  assert.deepEqual(faults, []);
  const values = {
    owner: OWNER,
    hidden: [],
    registries: [],
    redeploy: "",
    prune: true,
    rollback: true,
    seconds: 300,
  };
  return JSON.stringify({ ...values, compose, contents, release, ...more });
}
