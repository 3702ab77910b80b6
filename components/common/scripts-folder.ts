import * as path from "node:path";

/** The folder of the scripts that run on hosts. `npm run build` copies it to the same place in `dist/`. */
export const SCRIPTS = path.join(__dirname, "../../nodes-program/src");
