/**
 * Takes the place of ts-node in the rehearsal and in scenarios, which start the program a thousand times. It has the same transpiler,
 * keeps its results, and leaves out what Pulumi's SDK loads for source maps, to serialize functions, and for the Automation API. The
 * pages and the examples run without it.
 */
const { createHash } = require("node:crypto");
const fs = require("node:fs");
const path = require("node:path");

// `npm ci` empties it, so that no result outlives its version of Sucrase.
const CACHE = path.join(__dirname, "../../node_modules/.cache/quick-start");

require.extensions[".ts"] = (module, file) => {
  const source = fs.readFileSync(file, "utf8");
  const kept = path.join(CACHE, createHash("sha256").update(source).digest("hex"));
  if (!fs.existsSync(kept)) {
    const options = { transforms: ["typescript", "imports"], disableESTransforms: true, filePath: file };
    fs.mkdirSync(CACHE, { recursive: true });
    fs.writeFileSync(`${kept}.${process.pid}`, require("sucrase").transform(source, options).code);
    fs.renameSync(`${kept}.${process.pid}`, kept);
  }
  module._compile(fs.readFileSync(kept, "utf8"), file);
};

const LEFT_OUT = {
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
for (const [name, exports] of Object.entries(LEFT_OUT))
  require.cache[require.resolve(name, { paths })] = { loaded: true, exports };
