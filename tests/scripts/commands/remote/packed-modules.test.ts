/** Imports each module that the CLI sends to a host. nodes-program/tests/test_imports.py checks the other modules. */
import { execFileSync, spawnSync } from "node:child_process";
import { inflateSync } from "node:zlib";

import { HANDLERS } from "../../../../commands/remote/requests";
import { SCRIPTS } from "../../../../components/common/scripts-folder";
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

test("the nodes find the same imports as the CLI, both in their files and in the modules that the CLI has sent", () => {
  const modules = ["cli.main", "nodes.code", ...handlers.map(([module]) => module)];
  const packed: unknown = JSON.parse(inflateSync(Buffer.from(packModules(...modules), "base64")).toString());
  const code = `import json\nfrom nodes.code import sources_of\nprint(json.dumps(sources_of(*${JSON.stringify(modules)})))`;
  const options = { input: `${packModules(...modules)}\n`, maxBuffer: 2 ** 26, timeout: 120_000 };

  const inFiles = execFileSync("python3", ["-BES", "-c", code], { ...options, input: "", cwd: SCRIPTS });
  const inMemory = execFileSync("python3", ["-BIS", "-c", `${IMPORTER}\n${code}`], options);
  expect(JSON.parse(inFiles.toString())).toEqual(packed);
  expect(JSON.parse(inMemory.toString())).toEqual(packed);
});
