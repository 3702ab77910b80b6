import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { homedir } from "node:os";
import * as path from "node:path";

import { version } from "@pulumi/pulumi/version";
import { execa } from "execa";

/**
 * The command that makes Pulumi's SDK install the matching version of the Pulumi CLI. The CLI is installed under
 * `~/.pulumi/versions`, the directory that `npx pulumi` also uses.
 */
const INSTALL = [
  process.execPath,
  "--eval",
  'require("@pulumi/pulumi/automation").PulumiCommand.install().catch(error => { console.error(error.message ?? error); process.exit(1); })',
];

export interface DownloadOptions {
  /** The time limit for the download, in seconds. @default 20 */
  readonly seconds?: number;
  /** The command that downloads the Pulumi CLI. @default the installer in Pulumi's Automation API */
  readonly command?: readonly string[];
  /** The user's home directory. @default `os.homedir()` */
  readonly home?: string;
  /** Receives a message when the download begins. */
  readonly say: (text: string) => void;
}

/**
 * Makes a Pulumi CLI available to this process. Uses the CLI on PATH if there is one, otherwise an earlier download,
 * and otherwise downloads the CLI. The project does not depend on the npm package `pulumi`, because every `npm run`
 * would then prefer that package's CLI to the CLI that the user has installed.
 *
 * @returns `undefined` if a CLI is available, or else the reason why the download failed.
 */
export async function findPulumiCli({
  seconds = 20,
  command = INSTALL,
  home = homedir(),
  say,
}: DownloadOptions): Promise<string | undefined> {
  if (await runs("pulumi")) return undefined;
  const root = path.join(home, ".pulumi", "versions", version);
  const fetched = path.join(root, "bin", "pulumi");
  if (!(await runs(fetched))) {
    say(`downloading the Pulumi CLI (time limit: ${seconds} s)`);
    const existedBefore = existsSync(root);
    const failure = await runWithTimeout(command, seconds);
    if (failure !== undefined || !(await runs(fetched))) {
      // Remove what the failed download left, because `npx pulumi` would mistake it for a complete installation.
      if (!existedBefore) await rm(root, { recursive: true, force: true });
      return failure ?? `${fetched} does not run`;
    }
  }
  process.env.PATH = [path.dirname(fetched), process.env.PATH].join(path.delimiter);
  return undefined;
}

async function runs(pulumi: string): Promise<boolean> {
  const env = { PULUMI_SKIP_UPDATE_CHECK: "true" };
  const { failed } = await execa(pulumi, ["version"], { reject: false, stdin: "ignore", env });
  return !failed;
}

/** Runs a command in its own process group, and kills the group at the time limit. @returns The reason if it failed. */
async function runWithTimeout(
  [file = "", ...args]: readonly string[],
  seconds: number,
): Promise<string | undefined> {
  const child = execa(file, args, { cwd: __dirname, reject: false, stdin: "ignore", detached: true });
  let failure: string | undefined;
  const timer = setTimeout(() => {
    failure = `the download took longer than ${seconds} s`;
    if (child.pid !== undefined) process.kill(-child.pid, "SIGKILL");
  }, seconds * 1000);
  const { failed, stderr } = await child;
  clearTimeout(timer);
  if (!failed) return undefined;
  const [last = ""] = /.*$/.exec(stderr.trim()) ?? [];
  return failure ?? (last === "" ? "the installer failed without an error message" : last);
}
