/** Jest's environment for Node.js, in a worker that compiles each module only once. */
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

export default TestEnvironment;
