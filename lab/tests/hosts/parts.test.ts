import { existsSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { execa } from "execa";

import { needing } from "../../../tests/needs";
import { removeData } from "../../engine/daemon";
import { enginePaths, labDirectory } from "../../engine/paths";
import { missing, requireLinux } from "../../engine/prerequisites";
import { waitFor } from "../../engine/wait";
import { chooseMirror, hostMirror } from "../../image/mirror";

test("the mirror is the main archive, known by its label, or by its address before the first update", () => {
  const security = "http://a.example/debian-security/ Debian Debian-Security";
  expect(chooseMirror(`${security}\nhttp://a.example/debian/ Debian Debian`, false)).toBe(
    "http://a.example/debian",
  );
  expect(chooseMirror(`http://a.example/debian-security/\nhttp://a.example/debian/`, true)).toBe(
    "http://a.example/debian",
  );
  expect(chooseMirror("http://archive.ubuntu.com/ubuntu/ Ubuntu Ubuntu", false)).toBeUndefined();
  expect(chooseMirror("", true)).toBeUndefined();
});

test("another vendor's source that ends in /debian is no mirror", () => {
  expect(chooseMirror("https://vendor.example/debian/", false)).toBeUndefined();
  for (const isDebian of [true, false])
    expect(chooseMirror("https://vendor.example/debian/ yarn yarn", isDebian)).toBeUndefined();
});

test("LAB_MIRROR takes precedence over this machine's mirror", async () => {
  const env = jest.replaceProperty(process, "env", { LAB_MIRROR: "http://own.example/debian/" });
  await expect(hostMirror().finally(() => env.restore())).resolves.toBe("http://own.example/debian");
});

test("on a system other than Linux, the error says what to do instead", () => {
  expect(() => requireLinux("darwin")).toThrow(/darwin.*VM.*pulumi up/);
});

test("a missing prerequisite is found by command, by path, or by a probe", async () => {
  const need = (command: string) => ({ command, package: "p", why: "w" });
  const absent = await missing([
    need("sh"),
    need("no-such-command"),
    need("/etc/passwd"),
    { ...need("works"), probe: "true" },
    { ...need("ls"), probe: "false" },
    need("/no/such/file"),
  ]);
  expect(absent.map(({ command }) => command)).toEqual(["no-such-command", "ls", "/no/such/file"]);
});

test.each(["_engine", "A", "../x", "-a", "a-", ""])("%j is not a valid name for a lab", name => {
  expect(() => labDirectory(name)).toThrow("is not a valid name for a lab");
});

needing("mount")("the data of an engine that was killed is removed, though it is still mounted", async () => {
  const before = process.env.SWARM_LAB_HOME;
  const home = mkdtempSync(path.join(tmpdir(), "lab-home-"));
  process.env.SWARM_LAB_HOME = home;
  try {
    const { directory, dataRoot } = enginePaths();
    mkdirSync(path.join(dataRoot, "overlay2"), { recursive: true });
    await execa("mount", ["--bind", dataRoot, dataRoot]);
    await removeData();
    expect(existsSync(directory)).toBe(false);
    await removeData();
  } finally {
    if (before === undefined) delete process.env.SWARM_LAB_HOME;
    else process.env.SWARM_LAB_HOME = before;
    rmSync(home, { recursive: true });
  }
});

test("a wait ends, and says what it waited for and what to do", async () => {
  const wait = waitFor({ what: "rain", timeoutMs: 20, intervalMs: 5, advice: "Dance." }, () =>
    Promise.resolve(undefined),
  );
  await expect(wait).rejects.toThrow("waited 0.02 s for rain. Dance.");
});
