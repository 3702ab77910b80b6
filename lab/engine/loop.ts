/**
 * Manages this machine's loop devices (block devices backed by a file), which the kernel lists in /sys. Changing them
 * requires root and `losetup`.
 */
import { access, readdir, readFile } from "node:fs/promises";
import * as path from "node:path";

import { execa } from "execa";

import { messageOf } from "./errors";
import { searchPath } from "./prerequisites";
import { waitFor } from "./wait";

const RELEASE_MS = 10_000;

/** A loop device that is attached to a backing file. */
export interface Loop {
  /** The minor device number: `/dev/loop0` has 0. */
  readonly minor: number;
  readonly file: string;
  /** Whether the device was detached while in use. The kernel then removes it when its last user closes it. */
  readonly detaching: boolean;
}

/**
 * Lists all loop devices that are attached to a backing file.
 * @param root - The directory where the kernel lists block devices.
 */
export async function loops(root = "/sys/block"): Promise<Loop[]> {
  const names = (await readdir(root)).filter(name => /^loop\d+$/.test(name));
  const found = await Promise.all(
    names.map(async name => {
      const read = (about: string) => readFile(path.join(root, name, "loop", about), "utf8");
      try {
        const [file, autoclear] = await Promise.all([read("backing_file"), read("autoclear")]);
        return { minor: Number(name.slice(4)), file: file.trim(), detaching: autoclear.trim() === "1" };
      } catch {
        // The loop device has no backing file, or was detached just now.
        return undefined;
      }
    }),
  );
  return found.filter(loop => loop !== undefined).sort((a, b) => a.minor - b.minor);
}

/**
 * Returns the minor number of a file's loop device, and creates the device if there is none.
 * @throws If this machine cannot create loop devices. The error says what is missing.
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

/** Updates a loop device's capacity after its backing file has grown. */
export async function growLoop(file: string): Promise<void> {
  const minor = await findLoop(file);
  if (minor !== undefined) await losetup(["--set-capacity", `/dev/loop${minor}`]);
}

/**
 * Detaches a file's loop device. The kernel delays the detachment while the device is in use, so this waits for it.
 */
export async function detachLoop(file: string): Promise<void> {
  const minor = await findLoop(file);
  if (minor === undefined) return;
  await losetup(["--detach", `/dev/loop${minor}`]);
  await waitFor(
    {
      what: `/dev/loop${minor} to be detached from ${file}`,
      timeoutMs: RELEASE_MS,
      advice: "Is the device still mounted on this machine?",
    },
    async () => ((await findLoop(file)) === undefined ? true : undefined),
  );
}

/** Detaches the loop devices of all files below a directory. */
export async function detachLoopsBelow(directory: string): Promise<void> {
  for (const { file } of await loops()) if (file.startsWith(`${directory}/`)) await detachLoop(file);
}

async function findLoop(file: string): Promise<number | undefined> {
  return (await loops()).find(loop => loop.file === file && !loop.detaching)?.minor;
}

async function losetup(args: readonly string[]): Promise<string> {
  try {
    return (await execa("losetup", args, { env: { PATH: searchPath() }, timeout: 30_000 })).stdout.trim();
  } catch (error) {
    const advice = process.getuid?.() === 0 ? "" : " Volumes need a lab that runs as root.";
    throw new Error(`${messageOf(error)}${advice}`, { cause: error });
  }
}
