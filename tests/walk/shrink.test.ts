import { shrink } from "./shrink";

const items = Array.from({ length: 20 }, (_, i) => i);
/** Fails if all of these are in a list. */
const failsWith =
  (...culprits: number[]) =>
  async (list: readonly number[]) =>
    Promise.resolve(culprits.every(culprit => list.includes(culprit)));
const always = () => true;

test.each([[[19]], [[17, 19]], [[0, 19]], [[3, 4, 11, 19]]])("of 20 items %j are left", async culprits => {
  expect(await shrink(items, failsWith(...culprits), always)).toEqual(culprits);
});

test("it ends when the time is over, with the shortest list so far", async () => {
  let tries = 0;
  const found = await shrink(items, failsWith(17, 19), () => ++tries <= 3);
  expect(found).toEqual([16, 17, 18, 19]);
});

test("a list that fails only as a whole stays whole", async () => {
  expect(await shrink(items, failsWith(...items), always)).toEqual(items);
});
