import { mkdirSync, readFileSync } from "node:fs";
import * as path from "node:path";

import { FakeHost, SCRIPTS } from "./fake-host";
import { JOIN } from "./join-input";

test("a join reports named volumes, and paths with content on a host that has been a member", async () => {
  const host = new FakeHost().is({ state: "active", nodeId: "me" }).write("full/file", "");
  mkdirSync(host.path("empty"));
  host.engine.volumes = [
    `shop_rows\t${host.path("full")}\t\t`,
    `${"a".repeat(64)}\t${host.path("full")}\t\t`,
    `kept\t${host.path("empty")}\t\t`,
    "share\t/none\t//server/files\tusername=me,password=secret",
    "bound\t/none\t/srv/my files\trw,bind",
  ];
  const join = async () =>
    (await host.run("join", { ...JOIN, PATHS: `${host.path("full")}\n${host.path("empty")}\n/nowhere` }))
      .stdout;
  const volumes =
    "disk: found shop_rows\ndisk: found kept\ndisk: found share\t//server/files\ndisk: found bound\t/srv/my files\tbind\nme\n";
  expect(await join()).toBe(volumes);
  expect(await join()).toBe(`disk: found ${host.path("full")}\n${volumes}`);
  // An empty volume counts only if a task wrote to it.
  host.write("written", "shop_rows\n");
  expect(await join()).not.toContain("kept");
  host.write("written", "kept\n");
  expect(await join()).toContain("kept");
});

test("a join reports a manager's labelled data, also if its containers are gone", async () => {
  const host = new FakeHost().is({ state: "active", nodeId: "me" }).write("full/file", "");
  mkdirSync(host.path("empty"));
  host.engine.volumes = ["idle", "read"].map(name => `${name}\t${host.path("empty")}\t\t`);
  host
    .write("written", "other\n")
    .write("recorded.old", `${host.path("full")}\n${host.path("empty")}\nidle\n`);
  expect((await host.run("join", JOIN)).stdout).toBe(
    `disk: found ${host.path("full")}\ndisk: found idle\nme\n`,
  );
});

test("a join reports the IDs of abandoned copies, and looks for the labelled paths", async () => {
  const host = new FakeHost().is({ state: "active", nodeId: "me" }).write("my files/file", "");
  const folder = host.path("my files");
  host.write("abandoned", `${folder}\nshop_rows\n`);
  expect((await host.run("join", JOIN)).stdout).toBe(
    `disk: found ${folder}\ndisk: found abandoned:${folder}\ndisk: found abandoned:shop_rows\nme\n`,
  );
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
