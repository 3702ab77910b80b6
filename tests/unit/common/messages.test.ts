/** The scripts write the format that components/common/messages.ts reads. */
import { spawnSync } from "node:child_process";
import * as path from "node:path";

import { messagesIn, SCRIPT_KINDS } from "../../../components/common/messages";
import { needing } from "../../needs";

const PRINT = `
import sys
from deploy.messages import framed
from shared.progress import say
for message in sys.argv[1:]:
    say("stack shop", framed(message, lambda text: text.replace("warning", "[secret]")))
`;

function printedByPython(...messages: string[]): string {
  const cwd = path.resolve(__dirname, "../../../nodes-program/src");
  return spawnSync("python3", ["-B", "-c", PRINT, ...messages], { cwd, encoding: "utf8" }).stderr;
}

needing("python").each(SCRIPT_KINDS)(
  "a script's %s keeps its kind and its lines, whatever is masked",
  kind => {
    expect(
      messagesIn(printedByPython("waits: error: no", `${kind}: a warning\nweb: note: b\n\n  | c`)),
    ).toEqual([
      { source: "stack shop", kind: "progress", text: "waits: error: no" },
      { source: "stack shop", kind, text: "a [secret]\n  web: note: b\n  | c" },
    ]);
  },
);

test("the stderr that released versions have stored is read", () => {
  const stored =
    "stack shop: plan: a\nWelcome!\nmanager-0: warning: b: c\nstack shop: release 2 of shop is live\n";
  expect(messagesIn(stored).map(({ kind, text }) => [kind, text])).toEqual([
    ["plan", "a"],
    ["warning", "b: c"],
    ["progress", "release 2 of shop is live"],
  ]);
});

test("an error has all further lines", () => {
  const text = "it failed.\n\nweb: error: exit 1\n  | stack shop: warning: a log";
  expect(messagesIn(`stack shop: error: ${text}\n`)).toEqual([{ source: "stack shop", kind: "error", text }]);
});
