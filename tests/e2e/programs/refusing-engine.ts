/** The program with stacks, on an engine that refuses to tell the last state. With NO_EXPORT it cannot start the CLI either. */
import * as pulumi from "@pulumi/pulumi";

pulumi.runtime.registerInvokeTransform(({ token, opts }) =>
  token.endsWith(":readStackResourceOutputs") ? { args: { stackName: "refused" }, opts } : undefined,
);
if (process.env.NO_EXPORT) process.env.PATH = "";

// eslint-disable-next-line @typescript-eslint/no-require-imports -- the transform has to come first
export = require("./with-stacks") as object;
