/** Tests volumes as real loop devices of this machine, without droplets. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { execa } from "execa";

import { needing } from "../../../tests/needs";
import { detachLoopsBelow, loops } from "../../engine/loop";
import { Volumes } from "../../hosts/volumes";

const test = needing("mount", "loop");

const temporary = mkdtempSync(path.join(tmpdir(), "volumes-"));
afterAll(async () => {
  await detachLoopsBelow(temporary);
  rmSync(temporary, { recursive: true, force: true });
});

const GIB = 2 ** 30;
let lab: string;
let volumes: Volumes;
beforeEach(() => {
  lab = mkdtempSync(path.join(temporary, "lab-"));
  volumes = new Volumes(lab);
});
const droplet = (name: string): string => {
  const directory = path.join(lab, name);
  mkdirSync(directory, { recursive: true });
  return directory;
};
const fileOf = (id: string) => path.join(lab, "volumes", `${id}.img`);
const loopOf = async (id: string) =>
  (await loops()).find(loop => loop.file === fileOf(id) && !loop.detaching);
const quiet = () => undefined;
/** Runs a script with the volume mounted at $1, in a mount namespace of its own. */
const mounted = (minor: number, script: string) => {
  const where = mkdtempSync(path.join(temporary, "mount-"));
  const text = `mount /dev/loop${minor} "$1" && ${script} && umount "$1"`;
  return execa("unshare", ["--mount", "sh", "-c", text, "sh", where]);
};

test("a file system, its label, and what is written outlive the device that they were on", async () => {
  await volumes.create({ id: "a", size: 1, filesystem: "ext4", label: "books" }, quiet);
  const { size, blocks, mode } = statSync(fileOf("a"));
  expect([size, mode & 0o777, statSync(path.join(lab, "volumes")).mode & 0o777]).toEqual([GIB, 0o600, 0o700]);
  // The file is sparse, so unwritten blocks take no space.
  expect(blocks * 512).toBeLessThan(GIB / 4);

  await volumes.attach(droplet("1"), [{ id: "a", name: "data", mount: "ext4" }]);
  const first = await loopOf("a");
  expect(readFileSync(path.join(lab, "1", "volumes"), "utf8")).toBe(`${first?.minor} a data ext4\n`);
  const label = await execa("blkid", ["-p", "-s", "LABEL", "-o", "value", `/dev/loop${first?.minor}`]);
  expect(label.stdout).toBe("books");
  await mounted(first?.minor ?? -1, 'echo kept >"$1/file"');
  await volumes.release(droplet("1"));
  expect(await loopOf("a")).toBeUndefined();

  await volumes.attach(droplet("2"), [{ id: "a", name: "data" }]);
  const second = await loopOf("a");
  expect(readFileSync(path.join(lab, "2", "volumes"), "utf8")).toBe(`${second?.minor} a data -\n`);
  expect((await mounted(second?.minor ?? -1, 'cat "$1/file"')).stdout).toBe("kept");
  await volumes.remove("a");
  expect([await loopOf("a"), existsSync(fileOf("a"))]).toEqual([undefined, false]);
});

test("a volume keeps one device, which ends when the volume is taken away", async () => {
  for (const id of ["a", "b"]) await volumes.create({ id, size: 1, label: "" }, quiet);
  const [a, b] = ["a", "b"].map(id => ({ id, name: id }));
  if (a === undefined || b === undefined) throw new Error("two volumes");
  await volumes.attach(droplet("1"), [a, b]);
  const minor = (await loopOf("a"))?.minor;
  const end = await volumes.attach(droplet("1"), [a]);
  // The loop device remains until the droplet has released it.
  expect(await loopOf("b")).toBeDefined();
  await end();
  expect([(await loopOf("a"))?.minor, await loopOf("b")]).toEqual([minor, undefined]);
  expect((await loops()).filter(loop => loop.file === fileOf("a"))).toHaveLength(1);
});

test("a device that is still in use is not given to the next droplet", async () => {
  await volumes.create({ id: "a", size: 1, label: "" }, quiet);
  await volumes.attach(droplet("1"), [{ id: "a", name: "a" }]);
  const first = (await loopOf("a"))?.minor;
  const user = execa("sh", ["-c", `exec 3</dev/loop${first}; echo open; read -r _`], { stdin: "pipe" });
  try {
    await new Promise(resolve => user.stdout.once("data", resolve));
    await volumes.release(droplet("1"));
    await volumes.attach(droplet("2"), [{ id: "a", name: "a" }]);
    expect((await loopOf("a"))?.minor).not.toBe(first);
  } finally {
    user.stdin.end("\n");
    await user;
  }
});

test("a volume that cannot be made leaves no file", async () => {
  await expect(volumes.create({ id: "b", size: 2 ** 40, label: "" }, quiet)).rejects.toThrow(
    "the volume b of 1099511627776 GiB could not be created",
  );
  expect(readdirSync(path.join(lab, "volumes"))).toEqual([]);
});

test("a droplet that never had a volume gets no list", async () => {
  await (
    await volumes.attach(droplet("1"), [])
  )();
  expect(readdirSync(droplet("1"))).toEqual([]);
  expect(await volumes.known(droplet("1"))).toBe(false);
});
