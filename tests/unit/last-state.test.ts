import { lastOutputs } from "../../components/common/last-state";
import { startRecording } from "./mocks";

const URN = "urn:pulumi:test::p::Swarm$command:remote:Command::demo-join";
/** Returns an error in the engine's form. */
const failure = (details: string) => Object.assign(new Error(), { details });

test("the last state is read again if the engine is writing it at that moment", async () => {
  let reads = 0;
  const readStackResourceOutputs = () => {
    if (++reads < 5) throw failure("failed to load checkpoint: EOF");
    return { outputs: { [URN]: { outputs: { stdout: "an id" } } } };
  };
  await startRecording({ answers: { readStackResourceOutputs } });
  expect(await lastOutputs("command:remote:Command", "demo-join")).toEqual({ stdout: "an id" });
  expect(reads).toBe(5);
});

test("any other failure is thrown", async () => {
  const readStackResourceOutputs = () => {
    throw failure("no access");
  };
  await startRecording({ answers: { readStackResourceOutputs } });
  await expect(lastOutputs("a", "b")).rejects.toThrow("no access");
});
