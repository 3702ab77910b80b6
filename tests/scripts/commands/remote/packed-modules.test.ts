/** Imports each module that the CLI sends to a host. tests/python/test_imports.py checks the other modules. */
import { spawnSync } from "node:child_process";

import { HANDLERS } from "../../../../commands/remote/requests";
import { IMPORTER, packModules } from "../../../../components/ssh/python-modules";

/** Runs Python code that can import only the standard library and the packed modules. */
function runPacked(modules: string[], code: string): { status: number | null; stderr: string } {
  const { status, stderr } = spawnSync("python3", ["-BIS", "-c", `${IMPORTER}\n${code}`], {
    input: `${packModules(...modules)}\n`,
    encoding: "utf8",
    timeout: 120_000,
  });
  return { status, stderr };
}

const handlers = Object.values(HANDLERS);

test.each([...new Set(handlers.map(([module]) => module))])("%s is packed with its imports", module => {
  const functions = handlers.filter(([other]) => other === module).map(([, name]) => name);
  const code = `import cli.main\nfrom ${module} import ${functions.join(", ")}`;

  expect(runPacked(["cli.main", module], code)).toEqual({ status: 0, stderr: "" });
});

test("cli.relay is packed with its imports", () => {
  expect(runPacked(["cli.relay"], "import cli.relay")).toEqual({ status: 0, stderr: "" });
});
