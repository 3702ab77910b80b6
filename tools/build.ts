/** `npm run build` compiles the component into `dist/`. The scripts for the nodes are copied beside the code that reads them. */
import "../commands/common/broken-pipe";

import { cpSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import execa from "execa";

import { compressedArchive, PREPACKED } from "../components/swarm/commands/script-archive";

const ROOT = path.resolve(__dirname, "..");
const DIST = path.join(ROOT, "dist");

rmSync(DIST, { recursive: true, force: true });
// The declarations and the sources have the comments, so the package needs no third copy of them.
for (const flags of ["--emitDeclarationOnly", "--removeComments --declaration false --declarationMap false"])
  execa.sync(
    process.execPath,
    [require.resolve("typescript/bin/tsc"), "--project", "tools/tsconfig.build.json", ...flags.split(" ")],
    { cwd: ROOT, stdio: "inherit" },
  );
for (const source of ["components", "commands"])
  for (const folder of readdirSync(path.join(ROOT, source), { recursive: true, encoding: "utf8" }))
    if (path.basename(folder) === "scripts")
      cpSync(path.join(ROOT, source, folder), path.join(DIST, source, folder), {
        recursive: true,
        // Python leaves __pycache__ behind when its files are tested. The README is for contributors.
        filter: file => !["__pycache__", "README.md"].includes(path.basename(file)),
      });
// Packing the scripts would otherwise delay each run of the program.
writeFileSync(path.join(DIST, path.relative(ROOT, PREPACKED)), compressedArchive());
