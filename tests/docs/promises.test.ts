import { readFileSync } from "node:fs";
import * as path from "node:path";

import { pageAt, ROOT } from "./pages";

/** Returns the quoted titles that follow each link to a test file. */
function testsNamedIn(text: string): { file: string; title: string }[] {
  return [...text.matchAll(/\]\(([^)#]+\.(?:ts|py))\)([^[|]*)/g)].flatMap(([, file = "", after = ""]) =>
    [...after.matchAll(/"([^"]+)"/g)].map(([, title = ""]) => ({ file, title })),
  );
}

test.each([
  ["tests/PROMISES.md", 100],
  ["docs/architecture.md", 7],
])("every test that %s names exists", (page, least) => {
  const named = testsNamedIn(pageAt(page));
  expect(named.length).toBeGreaterThan(least);
  const missing = named.filter(
    ({ file, title }) => !readFileSync(path.join(ROOT, path.dirname(page), file), "utf8").includes(title),
  );
  expect(missing).toEqual([]);
});
