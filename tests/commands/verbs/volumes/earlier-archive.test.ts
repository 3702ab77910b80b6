import { execFileSync } from "node:child_process";
import { closeSync, mkdirSync, mkdtempSync, openSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { earlierArchiveOf } from "../../../../commands/verbs/volumes/earlier-archive";

const PLATFORM = process.platform;
const setPlatform = (value: string) => Object.defineProperty(process, "platform", { value });
let dir = "";

beforeEach(() => {
  dir = realpathSync(mkdtempSync(path.join(tmpdir(), "archives-")));
  mkdirSync(path.join(dir, "volume"));
  jest.spyOn(process, "cwd").mockReturnValue(dir);
});
afterEach(() => {
  setPlatform(PLATFORM);
  jest.restoreAllMocks();
  rmSync(dir, { recursive: true });
});

function earlierArchiveFor(output: string): string | undefined {
  const descriptor = openSync(path.join(dir, output), "w");
  try {
    return earlierArchiveOf(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

const pack = () =>
  execFileSync("tar", ["-c", "--format", "posix", "-f", "data.tar", "-C", "volume", "."], { cwd: dir });

test.each([...new Set([PLATFORM, "darwin"])])(
  "on %s, an archive with a file is found beside its .part file",
  platform => {
    writeFileSync(path.join(dir, "volume/empty-file"), "");
    pack();
    setPlatform(platform);
    expect(earlierArchiveFor("data.tar.part")).toBe(path.join(dir, "data.tar"));
    expect(earlierArchiveFor("other.tar.part")).toBeUndefined();
    expect(earlierArchiveFor("data.tar.next")).toBeUndefined();
  },
);

test("an archive of nothing but folders needs no protection", () => {
  mkdirSync(path.join(dir, "volume/lost+found"));
  pack();
  expect(earlierArchiveFor("data.tar.part")).toBeUndefined();
});

test("a file without bytes needs no protection, but a file of another format does", () => {
  writeFileSync(path.join(dir, "data.tar"), "");
  expect(earlierArchiveFor("data.tar.part")).toBeUndefined();
  writeFileSync(path.join(dir, "data.tar"), "compressed");
  expect(earlierArchiveFor("data.tar.part")).toBeDefined();
});
