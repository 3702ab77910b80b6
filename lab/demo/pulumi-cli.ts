import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { homedir } from "node:os";
import * as path from "node:path";

import { version } from "@pulumi/pulumi/version";
import execa from "execa";

/**
 * The command that makes Pulumi's SDK install the CLI of its own version under `~/.pulumi/versions`, where `npx pulumi`
 * keeps it too.
 */
const INSTALL = [
  process.execPath,
  "--eval",
  'require("@pulumi/pulumi/automation").PulumiCommand.install().catch(error => { console.error(error.message ?? error); process.exit(1); })',
];

export interface Fetching {
  /** The time limit for the download, in seconds. @default 20 */
  readonly seconds?: number;
  /** The command that fetches the CLI. @default the Automation API of Pulumi's SDK, which downloads it */
  readonly command?: readonly string[];
  /** The user's home directory. @default the one of this process */
  readonly home?: string;
  /** Receives a message when the download begins. */
  readonly say: (text: string) => void;
}

/**
 * Makes sure that this process finds a Pulumi CLI: the one on PATH, or else one that was fetched before, or else one
 * that it fetches now. The npm package `pulumi` could bring the CLI as a dependency. But then every `npm run` would
 * find that one first, and not the one that people have installed.
 *
 * @returns The reason why there is no CLI, or `undefined` if there is one.
 */
export async function findPulumiCli({
  seconds = 20,
  command = INSTALL,
  home = homedir(),
  say,
}: Fetching): Promise<string | undefined> {
  if (await runs("pulumi")) return undefined;
  const root = path.join(home, ".pulumi", "versions", version);
  const fetched = path.join(root, "bin", "pulumi");
  if (!(await runs(fetched))) {
    say(`fetching the Pulumi CLI, for ${seconds} s at most`);
    const wasThere = existsSync(root);
    const failure = await bounded(command, seconds);
    if (failure !== undefined || !(await runs(fetched))) {
      // `npx pulumi` would mistake a partial download for a complete one.
      if (!wasThere) await rm(root, { recursive: true, force: true });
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
async function bounded(
  [file = "", ...args]: readonly string[],
  seconds: number,
): Promise<string | undefined> {
  const child = execa(file, args, { cwd: __dirname, reject: false, stdin: "ignore", detached: true });
  let failure: string | undefined;
  const timer = setTimeout(() => {
    failure = `it took longer than ${seconds} s`;
    if (child.pid !== undefined) process.kill(-child.pid, "SIGKILL");
  }, seconds * 1000);
  const { failed, stderr } = await child;
  clearTimeout(timer);
  if (!failed) return undefined;
  const [last = ""] = /.*$/.exec(stderr.trim()) ?? [];
  return failure ?? (last === "" ? "it could not be fetched" : last);
}
