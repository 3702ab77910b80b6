/**
 * Postpones loading the module of Pulumi's SDK that serializes functions. It loads TypeScript's compiler, which takes longer
 * than loading the rest of the SDK. A program that calls it, such as one with a dynamic provider, loads it then.
 *
 * Import this file before the SDK. It has no effect unless the Pulumi CLI started the process.
 */
import { existsSync } from "node:fs";
import { createRequire, Module } from "node:module";
import * as path from "node:path";

/** The module of Pulumi's SDK that runs this program or plugin, if the Pulumi CLI started the process. */
export const runner = Object.keys(require.cache).find(file =>
  /[/\\]@pulumi[/\\]pulumi[/\\]cmd[/\\]run(-plugin)?[/\\]run\.js$/.test(file),
);

/** The functions that the SDK exports from that module. */
const FUNCTIONS: readonly (string | symbol)[] = ["serializeFunction", "serializeFunctionAsync"];

type Exports = Record<string | symbol, unknown>;

if (runner) {
  const file = path.join(runner, "../../../runtime/closure/serializeClosure.js");
  if (existsSync(file) && !require.cache[file]) postpone(file);
}

/** Puts a placeholder into the module cache. Any use but reading one of `FUNCTIONS` loads the real module. */
function postpone(file: string): void {
  const placeholder = new Module(file);
  const load = (): Exports => {
    if (require.cache[file] === placeholder) Reflect.deleteProperty(require.cache, file);
    return createRequire(file)(file) as Exports;
  };
  const handler: ProxyHandler<Exports> = {
    get: (_, key) =>
      FUNCTIONS.includes(key)
        ? (...args: unknown[]) => (load()[key] as (...all: unknown[]) => unknown)(...args)
        : load()[key],
    ownKeys: () => Object.keys(load()),
    getOwnPropertyDescriptor: (_, key) =>
      key in load() ? { value: load()[key], enumerable: true, configurable: true } : undefined,
  };
  require.cache[file] = Object.assign(placeholder, { loaded: true, exports: new Proxy({}, handler) });
}
