/** `npm run build` compiles the component into `dist/`. The scripts for the nodes keep their paths there. */
import "../commands/common/broken-pipe";

import { cpSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import { execaSync } from "execa";

import { SCRIPTS } from "../components/common/scripts-folder";
import { compressedArchive, PREPACKED } from "../components/swarm/commands/script-archive";

const ROOT = path.resolve(__dirname, "..");
const DIST = path.join(ROOT, "dist");

rmSync(DIST, { recursive: true, force: true });
// The declarations and the sources have the comments, so the package needs no third copy of them.
for (const flags of ["--emitDeclarationOnly", "--removeComments --declaration false --declarationMap false"])
  execaSync(
    process.execPath,
    [require.resolve("typescript/bin/tsc"), "--project", "tools/tsconfig.build.json", ...flags.split(" ")],
    { cwd: ROOT, stdio: "inherit" },
  );
const commandScripts = readdirSync(path.join(ROOT, "commands"), { recursive: true, encoding: "utf8" })
  .filter(folder => path.basename(folder) === "scripts")
  .map(folder => path.join(ROOT, "commands", folder));
for (const folder of [SCRIPTS, ...commandScripts])
  cpSync(folder, path.join(DIST, path.relative(ROOT, folder)), {
    recursive: true,
    // Python leaves __pycache__ behind when its files are tested.
    filter: file => path.basename(file) !== "__pycache__",
  });
// Packing the scripts would otherwise delay each run of the program.
writeFileSync(path.join(DIST, path.relative(ROOT, PREPACKED)), compressedArchive());
