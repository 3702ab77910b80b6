/** The node's part of `run SERVICE COMMAND`. In place of `docker exec`, the command runs on this machine. */
import * as path from "node:path";

import { execa } from "execa";

const SCRIPT = path.join(__dirname, "../../../commands/remote/scripts/run-command.sh");
// The script replaces itself with `docker exec FLAG --env VARIABLE CONTAINER WORDS`.
const WITHOUT_DOCKER = 'exec() { "${@:7}"; }; source "$0"';
const COMMAND = ["printf", "[%s]", "a 'b'", "--force", "{{.Name}}", "$HOME", ""];
const PRINTED = "[a 'b'][--force][{{.Name}}][$HOME][]";

async function outputOf(entrypoint: readonly string[], command: readonly string[]): Promise<string> {
  const args = ["container", "-i", "given", String(entrypoint.length), ...entrypoint, ...command];
  return (await execa("bash", ["--norc", "-c", WITHOUT_DOCKER, SCRIPT, ...args], { timeout: 60_000 })).stdout;
}

test.each([
  [[]],
  [["/bin/sh", "-c", "echo a second server"]],
  [["env", "bash", "-euo", "pipefail", "-c", "echo a second server on ${PORT:-80}"]],
  [["sh", "-ec"]],
])("the entrypoint %j neither ignores nor changes the command", async entrypoint => {
  expect(await outputOf(entrypoint, COMMAND)).toBe(PRINTED);
});

test.each(['"$@"', '"${@}"'])("an entrypoint that passes on %s runs first", async words => {
  expect(await outputOf(["sh", "-c", `printf first; exec ${words}`, "--"], COMMAND)).toBe(`first${PRINTED}`);
});

test("the entrypoint `sh -c` takes a single argument as its script", async () => {
  expect(await outputOf(["sh", "-c"], ["echo a && echo b"])).toBe("a\nb");
});
