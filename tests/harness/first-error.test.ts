import { firstError } from "../e2e/faults/first-error";

test("the first error comes from the script", () => {
  const log = ["error: Process exited with status 1", "  worker-1: error: is down in the swarm"].join("\n");
  expect(firstError(log)).toBe("worker-1: error: is down in the swarm");
});

test("the CLI's progress is not part of an error", () => {
  const progress = "~  command:remote:Command swarm-ca-rotation updating (61s) [diff: +create~stdin]; ";
  expect(firstError(` ${progress}control endpoint: error: the rotation waits`)).toBe(
    "control endpoint: error: the rotation waits",
  );
});

test("if no script reported an error, the first error is the provider's", () => {
  const log =
    "error: update failed\n    error: after 14 failed attempts: dial tcp 198.18.0.5:22: i/o timeout";
  expect(firstError(log)).toBe("error: after 14 failed attempts: dial tcp 198.18.0.5:22: i/o timeout");
  expect(firstError("nothing of that kind")).toBe("");
});
