import { choose, parseShard, queues } from "../e2e/runner/choose-scenarios";

const scenario = (name: string, core = false) => ({ name, core, run: () => Promise.resolve() });
const GROUPS = [
  [scenario("forms", true), scenario("scales")],
  [scenario("mesh: a port")],
  [{ ...scenario("data"), gate: "long" as const }],
  [{ ...scenario("daily work"), gate: "short" as const }],
];
const names = (choice: object) =>
  choose(GROUPS, { grep: [""], except: [], shard: parseShard("1/1"), ...choice }).map(group =>
    group.map(({ name }) => name),
  );

test("each group is in one shard, whichever scenarios are chosen", () => {
  expect(names({ shard: parseShard("1/2") })).toEqual([["forms", "scales"], ["data"]]);
  expect(names({ shard: parseShard("2/2") })).toEqual([["mesh: a port"], ["daily work"]]);
  expect(names({ shard: parseShard("1/2"), grep: ["MESH", "data"] })).toEqual([["data"]]);
});

test("scenarios can be left out by name, or unless they are in the tier", () => {
  expect(names({ except: ["mesh:", "forms"] })).toEqual([["scales"], ["data"], ["daily work"]]);
  expect(names({ core: true })).toEqual([["forms"]]);
  expect(names({ gate: true })).toEqual([["daily work"]]);
  expect(names({ longGate: true })).toEqual([["forms"], ["data"]]);
});

test.each(["0/2", "3/2", "2", "1/0", "1/2/3"])("%s is no shard", text => {
  expect(() => parseShard(text)).toThrow("Write 2/8");
});

test("a group that will keep its lab idle starts after the other groups", () => {
  const lonely = { ...scenario("counts requests"), alone: true };
  const [waiting, alone, plain] = [[scenario("site"), lonely], [lonely], [scenario("data")]];

  expect(queues([waiting, alone, plain])).toEqual({ shared: [plain, waiting], alone: [alone] });
});
