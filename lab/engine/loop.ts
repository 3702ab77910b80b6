/**
 * Loop devices of this machine: block devices whose content is a file. The kernel lists them in /sys. Changing one
 * needs root and `losetup`.
 */
import { access, readdir, readFile } from "node:fs/promises";
import * as path from "node:path";

import execa from "execa";

import { messageOf } from "./errors";
import { searchPath } from "./prerequisites";
import { waitFor } from "./wait";

const RELEASE_MS = 10_000;

/** A loop device that has a file. */
export interface Loop {
  /** The minor device number: `/dev/loop0` has 0. */
  readonly minor: number;
  readonly file: string;
  /** Whether it was detached while it was in use. It then disappears when nothing uses it any more. */
  readonly ending: boolean;
}

/**
 * Lists all loop devices that have a file.
 * @param root - The directory where the kernel lists block devices.
 */
export async function loops(root = "/sys/block"): Promise<Loop[]> {
  const names = (await readdir(root)).filter(name => /^loop\d+$/.test(name));
  const found = await Promise.all(
    names.map(async name => {
      const read = (about: string) => readFile(path.join(root, name, "loop", about), "utf8");
      try {
        const [file, ending] = await Promise.all([read("backing_file"), read("autoclear")]);
        return { minor: Number(name.slice(4)), file: file.trim(), ending: ending.trim() === "1" };
      } catch {
        // The device has no file, or has just lost it.
        return undefined;
      }
    }),
  );
  return found.filter(loop => loop !== undefined).sort((a, b) => a.minor - b.minor);
}

/**
 * Returns the minor number of a file's loop device, and makes the device if there is none.
 * @throws If this machine cannot make one. The error says what is missing.
 */
export async function makeLoop(file: string): Promise<number> {
  const existing = await findLoop(file);
  if (existing !== undefined) return existing;
  await access("/dev/loop-control").catch(() => {
    throw new Error(
      "this machine has no loop devices (/dev/loop-control is missing), and a droplet's volumes need them. Load the " +
        "kernel's module with: modprobe loop",
    );
  });
  const device = await losetup(["--find", "--show", file]);
  return Number(device.replace("/dev/loop", ""));
}

/** Makes a loop device as large as its file has become. */
export async function growLoop(file: string): Promise<void> {
  const minor = await findLoop(file);
  if (minor !== undefined) await losetup(["--set-capacity", `/dev/loop${minor}`]);
}

/** Detaches the loop device of a file. A device that is still in use stays until it is released, and no other file gets it. */
export async function endLoop(file: string): Promise<void> {
  const minor = await findLoop(file);
  if (minor === undefined) return;
  await losetup(["--detach", `/dev/loop${minor}`]);
  await waitFor(
    {
      what: `/dev/loop${minor} to let go of ${file}`,
      timeoutMs: RELEASE_MS,
      advice: "Is it still mounted on this machine?",
    },
    async () => ((await findLoop(file)) === undefined ? true : undefined),
  );
}

/** Detaches the loop devices of all files below a directory. */
export async function endLoopsBelow(directory: string): Promise<void> {
  for (const { file } of await loops()) if (file.startsWith(`${directory}/`)) await endLoop(file);
}

async function findLoop(file: string): Promise<number | undefined> {
  return (await loops()).find(loop => loop.file === file && !loop.ending)?.minor;
}

async function losetup(args: readonly string[]): Promise<string> {
  try {
    return (await execa("losetup", args, { env: { PATH: searchPath() }, timeout: 30_000 })).stdout.trim();
  } catch (error) {
    const advice = process.getuid?.() === 0 ? "" : " Volumes need a lab that runs as root.";
    throw new Error(`${messageOf(error)}${advice}`, { cause: error });
  }
}
