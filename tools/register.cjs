/**
 * Lets a process read TypeScript: `node --require ./tools/register.cjs`. Unlike `sucrase/register`, it keeps
 * each compiled file for the next process, because compiling is most of such a process's work.
 */
const { createHash } = require("node:crypto");
const { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } = require("node:fs");
const { enableCompileCache } = require("node:module");
const path = require("node:path");
const process = require("node:process");

const { version } = require("sucrase/package.json");

// Each user has a separate cache, because the lab runs as root, and other users cannot write to root's folders.
const CACHE = path.join(__dirname, `../node_modules/.cache/sucrase-${process.getuid?.()}`);
const OPTIONS = { transforms: ["typescript", "imports"], disableESTransforms: true };

enableCompileCache(path.join(CACHE, "v8"));

require.extensions[".ts"] = (loaded, file) => {
  const source = readFileSync(file, "utf8");
  const key = JSON.stringify([version, OPTIONS, source]);
  const compiled = path.join(CACHE, createHash("sha256").update(key).digest("hex"));

  if (!existsSync(compiled)) {
    // Another process must not read half a file.
    const temporary = `${compiled}.${process.pid}`;
    mkdirSync(CACHE, { recursive: true });
    writeFileSync(temporary, require("sucrase").transform(source, { ...OPTIONS, filePath: file }).code);
    renameSync(temporary, compiled);
  }
  loaded._compile(readFileSync(compiled, "utf8"), file);
};
