import { mkdirSync, readFileSync, rmSync, statSync, symlinkSync } from "node:fs";
import * as path from "node:path";

import { refuse } from "./helpers/engine-objects";
import { FakeHost, SCRIPTS } from "./helpers/fake-host";
import { JOIN } from "./helpers/join-input";

const member = () => new FakeHost().is({ state: "active", nodeId: "me" }).write("state/membership", "0 \n");

/** Creates a volume with the folders that Docker gives it. */
function addVolume(host: FakeHost, name: string, hasFiles: boolean, device = "", options = ""): void {
  const folder = `root/volumes/${name}/_data`;
  mkdirSync(host.path(folder), { recursive: true });
  if (hasFiles) host.write(`${folder}/file`, "");
  host.engine.volumes.push([name, host.path(folder), device, options].join("\t"));
}

/** Creates the folder that the engine creates when it joins. Returns once the file system's clock has advanced. */
function markJoin(host: FakeHost): void {
  const createdAt = (folder: string) => {
    rmSync(host.path(folder), { recursive: true, force: true });
    mkdirSync(host.path(folder), { recursive: true });
    return statSync(host.path(folder), { bigint: true }).birthtimeNs;
  };
  const joined = createdAt("root/swarm/worker");
  expect(joined).toBeGreaterThan(0n);
  while (createdAt("tick") <= joined);
}

/** Returns the lines of a join's complete report, with paths relative to the host's folder. */
async function reportOf(host: FakeHost, paths: readonly string[] = []): Promise<string[]> {
  const { stdout } = await host.run("join", {
    ...JOIN,
    PATHS: paths.map(file => host.path(file)).join("\n"),
  });
  const lines = stdout.replaceAll(host.directory, "").replaceAll("disk: ", "").trimEnd().split("\n");
  expect(lines.slice(-3)).toEqual(["report complete", "advertises: 127.0.0.60", "me"]);
  return lines.slice(0, -3);
}

test("a join reports named volumes without their options, and no volume whose folder was deleted", async () => {
  const host = member();
  addVolume(host, "shop_rows", true);
  addVolume(host, "a".repeat(64), true);
  addVolume(host, "share", false, "//server/files", "username=me,password=secret");
  addVolume(host, "deleted", true);
  rmSync(host.path("root/volumes/deleted"), { recursive: true });
  expect(await reportOf(host)).toEqual(["found shop_rows", "found share\t//server/files"]);
});

test("a join tells a path with files from an empty, a missing and an unreadable path", async () => {
  const host = member().write("full/file", "").write("single", "");
  mkdirSync(host.path("empty"));
  symlinkSync(host.path("loop"), host.path("loop"));
  expect(
    await reportOf(host, ["empty", "full", "loop/inside", "nowhere", "single", "single/inside"]),
  ).toEqual(["empty /empty", "found /full", "missing /nowhere", "found /single", "missing /single/inside"]);
});

test("a host that has never been a member does not search for paths", async () => {
  const host = member().write("full/file", "");
  rmSync(host.path("state/membership"));
  expect(await reportOf(host, ["full", "nowhere"])).toEqual([]);
});

test("an empty volume is found only if a task may have written to it", async () => {
  const host = member();
  addVolume(host, "kept", false);
  expect(await reportOf(host)).toEqual(["empty kept", "found kept"]);
  host.write("state/written", `shop_rows\n${"a".repeat(64)}\n\nshop_rows\n`);
  expect(await reportOf(host)).toEqual(["written shop_rows", "empty kept"]);
  host.write("state/written", "kept\n");
  expect(await reportOf(host)).toEqual(["written kept", "empty kept", "found kept"]);
});

test("a volume that was created after the join is new, even if a task wrote to a volume of that name", async () => {
  const host = member().write("state/written", "read\n");
  addVolume(host, "old", true);
  markJoin(host);
  addVolume(host, "read", false);
  addVolume(host, "filled", true);
  expect(await reportOf(host)).toEqual([
    "written read",
    "found old",
    "new read",
    "empty read",
    "new filled",
    "found filled",
  ]);
});

