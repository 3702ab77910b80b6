import * as path from "node:path";

import { execa } from "execa";

const PROGRAM = `
require.cache[require.resolve("@pulumi/pulumi/cmd/run/run")] = module;
require("@pulumi/pulumi/runtime/closure/v8Hooks");
require("./components");
const { runtime } = require("@pulumi/pulumi");
const loaded = () => ["createClosure"].filter(name => Object.keys(require.cache).some(file => file.includes(name)));
(async () => {
  const before = loaded();
  const captured = "the captured value";
  const { text } = await runtime.serializeFunction(() => captured);
  const names = Object.keys(require("@pulumi/pulumi/runtime/closure/serializeClosure"));
  console.log(JSON.stringify({ before, text, names, after: loaded() }));
})();`;

test("under Pulumi's runner, the SDK's serialization is loaded when it is first used", async () => {
  const { stdout } = await execa(
    process.execPath,
    ["--require", require.resolve("../../../tools/register.cjs"), "--eval", PROGRAM],
    {
      cwd: path.resolve(__dirname, "../../.."),
    },
  );
  expect(JSON.parse(stdout)).toEqual({
    before: [],
    text: expect.stringContaining('captured: "the captured value"') as string,
    names: expect.arrayContaining(["serializeFunction"]) as string[],
    after: ["createClosure"],
  });
}, 120_000);
