import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import { entriesSync } from "tar";

import {
  BOUNDS,
  command,
  commandAtDeletion,
  input,
  type Inputs,
} from "../../components/swarm/commands/script";
import { COPY, PLACE, scriptArchive } from "../../components/swarm/commands/script-copy";
import { makeCluster } from "../unit/helpers/cluster";
import { VOLUME_BACKUPS } from "../unit/helpers/invalid-arguments/backup-cases";
import { FakeHost, SCRIPTS } from "./helpers/fake-host";

const TEXT = `it's $HOME "x" \`y\` \\ \\n \n\u2028ü`;
/** The steps of a cluster. Those of a stack are tested by tests/unit/applications/stack/swarm-stack.test.ts and its scenarios. */
const files = readdirSync(SCRIPTS).filter(file => /(?<!-stack)\.(sh|py)$/.test(file));
const NAMES = files.map(file => path.parse(file).name);
const read = (file: string) => readFileSync(path.join(SCRIPTS, file), "utf8");

test("every file of `shared` is a part of a script", () => {
  const all = readdirSync(SCRIPTS, { recursive: true, encoding: "utf8" });
  const parts = readdirSync(path.join(SCRIPTS, "shared")).filter(file =>
    /(?<!__init__)\.(sh|py)$/.test(file),
  );
  const texts = all
    .filter(file => /\.(sh|py)$/.test(file))
    .map(read)
    .join("");
  const imported = (part: string) =>
    part.endsWith(".py") ? `from shared.${path.parse(part).name} import` : `. shared/${part}`;
  expect(parts.filter(part => !texts.includes(imported(part)))).toEqual([]);
});

