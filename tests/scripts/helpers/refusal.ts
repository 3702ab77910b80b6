/** The assertion that a refused command changes nothing. */
import { existsSync, readdirSync } from "node:fs";

import { CommandFailed } from "../../../commands/common/process";
import type { FakeHost } from "./fake-host";

/** The folder of a fake host that has the disks of all nodes. */
export const DISKS = "nodes";

function stateOf(host: FakeHost) {
  const { swarm, nodes, specs, changes } = host.engine;
  // Let the scheduler act on what has changed.
  for (const name of specs.all.keys()) specs.placesOf(name);

  return structuredClone({
    swarm: swarm.Spec,
    nodes: [...nodes.values()].map(({ ID, Spec }) => ({ ID, Spec })),
    services: [...specs.all.values()].map(({ Spec }) => Spec),
    tasks: specs.tasks.map(({ ID, NodeID, DesiredState }) => ({ ID, NodeID, DesiredState })),
    files: existsSync(host.path(DISKS)) ? readdirSync(host.path(DISKS), { recursive: true }).sort() : [],
    // This shows a change even if it was undone.
    changes,
  });
}

/**
 * Asserts that a command is refused for a reason, and that the swarm's labels, specs and tasks, and the nodes' files, are
 * as before.
 * @param command - Throws the refusal, or returns its text.
 */
export async function expectRefusal(
  host: FakeHost,
  reason: RegExp,
  command: () => Promise<unknown>,
): Promise<void> {
  const before = stateOf(host);
  const printed = await command().catch((error: unknown) => {
    if (error instanceof CommandFailed) return error.message;
    throw error;
  });

  expect(printed).toMatch(reason);
  expect(stateOf(host)).toEqual(before);
}
