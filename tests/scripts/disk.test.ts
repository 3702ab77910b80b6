import { mkdirSync, readFileSync } from "node:fs";
import * as path from "node:path";

import { FakeHost, SCRIPTS } from "./fake-host";
import { JOIN } from "./join-input";

test("a join reports named volumes, and paths with content on a host that has been a member", async () => {
  const host = new FakeHost().is({ state: "active", nodeId: "me" }).write("full/file", "");
  mkdirSync(host.path("empty"));
  host.engine.volumes = [
    "shop_rows com.docker.stack.namespace=shop ",
    `${"a".repeat(64)} `,
    "cache digitalocean-swarm.disposable=true ",
    "kept digitalocean-swarm.disposable=False ",
    "",
  ];
  const join = async () =>
    (await host.run("join", { ...JOIN, PATHS: `${host.path("full")}\n${host.path("empty")}\n/nowhere` }))
      .stdout;
  const volumes = "disk: found shop_rows\ndisk: found kept\nme\n";
  expect(await join()).toBe(volumes);
  expect(await join()).toBe(`disk: found ${host.path("full")}\n${volumes}`);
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
