import { Selection, SelectionPassed } from "../e2e/runner/case-selection";

test("a kept cluster skips its setup until the selected case", async () => {
  const first = new Selection();
  await first.once("address", () => Promise.resolve("old"));

  const again = new Selection({ case: "b" }, first.setup);
  const address = () => again.once("address", () => Promise.resolve("new"));
  expect([again.cases({ a: 1 }), await address()]).toEqual([[], "old"]);
  expect([again.cases({ b: 2, c: 3 }), await address()]).toEqual([[["b", 2]], "new"]);
});

test("steps run from the selected one on, and a failure names its step", async () => {
  const steps = { a: 1, b: 2, c: 3 };
  const selection = new Selection({ from: "b" });
  const run = jest.fn().mockResolvedValue(undefined);
  await expect(selection.runSteps(steps, run)).rejects.toThrow(SelectionPassed);
  expect(run.mock.calls).toEqual([[2], [3]]);

  await expect(selection.runSteps(steps, () => Promise.reject(new Error("broken")))).rejects.toThrow(
    "broken",
  );
  expect(selection.failed).toEqual(["--from b"]);
  await expect(new Selection({ from: "x" }).runSteps(steps, run)).rejects.toThrow("--from a, --from b");
});
