// Pulumi has registered ts-node with the tsconfig.json of the user's project, which may be missing or may not fit.
process[require("ts-node").REGISTER_INSTANCE]?.enabled(false);
require("ts-node").register({ project: require.resolve("../tsconfig.json"), transpileOnly: true });
module.exports = require("./plugin.ts");
// The runner starts the plugin's server as soon as this file has loaded.
setImmediate(require("./common/plugin-errors.ts").reportRefusalsOnce);
