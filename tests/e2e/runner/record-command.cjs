/**
 * Node.js loads this file into each process of a run that records its uses. If the process is this version's CLI, the file adds the words
 * of its command line to the file that `SWARM_USES` names. unused.ts reads that file.
 */
const { appendFileSync, existsSync, readFileSync, realpathSync } = require("node:fs");
const path = require("node:path");
const process = require("node:process");

const manifestIn = folder => readFileSync(path.join(folder, "package.json"), "utf8");

const [, script = "", ...args] = process.argv;
const [, root] =
  /^(.*?)(\/dist)?\/commands\/cli\.[jt]s$/.exec(existsSync(script) ? realpathSync(script) : "") ?? [];

// The upgrade scenarios also run the CLI of earlier releases.
if (root && process.env.SWARM_USES && manifestIn(root) === manifestIn(path.join(__dirname, "../../.."))) {
  // Other arguments may contain secrets.
  const words = args.filter(word => /^[a-z-]+$/.test(word));
  appendFileSync(process.env.SWARM_USES, `command ${words.join(" ")}\n`);
}
