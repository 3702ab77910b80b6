import { sideBySide } from "./side-by-side";

test("each worker takes the next item when it is done with one", async () => {
  const taken: string[] = [];
  let free: () => void = () => undefined;
  const held = new Promise<void>(resolve => (free = resolve));
  await sideBySide([1, 2, 3, 4], ["a", "b"], async (item, worker) => {
    taken.push(`${worker}${item}`);
    if (item === 1) await held;
    if (item === 4) free();
    return true;
  });
  expect(taken).toEqual(["a1", "b2", "b3", "b4"]);
});

test.each<[string, () => Promise<boolean>, unknown]>([
  ["returns false", async () => Promise.resolve(false), undefined],
  ["throws", async () => Promise.reject(new Error("no lab")), new Error("no lab")],
])("no item is begun after one that %s, and what is begun comes to its end", async (_, end, thrown) => {
  const events: string[] = [];
  const run = sideBySide([1, 2, 3, 4], ["a", "b"], async item => {
    events.push(`begin ${item}`);
    if (item === 1) return end();
    await new Promise(resolve => setImmediate(resolve));
    events.push(`end ${item}`);
    return true;
  });
  expect(await run.catch((error: unknown) => error)).toEqual(thrown);
  expect(events).toEqual(["begin 1", "begin 2", "end 2"]);
});
