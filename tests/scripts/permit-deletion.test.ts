/** An entry of `deleteData` covers only the data that existed when the entry was given. */
import { addNode, advisedEntry, DATA, disk, permit, PIN, record, ROWS, swarmWith } from "./helpers/data-host";
import type { FakeHost } from "./helpers/fake-host";

const HAS_ROWS = { "web-0": { labels: { [ROWS]: "here" } } };

function leave(host: FakeHost, NODE_ID: string, node = NODE_ID) {
  // The node has no files outside volumes.
  host.engine.asks.answers.set(NODE_ID, () => ({}));
  return host.run("leave", { CLUSTER: "the-cluster", GENERATION: 0, NODE_ID, DRAIN_SECONDS: 5 }, { node });
}

test("a repeated update keeps what an entry covers, and the volume that starts anew needs another entry", async () => {
  const host = swarmWith(HAS_ROWS);
  host.engine.specs.add("db", { mounts: ["shop_rows"], constraints: [PIN] });
  for (let attempt = 0; attempt < 2; attempt++) await permit(host, ["shop_rows"]);
  expect((await leave(host, "web-0")).stderr).toContain("starts empty on web-1");
  expect(host.engine.swarm.Spec.Labels).not.toHaveProperty([`${DATA}.delete`]);

  await permit(host, ["shop_rows"]);
  const { code, stderr } = await leave(host, "web-1");
  expect([code, advisedEntry(stderr)]).toEqual([1, "shop_rows@2"]);
  await permit(host, ["shop_rows@2"]);
  expect(await leave(host, "web-1")).toMatchObject({ code: 0 });
});

test("an entry covers a volume that has no label yet", async () => {
  const host = swarmWith();
  host.engine.specs.add("own", { mounts: ["rows"], on: ["web-0"] });
  await permit(host, ["rows"]);
  expect((await leave(host, "web-0")).stderr).toContain("this data is deleted with the droplet: rows");
});

test("in a new swarm, only a new entry covers the volumes that the hosts report", async () => {
  const host = swarmWith();
  await permit(host, ["new", "stale", "late"], ["stale"]);
  await record(host, { DISKS: [disk("web-0", { found: ["new", "stale"] })] });
  await record(host, { ASKED: "0 again", DISKS: [disk("web-0", { found: ["late", "new", "stale"] })] });
  expect((await leave(host, "web-0")).stderr.match(/- \w+, which/g)).toEqual([
    "- late, which",
    "- stale, which",
  ]);
});

test("a copy stays covered if its host joins again", async () => {
  const host = swarmWith({ old: { Hostname: "host-web-2", State: "down", labels: { [ROWS]: "here" } } });
  await permit(host, ["shop_rows"]);
  await record(addNode(host, "web-2"), {
    MEMBERS: ["manager-0", "web-0", "web-1", "web-2"],
    DISKS: [disk("web-2", { found: ["shop_rows"] })],
  });
  expect((await leave(host, "web-2")).stderr).toContain("this data is deleted with the droplet: shop_rows");
});

test("an entry that version 0.13.0 has stored is spent, even if Pulumi's state has lost it", async () => {
  const host = swarmWith(HAS_ROWS);
  host.engine.swarm.Spec.Labels = { [`${DATA}.delete`]: '["shop_rows"]' };
  await permit(host, ["shop_rows"]);
  expect(host.engine.swarm.Spec.Labels).not.toHaveProperty([`${DATA}.delete`]);
  await permit(host, ["shop_rows", advisedEntry((await leave(host, "web-0")).stderr)]);
  expect(await leave(host, "web-0")).toMatchObject({ code: 0 });
});

describe("a former member", () => {
  test("is not covered by the entry of an earlier node with its name", async () => {
    const host = swarmWith();
    await permit(host, ["db-0"]);
    for (let attempt = 0; attempt < 2; attempt++)
      expect(await leave(host, "first", "db-0")).toMatchObject({ code: 0 });

    await permit(host, [advisedEntry((await leave(host, "second", "db-0")).stderr)]);
    expect(host.engine.swarm.Spec.Labels?.[`${DATA}.consents`]).toContain('"db-0@2"');
    expect(await leave(host, "second", "db-0")).toMatchObject({ code: 0 });
  });

  test("is not covered by an entry that was given for its files while it was a member", async () => {
    const host = swarmWith({ "web-2": {} });
    await permit(host, ["host-web-2"]);
    host.engine.nodes.delete("web-2");
    await record(host, { FORMER: { "web-2": "host-web-2" } });

    const { code, stderr } = await leave(host, "web-2");
    expect([code, advisedEntry(stderr)]).toEqual([1, "host-web-2@2"]);
    await permit(host, ["host-web-2@2"]);
    expect(await leave(host, "web-2")).toMatchObject({ code: 0 });
  });
});
