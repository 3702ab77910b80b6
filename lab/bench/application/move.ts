/** Measures `volumes move` on 2 GiB in 100,000 files, and compares it with piping `tar` between two SSH sessions. */
import { readFile } from "node:fs/promises";
import * as path from "node:path";
import { setTimeout } from "node:timers/promises";

import { execa } from "execa";

import type { NodeOutput } from "../../../components";
import { markdownTable, median, spread } from "../table";
import { IDLE, type Site, timed } from "./site";

const ROOT = path.resolve(__dirname, "../../..");
const FOLDERS = 100;
const FILES = 1000;
const BYTES = Math.ceil(2 ** 31 / FOLDERS / FILES);
const ROUNDS = 3;
const VOLUME = "/var/lib/docker/volumes/shop_rows/_data";
const TIMEOUT_MS = 20 * 60_000;

/** Runs the benchmark, and returns the results as a Markdown table. */
export async function measureMove(site: Site, say: (line: string) => void): Promise<string> {
  await execa("npm", ["run", "build"], { cwd: ROOT });
  await site.deploy({ services: { db: { ...IDLE, volumes: ["rows:/data"] } }, volumes: { rows: null } });
  const [, first, second] = site.nodes;
  let [from, to] = (await site.run(first, "docker volume ls --quiet")) ? [first, second] : [second, first];
  await site.run(
    from,
    `set -e; for i in $(seq ${FOLDERS}); do mkdir ${VOLUME}/$i; head -c ${BYTES * FILES} /dev/urandom | split -a 3 -b ${BYTES} - ${VOLUME}/$i/; done; sync`,
  );
  const rounds: Record<"pipe" | "move" | "megabytes", number>[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    const pipe = await timed(() => byPipe(site, from, to));
    await site.run(to, "rm -r /var/tmp/copy; sync");
    let megabytes = 0;
    const move = await timed(async () => (megabytes = await byCommand(site, to)));
    const count = Number(await site.run(to, `find ${VOLUME} -type f | wc -l`));
    if (count !== FOLDERS * FILES) throw new Error(`${to.name} has ${count} files after the move`);
    rounds.push({ pipe, move, megabytes });
    say(JSON.stringify(rounds.at(-1)));
    [from, to] = [to, from];
  }
  const all = (key: keyof (typeof rounds)[number]): number[] => rounds.map(round => round[key]);
  const ratio = (median(all("move")) / median(all("pipe"))).toFixed(2);
  return markdownTable(
    ["`volumes move`, s", "`tar` piped over SSH, s", "ratio", "peak memory, MB"],
    [[spread(all("move")), spread(all("pipe")), ratio, Math.max(...all("megabytes")).toFixed(0)]],
  );
}

async function byPipe({ ssh }: Site, from: NodeOutput, to: NodeOutput): Promise<void> {
  const quoted = (words: string[]): string =>
    words.map(word => `'${word.replaceAll("'", "'\\''")}'`).join(" ");
  const send = quoted([...ssh(from), `tar -C ${VOLUME} -c .`]);
  const receive = quoted([...ssh(to), "mkdir /var/tmp/copy && tar -C /var/tmp/copy -x"]);
  await execa("bash", ["-o", "pipefail", "-c", `${send} | ${receive}`], {
    killDescendants: true,
    timeout: TIMEOUT_MS,
  });
}

/** Runs `volumes move`, and returns the peak memory of its process, in MB. */
async function byCommand({ cluster }: Site, to: NodeOutput): Promise<number> {
  const args = [
    path.join(ROOT, "dist/commands/cli.js"),
    "--stack",
    "bench",
    "volumes",
    "move",
    "shop_rows",
    to.name,
  ];
  const child = execa(process.execPath, args, {
    ...cluster.place,
    killDescendants: true,
    timeout: TIMEOUT_MS,
  });
  let kilobytes = 0;
  while (!(await Promise.race([child, setTimeout(200)]))) {
    // Ignore read errors, because the process may exit at any moment.
    const status = await readFile(`/proc/${child.pid}/status`, "utf8").catch(() => "");
    kilobytes = Number(/VmHWM:\s+(\d+)/.exec(status)?.[1] ?? kilobytes);
  }
  return (kilobytes * 1024) / 1e6;
}
