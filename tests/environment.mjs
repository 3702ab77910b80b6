/** Jest's environment for Node.js, changed so that a worker's test files cost less. */
import { AsyncLocalStorage } from "node:async_hooks";
import { createRequire } from "node:module";
import vm from "node:vm";

import { TestEnvironment } from "jest-environment-node";

// Jest compiles each module again for each test file, which takes half a second for Pulumi's SDK. A script is compiled only once,
// and each test file still gets its own instance of the module.
const scripts = new Map();
const { compileFunction } = vm;
vm.compileFunction = (code, parameters, options) => {
  const { filename, parsingContext } = options ?? {};
  if (!parsingContext || code.startsWith("#!")) return compileFunction(code, parameters, options);
  if (scripts.get(filename)?.code !== code) {
    const script = new vm.Script(`(function (${parameters}) {\n${code}\n})`, { filename, lineOffset: -1 });
    scripts.set(filename, { code, script });
  }
  return scripts.get(filename).script.runInContext(parsingContext);
};

// Jest makes an AsyncLocalStorage for each test file, which `teardown` turns off. Before Node.js 24, all of them would follow each
// promise of all later files, and Pulumi's SDK makes millions.
const used = new Set();
const { run } = AsyncLocalStorage.prototype;
AsyncLocalStorage.prototype.run = function (...args) {
  used.add(this);
  return run.apply(this, args);
};

/* eslint-disable @typescript-eslint/explicit-member-accessibility -- JavaScript has no `public`. */
export default class extends TestEnvironment {
  async setup() {
    await super.setup();
    // For transform.mjs.
    this.global.requireOutsideJest = createRequire(import.meta.url);
  }

  async teardown() {
    await super.teardown();
    for (const storage of used) storage.disable();
    used.clear();
  }
}
