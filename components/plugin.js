// Pulumi has registered ts-node with the tsconfig.json of the user's project, which may be missing or may not fit.
delete require.extensions[".ts"];
require("ts-node").register({ project: require.resolve("../tsconfig.json"), transpileOnly: true });
module.exports = require("./plugin.ts");
