// Pulumi starts the plugin in the user's project, which may have no ts-node, or a tsconfig.json that does not fit.
require("ts-node").register({ project: require.resolve("../tsconfig.json"), transpileOnly: true });
module.exports = require("./plugin.ts");
