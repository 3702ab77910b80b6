import { reasonOf } from "./attempt";
import { StepFailed } from "./walk";

test.each([
  [
    "the script's error, if a script failed",
    "rehearsal up failed:\nworker-reconcile: exited with status 1\nworker-1: error: is unknown to the swarm\n",
    '"up" failed: worker-1: error: is unknown to the swarm',
  ],
  ["the first line otherwise", "it is another swarm\n\n+ a\n- b", '"up" failed: it is another swarm'],
])("a failure is told by %s", (_, message, reason) => {
  expect(reasonOf(new StepFailed(3, "up", new Error(message)))).toBe(reason);
});