test("a volume that binds a folder is judged by that folder", async () => {
  const host = member().write("my files/file", "");
  mkdirSync(host.path("empty"));
  markJoin(host);
  for (const folder of ["my files", "empty", "nowhere"])
    addVolume(host, folder.replace(" ", "-"), false, host.path(folder), "rw,bind");
  expect(await reportOf(host)).toEqual([
    "found my-files\t/my files\tbind",
    "empty empty\t/empty\tbind",
    "missing nowhere\t/nowhere\tbind",
  ]);
});

test("a join reports a manager's labelled data, also if its containers are gone", async () => {
  const host = member().write("full/file", "");
  for (const name of ["idle", "read"]) addVolume(host, name, false);
  host.write("state/written", "other\n").write("state/recorded.old", `${host.path("full")}\nidle\n`);
  expect((await reportOf(host)).filter(line => line.startsWith("found"))).toEqual([
    "found /full",
    "found idle",
  ]);
});

test("a join reports the IDs of abandoned copies, and looks for the labelled paths", async () => {
  const host = member().write("my files/file", "");
  host.write("state/abandoned", `${host.path("my files")}\nshop_rows\n`);
  expect(await reportOf(host)).toEqual([
    "found /my files",
    "found abandoned:/my files",
    "found abandoned:shop_rows",
  ]);
});

describe.each([/^GET \/volumes/, /^docker volume ls/, /^docker volume inspect/])("if %s fails", request => {
  test("once, the report is taken again", async () => {
    const host = member();
    addVolume(host, "shop_rows", true);
    host.engine.when(request, times => times === 1 && refuse("no such volume"));
    expect(await reportOf(host)).toEqual(["found shop_rows"]);
  });

  test("each time, the join fails without a report", async () => {
    const host = member();
    addVolume(host, "shop_rows", true);
    host.engine.when(request, () => refuse("the disk has failed"));
    const { code, stdout, stderr } = await host.run("join", JOIN, { bounds: { WAIT_SECONDS: 2 } });
    expect([code, stdout]).toEqual([1, ""]);
    expect(stderr).toContain("so it is unknown which data this host has");
  });
});

test.each([
  [100, false],
  [101, true],
])("a file system of 100 GiB on a volume of %i GiB is checked and grown: %s", async (gib, grows) => {
  const host = new FakeHost();
  const printed = {
    blkid: "ext4",
    dumpe2fs: "Block count: 26214400\nBlock size: 4096",
    blockdev: String(gib * 2 ** 30),
  };
  for (const [name, text] of Object.entries(printed))
    host.write(`bin/${name}`, `#!/bin/bash\necho '${text}'`);
  for (const name of ["e2fsck", "resize2fs", "findmnt", "readlink", "mountpoint"]) host.install(name);
  const script = readFileSync(path.join(SCRIPTS, "boot/volumes.sh"), "utf8");
  expect(
    await host.write("fstab", "").bash(["-c", script, "volumes", "data=one"], "", { MNT: host.path("mnt") }),
  ).toMatchObject({ code: 0 });
  expect(host.calls().some(call => call.startsWith("e2fsck"))).toBe(grows);
});

test.each([
  ["grows", 0, ""],
  ["cannot grow", 1, "keeps its size"],
])("a droplet boots with an XFS file system that %s", async (_, status, message) => {
  const host = new FakeHost()
    .write("bin/blkid", "#!/bin/bash\necho xfs")
    .write("bin/growfs", `#!/bin/bash\necho "growing $1"; exit ${status}`);
  for (const name of ["findmnt", "readlink", "mountpoint"]) host.install(name);
  const script = readFileSync(path.join(SCRIPTS, "boot/volumes.sh"), "utf8");
  const env = { MNT: host.path("mnt"), GROWFS: "growfs" };
  expect(await host.write("fstab", "").bash(["-c", script, "volumes", "data=one"], "", env)).toEqual({
    code: 0,
    stdout: `growing ${host.path("mnt")}/data\n`,
    stderr: expect.stringContaining(message) as string,
  });
});
