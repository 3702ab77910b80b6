import { readFileSync } from "node:fs";
import * as path from "node:path";

import { pageAt, ROOT } from "./pages";

/** Each link to a test file, with the quoted titles that follow it. */
const NAMED = [...pageAt("tests/PROMISES.md").matchAll(/\]\(([^)#]+\.(?:ts|py))\)([^[|]*)/g)].flatMap(
  ([, file = "", after = ""]) => [...after.matchAll(/"([^"]+)"/g)].map(([, title = ""]) => ({ file, title })),
);

test("every test that tests/PROMISES.md names exists", () => {
  expect(NAMED.length).toBeGreaterThan(100);
  const missing = NAMED.filter(
    ({ file, title }) => !readFileSync(path.join(ROOT, "tests", file), "utf8").includes(title),
  );
  expect(missing).toEqual([]);
});
