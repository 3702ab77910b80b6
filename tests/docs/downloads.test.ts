import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";

const ROOT = path.join(__dirname, "../..");
const PLAIN_REDIRECTION = /[ `]>[^\s`'"]+\.(tar|sql|dump)\b(?!\.part)/g;

test("no message or page advises a download that empties an earlier archive when it fails", () => {
  const files = ["commands", "components", "nodes-program/src", "docs"]
    .flatMap(folder =>
      readdirSync(path.join(ROOT, folder), { recursive: true, encoding: "utf8" }).map(name =>
        path.join(folder, name),
      ),
    )
    .filter(file => /\.(ts|py|sh|md)$/.test(file));

  const redirections = files.flatMap(file =>
    [...readFileSync(path.join(ROOT, file), "utf8").matchAll(PLAIN_REDIRECTION)].map(
      ([text]) => `${file}:${text}`,
    ),
  );
  expect(redirections).toEqual([]);
});
