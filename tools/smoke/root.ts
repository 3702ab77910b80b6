import * as path from "node:path";

/** The folder of this repository. */
export const ROOT = path.resolve(__dirname, "../..");
