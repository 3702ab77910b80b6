import * as assert from "node:assert/strict";

/** Returns the commands in the console block under a heading of a README. */
export function consoleBlock(readme: string, heading: string): string {
  const section = readme.split(/^## /m).find(text => text.startsWith(`${heading}\n`));
  const block = /^```console\n([^]*?)^```$/m.exec(section ?? "")?.[1];
  assert.ok(block, `the README has no commands under "${heading}"`);
  return block;
}
