import { comparisonTable } from "../../lab/bench/releases/results";
import { markdownTable, median, spread } from "../../lab/bench/table";

test("the median of an odd or even number of values does not depend on their order", () => {
  expect(median([3, 1, 2])).toBe(2);
  expect(median([10, 4, 1, 3])).toBe(3.5);
  expect(() => median([])).toThrow(RangeError);
});

test("a table has the median of each row, with the minimum and the maximum", () => {
  expect(
    markdownTable(
      ["a", "s"],
      [
        ["b", spread([12, 9.5, 10])],
        ["c", spread([1])],
      ],
    ),
  ).toBe("| a | s |\n| --- | ---: |\n| b | 10.0 (9.50 to 12.0) |\n| c | 1.00 |\n");
});

test("a comparison of releases divides the medians of the current code by those of the released commit", () => {
  const sample = (live: number) => ({
    live,
    end: live + 10,
    cpuSeconds: live - 5,
    megabytes: 380 + live,
    outages: 0,
  });
  const comparison = {
    title: "deploy",
    baseline: "abc",
    released: [90, 20, 18].map(sample),
    current: [sample(12)],
  };

  expect(comparisonTable("release", [comparison]).trim().split("\n").slice(2)).toEqual([
    "| deploy | abc | 20.0 (18.0 to 90.0) | 30.0 (28.0 to 100.0) | 15.0 (13.0 to 85.0) | 400 |",
    "|  | current | 12.0 | 22.0 | 7.00 | 392 |",
    "|  | ratio | 0.60 | 0.73 | 0.47 | 0.98 |",
  ]);
});
