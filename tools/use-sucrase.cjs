// Makes ts-node transpile with Sucrase, which is several times faster than TypeScript. tsconfig.json loads this file instead
// of naming the transpiler, because Pulumi starts a plugin with that file and with type checking, which excludes a transpiler.
const process = require("node:process");

const { register, REGISTER_INSTANCE } = require("ts-node");

process[REGISTER_INSTANCE]?.enabled(false);
register({
  project: require.resolve("../tsconfig.json"),
  transpileOnly: true,
  transpiler: "sucrase/ts-node-plugin",
});
