/**
 * Jest's environment for Node.js, which also turns off each AsyncLocalStorage when a test file ends. Jest makes one for each file.
 * Before Node.js 24, all of them would follow each promise of all later files, and Pulumi's SDK makes millions.
 */
import { AsyncLocalStorage } from "node:async_hooks";

import { TestEnvironment } from "jest-environment-node";

const used = new Set();
const { run } = AsyncLocalStorage.prototype;
AsyncLocalStorage.prototype.run = function (...args) {
  used.add(this);
  return run.apply(this, args);
};

export default class extends TestEnvironment {
  // eslint-disable-next-line @typescript-eslint/explicit-member-accessibility -- JavaScript has no `public`.
  async teardown() {
    await super.teardown();
    for (const storage of used) storage.disable();
    used.clear();
  }
}
