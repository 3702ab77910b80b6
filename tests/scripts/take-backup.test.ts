import { readdirSync, readFileSync, renameSync, rmSync, symlinkSync } from "node:fs";

import { KEY_FILE, LOCKED_KEY, manager, RAFT_LOG, take } from "./helpers/backup-host";
import { OUT_OF_SEQUENCE } from "./helpers/engine-objects";
import type { FakeHost } from "./helpers/fake-host";

const HEALTHY = { "a-leader": "reachable", "z-node": "reachable" } as const;
/** Returns the state of the engine's process. */
const engineState = (host: FakeHost) =>
  /State:\s+(\w)/.exec(readFileSync(`/proc/${host.read("engine-pid")}/status`, "utf8"))?.[1];

test("the state is read, copied while the engine is stopped, encrypted, put into the bucket and noted", async () => {
  const { host, storage } = await manager(HEALTHY);
  const { code, stderr } = await take(host, storage);
  expect({ code, stderr }).toEqual({
    code: 0,
    stderr: expect.stringMatching(
      /^manager-1: put a backup into the bucket the-bucket: prod\/\d{8}T\d{6}Z-swarm-20260101T000000Z\.tar\.gz\.age\n$/,
    ) as string,
  });
  expect(host.calls().filter(call => call.includes("State"))).toEqual([
    "find: State:\tS (sleeping)",
    "cp: State:\tT (stopped)",
  ]);
  expect(engineState(host)).toBe("S");
  const [[key = "", content] = []] = storage.objects;
  // Every gzip file begins with these bytes.
  expect(content?.toString("latin1")).toContain("for age1them\n\u001f\u008b");
  // The other managers get the label, too, because this one may be removed.
  for (const node of ["this-node", "a-leader", "z-node"])
    expect(host.labels(node).map(label => label.replace(/[-:]/g, ""))).toEqual([
      "byhand=yes",
      `digitaloceanswarm.backup=${key.slice(5, 21)}`,
    ]);
  expect(readdirSync(host.path("aside"))).toEqual([".keep"]);
});

test.each<[string, Parameters<typeof manager>, boolean]>([
  ["the only manager", [{}, "this-node"], true],
  ["the leader of three", [HEALTHY, "this-node"], false],
  ["one whose ID is not the lowest of those who follow", [{ ...HEALTHY, "b-node": "reachable" }], false],
  [
    "one whose ID is the lowest of those who answer",
    [{ ...HEALTHY, "b-node": "unreachable", "y-node": "reachable" }],
    true,
  ],
  ["one of two", [{ "a-leader": "reachable" }], true],
])("%s: whether it takes the backup", async (_, args, takes) => {
  const { host, storage } = await manager(...args);
  const { code, stderr } = await take(host, storage);
  expect(code).toBe(0);
  expect(storage.objects.size).toBe(takes ? 1 : 0);
  expect(/leaves this backup to node \S+\n$/.test(stderr)).toBe(!takes);
});

test("the Raft log gets a further entry before the copy, so that a restore keeps the last change", async () => {
  const { host, storage } = await manager(HEALTHY);
  let callsBefore: string[] | undefined;
  host.engine.when(/^POST \/nodes\/this-node/, () => void (callsBefore ??= host.calls()));
  expect(await take(host, storage)).toMatchObject({ code: 0 });
  expect(callsBefore?.filter(call => call.startsWith("cp:"))).toEqual([]);
});

test("a manager that is being demoted leaves the backup to another manager", async () => {
  const { host, storage } = await manager(HEALTHY);
  host.engine.node("this-node").Spec.Role = "worker";
  expect((await take(host, storage)).stderr).toMatch(/leaves this backup to node z-node/);
});

function linkElsewhere(host: FakeHost, folder: string): void {
  renameSync(host.path(folder), host.path("elsewhere"));
  symlinkSync(host.path("elsewhere"), host.path(folder));
}

