import * as fs from "node:fs";
import * as path from "node:path";

import { preProcessFile } from "typescript";

const FILES = ["components", "commands", "lab/api"].flatMap(folder =>
  fs
    .readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter(file => file.endsWith(".ts"))
    .map(file => path.join(folder, file)),
);

const importsOf = (file: string) =>
  preProcessFile(fs.readFileSync(file, "utf8"))
    .importedFiles.map(({ fileName }) => path.normalize(path.join(path.dirname(file), `${fileName}.ts`)))
    .filter(name => FILES.includes(name));

/** Returns the files of the first import cycle, if there is one. */
function circle(): readonly string[] | undefined {
  const done = new Set<string>();
  const follow = (file: string, chain: readonly string[]): readonly string[] | undefined => {
    if (chain.includes(file)) return [...chain.slice(chain.indexOf(file)), file];
    if (done.has(file)) return undefined;
    for (const next of importsOf(file)) {
      const found = follow(next, [...chain, file]);
      if (found) return found;
    }
    done.add(file);
    return undefined;
  };
  return FILES.map(file => follow(file, [])).find(Boolean);
}

test("there is no import cycle", () => {
  expect(FILES.length).toBeGreaterThan(100);
  expect(circle()).toBeUndefined();
});
