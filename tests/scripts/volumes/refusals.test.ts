/** A refused `volumes` command changes nothing. Here the CLI's code runs too, because it has refusals of its own. */
import { execFileSync } from "node:child_process";
import { createReadStream, openSync, rmSync, writeFileSync } from "node:fs";
import { PassThrough, Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { gzipSync } from "node:zlib";

import * as terminal from "../../../commands/common/prompt";
import { exportData, importData } from "../../../commands/verbs/volumes/archive";
import * as backups from "../../../commands/verbs/volumes/backups";
import type { RestoreOptions } from "../../../commands/verbs/volumes/choose-backup";
import { move } from "../../../commands/verbs/volumes/move";
import { removeData } from "../../../commands/verbs/volumes/remove";
import { restore, restoreMissing } from "../../../commands/verbs/volumes/restore";
import { DATA, PIN, records, ROWS, swarmWith } from "../helpers/data-host";
import type { NodeState } from "../helpers/engine-objects";
import { type FakeHost, SCRIPTS } from "../helpers/fake-host";
import { inVolume, sessionOn } from "../helpers/fake-session";
import { DISKS, expectRefusal } from "../helpers/refusal";

const MIB = 2 ** 20;
const ROWS_FILE = inVolume("web-0", "shop_rows", "rows");
const abandoned = (id: string) => ({
  labels: { [ROWS]: id, [`${DATA}.abandoned`]: JSON.stringify({ shop_rows: id }) },
});

afterEach(() => jest.restoreAllMocks());

/** Returns a swarm in which web-0 has files in shop_rows. @param pin - The copy that shop_db requires, if it exists. */
async function shop(nodes: Record<string, NodeState>, pin?: string) {
  const host = swarmWith(nodes).write(ROWS_FILE, "orders");
  if (pin)
    host.engine.specs.add("shop_db", { mounts: ["shop_rows"], constraints: [`node.labels.${ROWS}==${pin}`] });
  return { host, session: await sessionOn(host) };
}
const runningShop = (labels: object = {}) =>
  shop({ "web-0": { labels: { [ROWS]: "here", ...labels } } }, "here");

test("a command that updates the swarm before the end of its checks fails, and changes nothing", async () => {
  const { host } = await runningShop();
  host.write(
    "careless.py",
    "from shared.settings import label_swarm\ndef run(): label_swarm('', {'a': 'b'})",
  );
  const request = JSON.stringify({ module: "careless", function: "run", arguments: {} });

  await expectRefusal(host, /while the command may still be refused/, async () => {
    const line = "python3 -c 'from cli.main import main; main()'";
    return (await host.bash(["-c", line], request, { PYTHONPATH: SCRIPTS })).stderr;
  });
});

describe("volumes move", () => {
  test.each<[string, Record<string, NodeState>, string | undefined]>([
    ["an abandoned copy that a waiting service could use", { "web-0": abandoned("here") }, "web-2"],
    [
      "an abandoned copy that could become the original",
      { "web-0": abandoned("web-0"), "web-2": { labels: { [ROWS]: "web-2" } } },
      undefined,
    ],
    ["a copy that is still locked", { "web-0": { labels: { [ROWS]: "held:here" } } }, "here"],
    ["a volume that was made by hand", {}, undefined],
  ])("of %s, to a full disk", async (_, nodes, pin) => {
    const { host, session } = await shop(nodes, pin);
    host.write(`${DISKS}/web-1.free`, String(MIB));
    await expectRefusal(host, /has 1 MiB free/, () => move(session, "shop_rows", "web-1", "web-0"));
  });

  test("that the user does not confirm", async () => {
    const { host, session } = await runningShop();
    const report = jest.fn();
    jest.spyOn(terminal, "confirm").mockResolvedValue(false);
    await expectRefusal(host, /nothing was moved/, () =>
      move({ ...session, report }, "shop_rows", "web-1", undefined, true),
    );
    expect(report).toHaveBeenCalledWith("This stops shop_db until shop_rows can be used on web-1.");
  });

  test("holds no lock during its question, and moves after a yes", async () => {
    const { host, session } = await runningShop();
    const confirm = jest.spyOn(terminal, "confirm").mockImplementation(async () => {
      // This move changes nothing, but needs the lock.
      await move(session, "shop_rows", "web-0");
      return true;
    });
    await move(session, "shop_rows", "web-1", undefined, true);

    expect(confirm).toHaveBeenCalledTimes(1);
    expect(host.engine.specs.placesOf("shop_db")).toEqual(["web-1"]);
    expect(host.read(inVolume("web-1", "shop_rows", "rows"))).toBe("orders");
  });

  test("asks nothing if no service has to stop", async () => {
    const { host, session } = await shop({ "web-0": { labels: { [ROWS]: "here" } } });
    const confirm = jest.spyOn(terminal, "confirm").mockResolvedValue(false);
    await move(session, "shop_rows", "web-1", undefined, true);
    expect([confirm.mock.calls, host.read(inVolume("web-1", "shop_rows", "rows"))]).toEqual([[], "orders"]);
  });

  test("of an abandoned copy without --from", async () => {
    const { host, session } = await shop({ "web-0": abandoned("here") }, "web-2");
    await expectRefusal(host, /only an abandoned copy/, () => move(session, "shop_rows", "web-1"));
  });

  test("from a leaving node that runs a one-off", async () => {
    const { host, session } = await runningShop({ [`${DATA}.retiring`]: "true" });
    host.engine.specs.add("report", { labels: { "digitalocean-swarm.lifecycle": "one-off" }, on: ["web-0"] });
    host.engine.specs.add("own", { mounts: ["unlabelled"], on: ["web-1"] });
    await expectRefusal(host, /a drain would kill it/, () => move(session, "shop_rows", "web-1"));
  });

  test("moves no data from a leaving node whose other services cannot start elsewhere", async () => {
    const { host, session } = await runningShop({ [`${DATA}.retiring`]: "true" });
    const { specs } = host.engine;
    specs.add("web", { on: ["web-0"] });
    Object.assign(specs.all.get("web")?.Spec ?? {}, { UpdateConfig: { Order: "start-first" } });
    specs.hangs = true;
    specs.rejecting.add("web-1");

    await expect(move(session, "shop_rows", "web-1")).rejects.toThrow(/no data was moved[^]*the service web/);
    expect([records(host), specs.placesOf("shop_db")]).toEqual([["web-0 shop_rows=here"], ["web-0"]]);
  });

  test("starts a waiting service only on the target, once the move of an abandoned copy is accepted", async () => {
    const { host, session } = await shop({ "web-0": abandoned("here") }, "web-2");
    const places = new Set<string>();
    host.engine.when(/./, () => void places.add(host.engine.specs.placesOf("shop_db").join()));

    await move(session, "shop_rows", "web-1", "web-0");
    expect([...places]).toEqual(["", "web-1"]);
    expect(host.read(inVolume("web-1", "shop_rows", "rows"))).toBe("orders");
  });
});

describe("volumes export --stop", () => {
  const EARLIER = "rows.tar";

  test("of an empty volume, over an earlier archive", async () => {
    const { host, session } = await runningShop();
    rmSync(host.path(ROWS_FILE));
    await expectRefusal(host, /has no files, and its export would replace/, () =>
      exportData(session, "shop_rows", { stop: true }, new PassThrough(), EARLIER),
    );
  });

  test("keeps the earlier archive too if the service deletes its last file when it stops", async () => {
    const { host, session } = await runningShop();
    host.engine.when(/POST .*update/, () => rmSync(host.path(ROWS_FILE), { force: true }));
    await expect(
      exportData(session, "shop_rows", { stop: true }, new PassThrough(), EARLIER),
    ).rejects.toThrow("has no files while its services are stopped");
    expect(host.engine.specs.placesOf("shop_db")).toEqual(["web-0"]);
  });

  test("stops and starts the service for a volume with files", async () => {
    const { host, session } = await runningShop();
    const places = new Set<string>();
    host.engine.when(/./, () => void places.add(host.engine.specs.placesOf("shop_db").join()));
    const out = new PassThrough();
    const archive = buffer(out);
    await exportData(session, "shop_rows", { stop: true }, out, EARLIER);
    out.end();

    expect((await archive).includes("orders")).toBe(true);
    expect([[...places], host.engine.specs.placesOf("shop_db")]).toEqual([["web-0", ""], ["web-0"]]);
  });
});

describe("volumes import", () => {
  const tarOf = (host: FakeHost, format = "gnu") =>
    execFileSync("tar", ["-c", "--format", format, "-C", host.path(inVolume("web-0", "shop_rows", "")), "."]);
  const piped = (content: Buffer) => Readable.from([...content].map(byte => Buffer.from([byte])));
  function redirected(host: FakeHost, content: Buffer): Readable {
    writeFileSync(host.path("input"), content);
    return createReadStream("", { fd: openSync(host.path("input"), "r") });
  }

  const DUMP = Buffer.from("SELECT 1;\n".repeat(100));
  test.each<[string, (host: FakeHost) => Readable]>([
    ["nothing", () => piped(Buffer.alloc(0))],
    ["a dump", () => piped(DUMP)],
    ["a gzipped dump", () => piped(gzipSync(DUMP))],
    ["a damaged gzip header", () => piped(Buffer.from([0x1f, 0x8b, 1, 2, 3, 4, 5, 6, 7, 8, 9]))],
    ["a file with a dump", host => redirected(host, DUMP)],
    ["a truncated file", host => redirected(host, tarOf(host).subarray(0, 1536))],
    ["a truncated gzipped file", host => redirected(host, gzipSync(tarOf(host)).subarray(0, -9))],
  ])("of %s, over the copy that a move has left", async (_, input) => {
    const { host, session } = await shop({ "web-0": { labels: { [ROWS]: "moved" } } }, "here");
    await expectRefusal(host, /not a complete tar archive.*Nothing was imported/, () =>
      importData(session, "shop_rows", "web-0", input(host)),
    );
  });

  test.each([
    ["shop_rows", "web-1", /nothing is overwritten/],
    ["shop rows", "web-1", /neither a path nor a volume's name/],
    ["new_rows", "web-9", /web-9/],
  ])("as %s to %s", async (name, node, reason) => {
    const { host, session } = await runningShop();
    await expectRefusal(host, reason, () => importData(session, name, node, piped(tarOf(host))));
  });

  test.each<[string, (host: FakeHost) => Readable]>([
    ["a pipe", host => piped(tarOf(host, "v7"))],
    ["a gzipped pipe", host => piped(gzipSync(tarOf(host, "posix")))],
    ["a file", host => redirected(host, tarOf(host))],
    ["a gzipped file", host => redirected(host, gzipSync(tarOf(host, "ustar")))],
  ])("accepts a complete archive from %s", async (_, input) => {
    const { host, session } = await runningShop();
    await importData(session, "new_rows", "web-1", input(host));
    expect(host.read(inVolume("web-1", "new_rows", "rows"))).toBe("orders");
    expect(records(host)).toContain("web-1 new_rows=here");
  });
});

describe("volumes remove", () => {
  const unused = () => shop({ "web-0": { labels: { [ROWS]: "here" } } });

  test.each([
    ["shop_rows", /shop_db uses shop_rows/],
    ["rows", /is not known on any node/],
  ])("of %s", async (name, reason) => {
    const { host, session } = await runningShop();
    await expectRefusal(host, reason, () => removeData(session, name, { yes: true }));
  });

  test("of a volume that a container mounts", async () => {
    const { host, session } = await unused();
    host.write(`${DISKS}/web-0.user`, "by-hand");
    await expectRefusal(host, /mounted by by-hand/, () => removeData(session, "shop_rows", { yes: true }));
  });

  test("whose question is declined, and then confirmed", async () => {
    const { host, session } = await unused();
    jest.spyOn(terminal, "confirm").mockResolvedValueOnce(false).mockResolvedValueOnce(true);
    await expectRefusal(host, /nothing was removed/, () => removeData(session, "shop_rows", {}));

    await removeData(session, "shop_rows", {});
    expect([records(host), host.read(ROWS_FILE)]).toEqual([[], ""]);
  });
});

test("volumes backup without a bucket", async () => {
  const { host, session } = await runningShop();
  await expectRefusal(host, /has no bucket for backups/, () => backups.backUp(session));
});

describe("volumes restore", () => {
  /** @param sizes - The MiB of each backup in the bucket, by its name. */
  function withBackups(sizes: Record<string, number>): void {
    const time = "2026-12-01T00:00:00Z";
    jest.spyOn(backups, "listBackups").mockResolvedValue({
      prefix: "prod",
      backups: Object.entries(sizes).map(([name, size]) => ({
        name,
        time,
        size: size * MIB,
        node: "web-0",
        id: "",
        repository: name,
      })),
      errors: [],
      off: [],
      deleted: [],
    });
  }

  test.each<[string, string, RestoreOptions, RegExp]>([
    ["that is declined", "shop_rows", { yes: false }, /nothing was restored/],
    ["without a backup of one volume", "shop_rows rows", {}, /there is no backup of rows/],
    ["under an invalid name", "shop_rows", { as: "./rows" }, /neither a path nor a volume's name/],
    ["of more than fits", "large", {}, /needs 1256 MiB, and its disk has 1024 MiB free/],
    ["of two volumes that fit only alone", "shop_rows medium", {}, /needs 1256 MiB/],
    ["whose second volume would overwrite files", "shop_rows by_hand", {}, /by_hand already exists on web-0/],
  ])("%s", async (_, names, options, reason) => {
    const { host, session } = await runningShop();
    host.write(inVolume("web-0", "by_hand", "notes"), "notes");
    withBackups({ shop_rows: 500, medium: 500, large: 1000, by_hand: 1 });
    jest.spyOn(terminal, "confirm").mockResolvedValue(false);
    await expectRefusal(host, reason, () => restore(session, names.split(" "), { yes: true, ...options }));
  });

  test("of a volume that a running one-off uses", async () => {
    const { host, session } = await runningShop();
    const labels = { "digitalocean-swarm.lifecycle": "one-off" };
    host.engine.specs.add("migrate", { mounts: ["shop_rows"], constraints: [PIN], labels });
    withBackups({ shop_rows: 1 });
    await expectRefusal(host, /is still running/, () => restore(session, ["shop_rows"], { yes: true }));
  });

  test("of missing data that does not fit", async () => {
    const { host, session } = await runningShop();
    withBackups({ large: 1000 });
    await expectRefusal(host, /large on web-0 .* needs 1256 MiB/, () => restoreMissing(session, {}));
  });
});