test.each(files.filter(file => file.endsWith(".sh")))(
  "%s has every function of `shared` that it calls",
  file => {
    const functions = (text: string) => [...text.matchAll(/^(\w+)\(\) /gm)].map(([, name = ""]) => name);
    const parts = readdirSync(path.join(SCRIPTS, "shared")).filter(part => part.endsWith(".sh"));
    const all = new Set(parts.flatMap(part => functions(read(`shared/${part}`))));
    const program = read(file).replace('run_step "$@"', "declare -F");
    const defined = spawnSync("bash", ["--norc", "-c", program], { cwd: SCRIPTS, encoding: "utf8" }).stdout;
    const lines = read(file)
      .split("\n")
      .filter(line => !/^\s*(#|"ExecStart=)/.test(line));
    const called = [...all].filter(name =>
      new RegExp(`(^|[\\s(!{;&|])${name}\\b(?!\\()`, "m").test(lines.join("\n")),
    );
    expect(called.length).toBeGreaterThan(0);
    expect(called.filter(name => !defined.includes(`declare -f ${name}\n`))).toEqual([]);
  },
);

describe("a script's values", () => {
  test("reach bash as they are, and nothing of them is left on stdin", () => {
    const folder = new FakeHost();
    folder.write(
      "step.sh",
      `. shared/lib.sh\nmain() { printf '%s|' "$AFTER" "$BOOT_SECONDS"; cat; }\nrun_step "$@"\n`,
    );
    const values = input({ UNLOCK_KEY: "", AFTER: TEXT, BOOT_SECONDS: 600 } satisfies Inputs["unlock"]);
    const run = spawnSync("bash", [folder.path("step.sh"), "web-0"], {
      cwd: SCRIPTS,
      input: values,
      encoding: "utf8",
    });
    expect(run).toMatchObject({ status: 0, stdout: `${TEXT}|600|`, stderr: "" });
  });

  test("reach Python as they are", () => {
    const program = `
import sys
from shared.progress import run_step
sys.argv[1:] = ["web-0"]
def main(node: str, cluster: str, generation: int, node_id: str, drain_seconds: int) -> None:
    sys.stdout.buffer.write(f"{node}|{node_id}|{drain_seconds + 1}".encode())
run_step(main)`;
    const values = input({
      CLUSTER: "c",
      GENERATION: 0,
      NODE_ID: TEXT,
      DRAIN_SECONDS: 1,
    } satisfies Inputs["leave"]);
    const run = spawnSync("python3", ["-B", "-c", program], {
      cwd: SCRIPTS,
      input: values,
      encoding: "utf8",
    });
    expect(run).toMatchObject({ status: 0, stdout: `web-0|${TEXT}|2`, stderr: "" });
  });
});

test("the scripts' default time limits are those that the program assumes", () => {
  expect(read("shared/lib.sh")).toContain(`WAIT_SECONDS:-${BOUNDS.WAIT_SECONDS}}`);
  expect(read("shared/progress.py")).toContain(`"WAIT_SECONDS", "${BOUNDS.WAIT_SECONDS}"`);
  expect(read("shared/swarm.py")).toContain(`"LOCK_SECONDS", "${BOUNDS.LOCK_SECONDS}"`);
});

async function archivedFiles() {
  const entries = entriesSync(readFileSync(await scriptArchive().path), { strict: true });
  return Array.from(entries, entry => ({
    name: entry.path,
    mtime: entry.mtime?.getTime(),
    text: entry.text(),
  }));
}

test("scripts with different contents have different times in the archive, so that Python recompiles them", async () => {
  const files = await archivedFiles();
  expect(files.length).toBeGreaterThan(100);
  expect(new Set(files.map(file => file.mtime)).size).toBe(new Set(files.map(file => file.text)).size);
});

test("the archive has every folder from which its scripts import", async () => {
  const files = await archivedFiles();
  const omitted = readdirSync(SCRIPTS).filter(
    entry => !files.some(({ name }) => name.split("/")[0] === entry),
  );
  expect(omitted).toContain("cli");
  const imports = new RegExp(`^\\s*(from|import) (${omitted.join("|")})[. ]`, "m");
  expect(files.filter(({ text }) => imports.test(text)).map(({ name }) => name)).toEqual([]);
});

describe("a command line", () => {
  test("says what it runs, as root, and ends it in time", () => {
    const start = `cd ${PLACE} &&\nflock -w 60 . sh -c '[ ! -e scripts.tar ] || tar -xmf scripts.tar && rm -f scripts.tar'`;
    expect(PLACE).toMatch(/^swarm-steps\/[0-9a-f]{7}$/);
    expect(command("join", "web-0", 90)).toBe(`${start} &&\ntimeout 90 bash join.sh web-0`);
    expect(command("leave", "a;reboot", 90, "ops")).toBe(
      `${start} &&\nsudo -n timeout 90 python3 -ES leave.py 'a;reboot'`,
    );
  });

  test.each([command, commandAtDeletion])(
    "fits the three lines of 150 characters that a preview shows",
    of => {
      const lines = of("reconcile-pool", "w".repeat(63), 100_000, "ops").split("\n");
      expect(lines.map(line => line.length <= 150)).toEqual([true, true, true]);
    },
  );

  test("unpacks a new copy, even if others start at the same time, and runs nothing of an incomplete copy", async () => {
    const host = new FakeHost().manager().node("control-node", { Role: "manager" });
    const archive = readFileSync(await scriptArchive().path);
    const record = () => host.run("record-tunnel", { CLUSTER: "the-cluster", IS_ON: false });
    rmSync(host.path(PLACE));
    mkdirSync(host.path(PLACE));
    writeFileSync(host.path(COPY), archive.subarray(0, 1100));
    expect(await record()).toMatchObject({ code: 2, stderr: expect.stringMatching(/^tar: /m) as string });
    writeFileSync(host.path(COPY), archive);
    const outcomes = await Promise.all([record(), record(), record(), record()]);
    for (const outcome of outcomes) expect(outcome).toMatchObject({ code: 0, stderr: "" });
    expect([host.read(`${PLACE}/shared/lib.sh`), host.read(COPY)]).toEqual([read("shared/lib.sh"), ""]);
  });

  test("for a deletion runs the host's newest edition of the scripts if the host lacks the line's own edition", async () => {
    const host = new FakeHost();
    const line = commandAtDeletion("leave", "web-0", 90).replace(/[0-9a-f]{7}/, "0000000");
    const said = async () => (await host.bash(["-c", line])).stdout;
    rmSync(host.path(PLACE));
    for (const [edition, year] of Object.entries({ oldest: 2000, newest: 2020, another: 2010 })) {
      host.write(`swarm-steps/${edition}/leave.py`, `print("${edition}")\n`);
      utimesSync(host.path(`swarm-steps/${edition}`), 0, Date.UTC(year) / 1000);
    }
    expect(await said()).toBe("newest\n");
    host.write("swarm-steps/0000000/leave.py", "print('its own')\n");
    expect(await said()).toBe("its own\n");
  });
});

/** The arguments with which a new cluster runs every script that the program starts itself. */
const EVERYTHING = {
  logRetention: { days: 14 },
  maintenance: "spring",
  alerts: { url: "https://hc.example/ping/1" },
  volumeBackups: VOLUME_BACKUPS,
  imageStore: true,
  firewall: { sshFrom: ["192.0.2.7/32"], dockerApiFrom: ["192.0.2.0/24"] },
  swarm: {
    reconcile: "1",
    workerTokenRotation: 1,
    managerTokenRotation: 1,
    caRotation: 1,
    autolock: true,
    encryptedOverlays: true,
    unlockKeyRotation: 1,
  },
};

/** The scripts that a new cluster has no Command for: the bootstrap or a timer starts them, or they change running hosts. */
const OTHERS = [
  "members",
  "demote_managers",
  "copy_certificates",
  "await_proxy",
  "guard_restart",
  "retry_certificates",
  "repair-engine",
  "repair-leftovers",
  "repair-node",
  "report-containers",
  "save-files",
  "save-stack-files",
  "report-swarm",
  "check_empty_swarm",
  "restore-backup",
  "take-backup",
  "take-snapshots",
  "take-volume-backups",
  "every-minute",
  "clean-images",
  "sync-images",
  "image-cleanup",
  "update-host",
  "unlock",
];

test("no command line contains a secret or an address: they are shown when a Command fails", async () => {
  const world = await makeCluster(EVERYTHING);
  const ran = new Set<string>();
  for (const { name, inputs } of world.commands()) {
    const lines = [inputs.create, inputs.update, inputs.delete].filter(line => line !== undefined);
    expect([name, lines.length <= 1]).toEqual([name, true]);
    for (const line of lines) {
      const parts =
        /^cd .*&&\nflock .*&&\ntimeout \d+ (?:bash|python3 -ES) ([a-z-]+)\.(?:sh|py) [a-z0-9-]+$/.exec(
          (line as string).replace("'control endpoint'", "control"),
        );
      expect([name, line, parts?.[1]]).toEqual([name, line, expect.any(String)]);
      ran.add(parts?.[1] ?? "");
    }
  }
  expect([...ran, ...OTHERS].sort()).toEqual([...NAMES].sort());
});

test("each script is sent only the values that it declares", async () => {
  const world = await makeCluster(EVERYTHING);
  const signature = `
import inspect, json, sys
from shared import progress
progress.run_step = lambda main: inspect.signature(main).bind("web-0", **json.load(sys.stdin))
exec(open(sys.argv[1]).read())`;
  const tried = new Set<string>();
  for (const { name, inputs } of world.commands()) {
    const line = inputs.create ?? inputs.update ?? inputs.delete;
    if (line === undefined) continue;
    const file = / ([a-z-]+\.(?:sh|py)) /.exec(line as string)?.[1] ?? "";
    const stdin = String(inputs.stdin);
    tried.add(path.parse(file).name);
    if (file.endsWith(".py")) {
      const run = spawnSync("python3", ["-B", "-c", signature, file], {
        cwd: SCRIPTS,
        input: stdin,
        encoding: "utf8",
      });
      expect([name, run.stderr]).toEqual([name, ""]);
    } else {
      const about = /^(?:#.*\n)+/.exec(read(file))?.[0] ?? "";
      const keys = Object.keys(JSON.parse(stdin) as object).map(key => key.toUpperCase());
      expect([name, keys.filter(key => !new RegExp(`\\b${key}\\b`).test(about))]).toEqual([name, []]);
    }
  }
  expect([...tried, ...OTHERS].sort()).toEqual([...NAMES].sort());
});

test("each Command outlives the waits of its script", async () => {
  const world = await makeCluster({
    timeouts: { boot: 100, join: 50, drain: 10 },
    swarm: { reconcile: "1" },
  });
  const seconds = (name: string) => {
    const { create, update, delete: remove } = world.get(name).inputs;
    return Number(/timeout (\d+)/.exec(String(create ?? update ?? remove))?.[1]);
  };
  // The waits: for the boot, its swarm, a leader, a leader again after --force-new-cluster, and its report.
  expect(seconds("demo-bootstrap")).toBeGreaterThan(100 + 4 * 60);
  // The waits: for the boot, its swarm, the join, and the last try.
  expect(seconds("demo-web-0-join")).toBeGreaterThan(100 + 60 + 50 + 60);
  // The waits: for the quorum, the engine, its swarm, and the nodes.
  expect(seconds("demo-manager-0-docker-api")).toBeGreaterThan(60 + 60 + 120 + 60);
  // The waits: for the drain, the lock, and the demotion.
  expect(seconds("demo-web-0-leave")).toBeGreaterThan(2 * 10 + 3600 + 120);
});
