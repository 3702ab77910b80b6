import { spawnSync } from "node:child_process";

import { ACTIONS, type Request, toPythonCall } from "../../../../commands/remote/requests";
import { IMPORTER, packModules } from "../../../../components/ssh/python-modules";

test.each(ACTIONS)("the request %s uploads exactly the modules that Python imports for it", action => {
  const call = toPythonCall({ action } as Request);
  // nodes.code is imported once another node is asked.
  const script = `${IMPORTER}
import cli.main
from ${call.module} import ${call.function}
print(sorted(sources.keys() - sys.modules.keys() - {"nodes.code"}))`;
  const input = `${packModules("cli.main", call.module)}\n`;
  expect(spawnSync("python3", ["-BIS", "-c", script], { input, encoding: "utf8" })).toMatchObject({
    stderr: "",
    stdout: "[]\n",
  });
});

test("the request of `logs` and `exec` stays small", () => {
  expect(packModules("cli.main", toPythonCall({ action: "services" }).module).length).toBeLessThan(10_000);
});
