/**
 * A faster replacement for ts-node in the rehearsal and the scenarios, which start the Pulumi program about a thousand times.
 * It uses the same transpiler (Sucrase) and caches the output. It also skips the modules that Pulumi's SDK loads for source
 * maps, function serialization and the Automation API. The tests of the manual and of the examples do not use this loader.
 */
const { createHash } = require("node:crypto");
const fs = require("node:fs");
const path = require("node:path");

// The cache is inside node_modules so that `npm ci` clears it, and output of an older Sucrase version is never reused.
const CACHE = path.join(__dirname, "../../node_modules/.cache/quick-start");

require.extensions[".ts"] = (module, file) => {
  const source = fs.readFileSync(file, "utf8");
  const cached = path.join(CACHE, createHash("sha256").update(source).digest("hex"));
  if (!fs.existsSync(cached)) {
    const options = { transforms: ["typescript", "imports"], disableESTransforms: true, filePath: file };
    fs.mkdirSync(CACHE, { recursive: true });
    fs.writeFileSync(`${cached}.${process.pid}`, require("sucrase").transform(source, options).code);
    fs.renameSync(`${cached}.${process.pid}`, cached);
  }
  module._compile(fs.readFileSync(cached, "utf8"), file);
};

const STUBBED_MODULES = {
  "@pulumi/pulumi/runtime/closure/codePaths": {},
  "@pulumi/pulumi/runtime/closure/serializeClosure": {},
  "@pulumi/pulumi/automation": {},
  "@pulumi/pulumi/runtime/closure/v8Hooks": {
    isInitializedAsync: async () => {},
    getSessionAsync: async () => ({ post() {} }),
  },
  "source-map-support/register": {},
};
const paths = [path.dirname(require.resolve("@pulumi/pulumi"))];
for (const [name, exports] of Object.entries(STUBBED_MODULES))
  require.cache[require.resolve(name, { paths })] = { loaded: true, exports };