test.each<[string, (host: FakeHost) => unknown, RegExp]>([
  [
    "autolock is on",
    host => Object.assign(host.engine.swarm.Spec, { EncryptionConfig: { AutoLockManagers: true } }),
    /autolock is on.*--autolock=false/,
  ],
  ["the key is still locked", host => host.write(KEY_FILE, LOCKED_KEY), /autolock is on/],
  ["the key is empty", host => host.write(KEY_FILE, ""), /needs certificates\/swarm-node\.key,/],
  ["the log is gone", host => rmSync(host.path(RAFT_LOG)), /needs raft\//],
  ["the log's folder is a link", host => linkElsewhere(host, "root/swarm/raft"), /needs raft\/.*bind mount/],
  [
    "the swarm's folder is a link",
    host => linkElsewhere(host, "root/swarm"),
    /needs certificates\/.*bind mount/,
  ],
])("a backup that could not be restored fails: %s", async (_, arrange, reason) => {
  const { host, storage } = await manager(HEALTHY);
  arrange(host);
  const { code, stderr } = await take(host, storage);
  expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringMatching(reason) as string });
  expect([storage.asked, host.labels("this-node"), engineState(host)]).toEqual([[], ["by-hand=yes"], "S"]);
});

test("none is taken if the others have no quorum without this manager", async () => {
  const { host, storage } = await manager({ "a-leader": "reachable", "z-node": "unreachable" });
  const { code, stderr } = await take(host, storage);
  expect(code).toBe(1);
  expect(stderr).toMatch(
    /too few of the 3 managers would be left for a quorum\. These managers do not respond: z-node\./,
  );
  expect(host.calls().filter(call => call.includes("State"))).toEqual([]);
});

test("if the storage refuses, the error has its reason, the labels stay, and the next backup is taken", async () => {
  const { host, storage } = await manager(HEALTHY);
  storage.refusal = "the key is not valid";
  const { code, stderr } = await take(host, storage);
  expect(code).toBe(1);
  expect(stderr).toMatch(
    /error: the storage at \S+ refused PUT \S+, or did not answer: 403 the key is not valid\. Check the bucket and the access key of `backup`\n$/,
  );
  expect(host.labels("this-node")).toEqual(["by-hand=yes"]);
  expect(engineState(host)).toBe("S");
  storage.refusal = undefined;
  expect((await take(host, storage)).code).toBe(0);
});

test("a state that cannot be copied leaves the engine running, and nothing in the bucket", async () => {
  const { host, storage } = await manager(HEALTHY);
  host.write("bin/cp", "#!/bin/bash\nexit 1\n");
  const { code, stderr } = await take(host, storage);
  expect(code).toBe(1);
  expect(stderr).toMatch(/takes no backup: the state could not be copied/);
  expect(engineState(host)).toBe("S");
  expect(storage.asked).toEqual([]);
});

test("if copying takes too long, the engine continues before the other nodes give it up", async () => {
  const { host, storage } = await manager(HEALTHY);
  host.write(
    "bin/cp",
    '#!/bin/bash\nwhile grep -q "State:.T" "/proc/$(<"$FAKE/engine-pid")/status"; do command sleep 0.1; done\n',
  );
  const { code, stderr } = await take(host, storage);
  expect(code).toBe(1);
  expect(stderr).toMatch(/state was not copied within the 4 s for which Docker may be paused/);
  expect(engineState(host)).toBe("S");
  expect(storage.asked).toEqual([]);
});

test("an engine that docker.service did not start is not touched", async () => {
  const { host, storage } = await manager(HEALTHY);
  host.write("bin/systemctl", "#!/bin/bash\necho 0\n");
  expect((await take(host, storage)).stderr).toMatch(
    /the running Docker engine was not started by docker.service/,
  );
});

test("the label is set even after a conflict with another writer", async () => {
  const { host, storage } = await manager(HEALTHY);
  host.engine.when(/^POST \/nodes/, times => ([1, 3].includes(times) ? OUT_OF_SEQUENCE : undefined));
  expect(await take(host, storage)).toMatchObject({ code: 0 });
  expect(host.engine.count(/^POST \/nodes/)).toBe(6);
});
