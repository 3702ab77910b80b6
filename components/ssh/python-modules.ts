/**
 * Sends Python modules of nodes-program/src to a host, so that a command does not depend on the version of the scripts
 * that is installed there. They are imported from memory, because the disk may be full.
 */
import { existsSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { deflateSync } from "node:zlib";

import { SCRIPTS } from "../common/scripts-folder";

/** Python code that makes the modules on the first line of stdin importable. */
export const IMPORTER = `import binascii, json, sys, zlib
from importlib.machinery import ModuleSpec
sources = json.loads(zlib.decompress(binascii.a2b_base64(sys.stdin.readline())))
class Importer:
    def find_spec(self, name, *_):
        return ModuleSpec(name, self, is_package=True) if name in sources else None
    def get_source(self, name): return sources.get(name)
    def create_module(self, _):
        return None
    def exec_module(self, module):
        exec(compile(sources[module.__name__], module.__name__, "exec"), vars(module))
sys.meta_path.insert(0, Importer())`;

/** Compresses the source of these Python modules and of all their imports into one line for {@link IMPORTER}. */
export function packModules(...names: readonly string[]): string {
  const imports = patternOf("IMPORT");
  const members = patternOf("MEMBER");
  const sources: Record<string, string> = {};
  // A Set also iterates over the entries that are added meanwhile.
  const modules = new Set(names);
  for (const name of modules) {
    const source = readModuleSource(name);
    if (source === undefined) continue;
    sources[name] = source;
    // Add the parent package, and everything that an `import X` or a `from X import Y` names.
    modules.add(name.replace(/\.\w+$/, ""));
    for (const [, plain, from = plain ?? "", list = ""] of source.matchAll(imports)) {
      modules.add(from);
      for (const member of list.match(members) ?? []) modules.add(`${from}.${member}`);
    }
  }
  return deflateSync(JSON.stringify(sources)).toString("base64");
}

/** Returns a pattern of nodes-program/src/nodes/code.py, which defines what counts as an import. */
function patternOf(name: "IMPORT" | "MEMBER"): RegExp {
  const pattern = new RegExp(`^${name} = r"(.+)"$`, "m").exec(readModuleSource("nodes.code") ?? "")?.[1];
  if (pattern === undefined) throw new Error(`nodes/code.py lacks the pattern ${name}`);
  return new RegExp(pattern, "gm");
}

/**
 * Returns the source of a module in nodes-program/src, or `undefined` if the name belongs to a function or
 * to the standard library.
 */
function readModuleSource(module: string): string | undefined {
  const base = path.join(SCRIPTS, ...module.split("."));
  const file = [`${base}.py`, path.join(base, "__init__.py")].find(candidate => existsSync(candidate));
  if (file) return readFileSync(file, "utf8");
  return existsSync(base) ? "" : undefined;
}
