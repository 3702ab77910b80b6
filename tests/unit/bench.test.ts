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
