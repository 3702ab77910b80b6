require("../tools/use-sucrase.cjs");
module.exports = require("./plugin.ts");
// The runner starts the plugin's server as soon as this file has loaded.
setImmediate(require("./common/plugin-errors.ts").reportRefusalsOnce);
