import { spawnSync } from "node:child_process";

import { needing } from "../../needs";
import { SCRIPTS } from "../helpers/fake-host";

const test = needing("python");

/** Each of these waits up to 60 s on a simulated clock. A check takes 10 s, and the given check succeeds. */
const WAITS = {
  bash: (checks: number) => [
    "-c",
    `. shared/lib.sh
    NODE=web-0
    # Without its special meaning, the variable no longer follows the real clock.
    unset SECONDS
    SECONDS=0
    check() { (((SECONDS += 10) == ${checks * 10})); }
    wait_until 60 "a leader" check`,
  ],
  python3: (checks: number) => [
    "-Bc",
    `import sys, time
from shared.progress import wait_until
now = 0
time.monotonic = lambda: now
def check():
    global now
    now += 10
    return now == ${checks * 10}
sys.exit(not wait_until("web-0", 60, "a leader", check))`,
  ],
};
const ANNOUNCEMENT = "web-0: waiting up to 40 s more for a leader\n";

describe.each(Object.entries(WAITS))("a wait in %s", (program, argumentsFor) => {
  const wait = (checks: number) =>
    spawnSync(program, argumentsFor(checks), { cwd: SCRIPTS, encoding: "utf8", timeout: 30_000 });

  test("says nothing if it is short", () => {
    expect(wait(2)).toMatchObject({ status: 0, stderr: "" });
  });

  test("says once what it waits for if it is long", () => {
    expect(wait(5)).toMatchObject({ status: 0, stderr: ANNOUNCEMENT });
  });

  test("ends at its limit", () => {
    expect(wait(7)).toMatchObject({ status: 1, stderr: `${ANNOUNCEMENT}web-0: waited 60 s for a leader\n` });
  });
});
