/** Replays the events of real updates in a terminal of 80 columns. tests/README.md says how to record the events. */
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { stripVTControlCharacters } from "node:util";

import type { EngineEvent } from "@pulumi/pulumi/automation";

import { Narrator } from "../../../../commands/verbs/deploy/narrator";
import { Screen } from "../../../../commands/verbs/deploy/screen";
import { Unmasker } from "../../../../commands/verbs/deploy/unmasker";

// Unlike this repository, the recorded project has only one Pulumi stack.
jest.mock("../../../../components/common/pulumi-stacks", () => ({ hasOtherStacks: () => false }));

const COLUMNS = 80;
const { isTTY, columns } = process.stdout;
afterEach(() => {
  Object.assign(process.stdout, { isTTY, columns });
  jest.restoreAllMocks();
});

function recorded(name: string): string[] {
  return readFileSync(path.join(__dirname, "../../helpers/recorded-events", `${name}.jsonl`), "utf8")
    .trim()
    .split("\n");
}

function replay(
  events: readonly string[],
  status: number,
  env: NodeJS.ProcessEnv = { NO_COLOR: "1" },
  isTerminal = true,
): string {
  let printed = "";
  Object.assign(process.stdout, { isTTY: isTerminal, columns: COLUMNS });
  jest.replaceProperty(process, "env", env);
  jest.spyOn(Date, "now").mockReturnValue(0);
  jest.spyOn(process.stdout, "write").mockImplementation(text => Boolean((printed += String(text))));

  const narrator = new Narrator(new Screen(), false);
  const unmasker = new Unmasker();
  for (const line of events) narrator.onEvent(unmasker.restore(JSON.parse(line) as EngineEvent));
  narrator.finish(status, "");
  return printed.trimEnd();
}

describe.each(["one", "two"])("stacks: %s", stacks => {
  describe.each([
    ["warning", 0, [/warning: .*interrupts/, /Release \d+ is live: https:\/\/shop\.example\.org/]],
    ["migration", 1, [/rolled back/, /column "owner" does not exist[^]*Fix the error/]],
    ["500", 1, [/rolled back/, /responds with 500/, /cart\.html is missing[^]*\n +digitalocean-swarm logs /]],
  ])("%s", (release, status, facts) => {
    const screen = () => replay(recorded(`${stacks}-${release}`), status);

    test("the screen", () => {
      expect(screen()).toMatchSnapshot();
    });

    test("the last 15 lines say what happened and what to do", () => {
      const lastLines = screen().split("\n").slice(-15).join("\n");
      for (const fact of facts) expect(lastLines).toMatch(fact);
    });

    test("the warning appears once, prose fits, and no internal name is shown", () => {
      expect(screen().match(/interrupts/g)).toHaveLength(1);
      expect(
        screen()
          .split("\n")
          .filter(line => line.length > COLUMNS && !line.includes("  | ")),
      ).toEqual([]);
      expect(screen()).not.toMatch(/-stack-deploy|:7948|sha256|pulumi up|\[secret\]/);
    });
  });
});

test.each(["migration", "500"])("with two stacks, the result of the %s names the rollback", release => {
  expect(replay(recorded(`two-${release}`), 1)).toMatch(
    /\nblog: .*\nshop: The deployment failed\. The stack was rolled back\.$/,
  );
});

test("colours need a terminal without NO_COLOR, and change no text", () => {
  const plain = replay(recorded("one-500"), 1);
  const coloured = replay(recorded("one-500"), 1, {});

  expect(coloured).not.toBe(plain);
  expect(stripVTControlCharacters(coloured)).toBe(plain);
  expect(replay(recorded("one-500"), 1, {}, false)).not.toContain("\u001b");
});
