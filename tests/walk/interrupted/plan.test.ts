import { EDITS } from "./edits";
import { managersOf, parseSequence, planInterrupted, REACTIONS } from "./plan";

const SEEDS = Array.from({ length: 12 }, (_, index) => index + 1);
const editOf = (text: string) => text.split("; ")[0];

test("in twelve clusters of five sequences, each edit meets each reaction, and a cluster with three managers", () => {
  const sequences = SEEDS.flatMap(seed => planInterrupted(seed, 5));
  const pairs = sequences.map(text => `${editOf(text)} ${/; (\w+)[^;]*$/.exec(text)?.[1]}`);
  expect(new Set(pairs).size).toBe(Object.keys(EDITS).length * REACTIONS.length);

  const withThree = SEEDS.filter(seed => managersOf(seed) === 3).flatMap(seed => planInterrupted(seed, 5));
  expect(withThree.map(editOf).sort()).toEqual(Object.keys(EDITS).sort());
  for (const { edit, ending } of sequences.map(parseSequence)) expect(edit.endings).toContain(ending);
});
