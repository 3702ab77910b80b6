import type { Contents } from "../../compose/folder";
import { built, interview, programs } from "./harness";

test.each<[string, Contents, boolean]>([
  ["/app/uploads", {}, true],
  ["/app/data", {}, false],
  ["/app/storage", { "app.py": "import sqlite3" }, false],
])("a volume at %s, with %j, gets start-first by Enter: %s", async (target, files, isOffered) => {
  const db = "db: { image: postgres, volumes: [rows:/var/lib/postgresql/data] },";
  await interview({
    ...files,
    "compose.yaml": `${built(`volumes: [files:${target}]`, db)}volumes: { files: , rows: }`,
  });
  expect(programs.read("deploy/compose.swarm.yaml").includes("order: start-first")).toBe(isOffered);
});
