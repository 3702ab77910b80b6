/** Plays the CLI's part in a dialog with the script on a manager. */
import { type Request, toPythonCall } from "../../../commands/remote/requests";
import { type FakeHost, SCRIPTS } from "./fake-host";

/** Runs the script, and answers its questions about disks from disks.json. By default only web-0 has files. */
const MAIN = `
import json, os, sys
from cli.main import main

disks = json.load(open("disks.json")) if os.path.exists("disks.json") else {}

class Command:
    replies = []

    def write(self, text):
        if not text.startswith('{"inspect"'):
            return sys.__stdout__.write(text)
        asked = json.loads(text)["inspect"]
        content = "files" if asked["hostname"] == "host-web-0" else "missing"
        found = {"content": content, "containers": [], "fileSystem": "/", "free": 2**30}
        self.replies.append(json.dumps({name: {**found, **disks.get(asked["hostname"], {})} for name in asked["names"]}))

    def flush(self):
        sys.__stdout__.flush()

    def readline(self):
        return self.replies.pop() if self.replies else sys.__stdin__.readline()

sys.stdin = sys.stdout = Command()
main()`;

/** Sends a request, and all that the command would say, at once. */
export async function talk(host: FakeHost, request: object, ...words: string[]) {
  host.write("main.py", MAIN);
  const { code, stdout, stderr } = await host.bash(
    ["-c", "python3 -ES main.py"],
    [JSON.stringify(toPythonCall(request as Request)), ...words, ""].join("\n"),
    { PYTHONPATH: SCRIPTS },
  );
  return {
    code,
    stderr,
    answers: stdout
      .split("\n")
      .filter(Boolean)
      .map(line => JSON.parse(line) as unknown),
  };
}
