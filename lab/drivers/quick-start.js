/**
 * A faster replacement for ts-node in the rehearsal and the scenarios, which start the Pulumi program about a thousand times.
 * It uses the same transpiler (Sucrase) and caches the output. It also skips the modules that Pulumi's SDK loads for source
 * maps, function serialization and the Automation API. The tests of the manual and of the examples do not use this loader.
 */
const path = require("node:path");

require("../../tools/register.cjs");

const STUBBED_MODULES = {
  "@pulumi/pulumi/runtime/closure/codePaths": {},
  "@pulumi/pulumi/runtime/closure/serializeClosure": {},
  "@pulumi/pulumi/automation": {},
  "@pulumi/pulumi/runtime/closure/v8Hooks": {
    isInitializedAsync: async () => {},
  },
  "source-map-support/register": {},
};
const paths = [path.dirname(require.resolve("@pulumi/pulumi"))];
for (const [name, exports] of Object.entries(STUBBED_MODULES))
  require.cache[require.resolve(name, { paths })] = { loaded: true, exports };
