/** The host's part of `volumes`, on paths of this machine. */
import { mkdirSync } from "node:fs";
import { PassThrough } from "node:stream";
import { buffer } from "node:stream/consumers";

import { Disk, FilesChanged } from "../../../../commands/remote/disk";
import { Ssh } from "../../../../commands/remote/ssh";
import { exportData } from "../../../../commands/verbs/volumes/archive";
import { FakePrograms } from "../../../commands/helpers/fake-programs";
import { CLUSTER } from "../../../commands/helpers/fixtures";

const PROGRAMS = {
  ssh: 'shift 5\nexec bash -c "$*"',
  docker: `
case "$1" in
ps) echo container ;;
inspect) cat "$DIR/mounts" ;;
esac`,
};

let fake: FakePrograms;
afterEach(() => fake.remove());

const onDisk = <T>(act: (disk: Disk) => Promise<T>) =>
  Ssh.within(CLUSTER, ssh => act(new Disk({ cluster: CLUSTER, ssh, report: () => undefined }, "web-0")));

test("a host says what it has at a path, and which containers mount it or something below it", async () => {
  fake = new FakePrograms(PROGRAMS);
  const [files = "", empty = "", file = "", missing = ""] = ["db", "empty", "db/file", "no/such"].map(name =>
    fake.at(name),
  );
  for (const folder of [files, empty]) mkdirSync(folder);
  fake.write("db/file", "orders");
  fake.write(
    "mounts",
    `${files}/logs\ttrue\t/by-hand\t\n${files}\tfalse\t/web.1\tweb\n${files}2\ttrue\t/other\t\n`,
  );
  const found = await onDisk(disk => disk.inspect([files, empty, file, missing], true));
  expect(Object.values(found).map(({ content }) => content)).toEqual(["files", "empty", "file", "missing"]);
  expect(found[files]?.containers).toEqual([
    { name: "by-hand", service: "", writes: true },
    { name: "web.1", service: "web", writes: false },
  ]);
  expect(found[files]?.size).toBeGreaterThan(0);
  expect(found[missing]?.free).toBeGreaterThan(0);
});

test.each([
  [1, true],
  [2, false],
])("whether tar's status %i only means that files have changed: %s", async (status, hasChanged) => {
  fake = new FakePrograms({ ...PROGRAMS, tar: `echo "tar: a reason" >&2; exit ${status}` });
  const error: unknown = await onDisk(disk => disk.run("send", "/srv")).catch((thrown: unknown) => thrown);
  expect(error instanceof FilesChanged).toBe(hasChanged);
  expect(String(error)).toMatch(hasChanged ? /files have changed/ : /web-0: tar: a reason/);
});

test("an export whose files have changed is written to its end, and then fails", async () => {
  const size = 4 * 2 ** 20;
  fake = new FakePrograms({ ...PROGRAMS, docker: "", tar: `head -c ${size} /dev/zero; exit 1` });
  fake.write("rows", "orders");
  const out = new PassThrough();
  const archive = buffer(out);

  await expect(
    Ssh.within(CLUSTER, ssh =>
      exportData(
        { cluster: CLUSTER, ssh, report: () => undefined },
        fake.dir,
        { from: "web-0" },
        out,
        undefined,
      ),
    ),
  ).rejects.toThrow(/files have changed.*Add --stop/);
  out.end();
  expect(await archive).toHaveLength(size);
});
