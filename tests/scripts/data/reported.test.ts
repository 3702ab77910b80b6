/** A host's report decides which data labels its node has. */
import type { DiskReport } from "../../../components/swarm/commands/script";
import { addNode, DATA, disk, PIN, record, records, ROWS, swarmWith } from "../helpers/data-host";
import { refuse } from "../helpers/engine-objects";
import type { FakeHost } from "../helpers/fake-host";

type Lines = Partial<Record<"found" | "lasting" | keyof NonNullable<DiskReport["details"]>, string[]>>;
type Copies = Readonly<Record<string, string>>;

const PATH = "/srv/rows";
const TEMPLATE = "rows-{{.Task.Slot}}";
const GLOBAL = { Global: {} };
const USED_BEFORE = { [`${DATA}.reported`]: "0 before" };

const keyOf = (name: string) =>
  /^\w+$/.test(name) ? `${DATA}.volume.${name}` : `${DATA}.hex.${Buffer.from(name).toString("hex")}`;
const labelsOf = (copies: Copies) =>
  Object.fromEntries(Object.entries(copies).map(([name, value]) => [keyOf(name), value]));
const reading = (Source: string) => ({ Type: "volume", Source, Target: "/data", ReadOnly: true });

/** Returns a complete report. */
function report({ found = [], lasting = [], ...details }: Lines, id = "web-1"): DiskReport {
  return disk(id, { found, lasting, details: { empty: [], new: [], written: [], missing: [], ...details } });
}

/** Adds a service that is pinned to a volume or path. */
function withService(host: FakeHost, name: string, service = "shop_db", replicas = 1): FakeHost {
  host.engine.specs.add(service, {
    mounts: [name],
    stack: "shop",
    constraints: [`node.labels.${keyOf(name)}==here`],
    mode: { Replicated: { Replicas: replicas } },
  });
  return host;
}

/** Adds a job that is pinned to `shop_rows`. */
function withJob(host: FakeHost, hasRun = false): FakeHost {
  host.engine.specs.add("job", {
    mounts: ["shop_rows"],
    constraints: [PIN],
    labels: { "digitalocean-swarm.job": "{}" },
    mode: { Replicated: { Replicas: 0 } },
  });
  const Labels = { "digitalocean-swarm.state": JSON.stringify({ handled: 1, last_started: hasRun ? 1 : 0 }) };
  host.engine.objects.configs.history = { ID: "history", Spec: { Name: "job-history-a5ffe0", Labels } };
  return host;
}

/** Returns a swarm in which the host of `web-1` has an old node entry with these data labels. */
function rejoined(copies: Copies, host = swarmWith()): FakeHost {
  return addNode(host, "old", { State: "down", Hostname: "host-web-1", labels: labelsOf(copies) });
}

/** Lets `web-1` answer that it has these volumes and paths now. Otherwise it cannot be called. */
function answering(host: FakeHost, names: readonly string[] | undefined): FakeHost {
  if (names) host.engine.asks.answers.set("web-1", () => names);
  return host;
}

const warningsIn = (stderr: string) => [...stderr.matchAll(/warning: (.*)/g)].map(([, text]) => text);

/** Runs the script, and says what has become of `shop_db` and of the copy on `web-1`. */
async function fateOf(host: FakeHost, name: string, ...DISKS: DiskReport[]): Promise<string> {
  const { code, stderr } = await record(host, { DISKS });
  expect([code, host.hasNode("old")]).toEqual([0, false]);
  const seen = {
    places: host.engine.specs.placesOf("shop_db"),
    label: host.engine.node("web-1").Spec.Labels?.[keyOf(name)],
    warnings: warningsIn(stderr),
  };

  if (seen.label === "here") {
    expect(seen).toMatchObject({ places: ["web-1"], warnings: [] });
    return "kept";
  }
  expect(seen.places).toEqual([]);
  if (seen.label) {
    expect(stderr).toMatch(/it is unknown whether web-1[^]*select it by its node/);
    return "unknown";
  }
  const quoted = name === TEMPLATE ? `'${name}'` : name;
  expect(seen.warnings).toEqual([
    `shop_db waits for ${name}, which is no longer on web-1 (host-web-1). Run \`digitalocean-swarm volumes restore\` or \`digitalocean-swarm volumes import ${quoted}\`, or add ${quoted} to \`deleteData\` to start without the data`,
  ]);
  return "lost";
}

describe("a host that has a new node ID", () => {
  const rows = ["shop_rows"];

  test.each<[string, Lines, string]>([
    ["has files", { found: rows }, "kept"],
    ["has always been empty", { empty: rows }, "kept"],
    ["is missing", {}, "lost"],
    ["is missing, although the host remembers it", { written: rows, found: ["other"] }, "lost"],
    ["is missing from a block volume", { lasting: ["volumes"] }, "lost"],
  ])("and a volume that %s", async (_, lines, fate) => {
    const host = withService(rejoined({ shop_rows: "here" }), "shop_rows");
    expect(await fateOf(host, "shop_rows", report(lines))).toBe(fate);
  });

  test.each<[string, Lines, string]>([
    ["is empty and older than the join", { empty: rows }, "kept"],
    ["was created for that service", { new: rows, empty: rows }, "lost"],
    ["was created with that service's files", { new: rows, found: rows, written: rows }, "lost"],
  ])("and a volume that a global service reads, and that %s", async (_, lines, fate) => {
    const host = withService(rejoined({ shop_rows: "here" }), "shop_rows");
    host.engine.specs.add("reader", { mounts: [reading("shop_rows")], mode: GLOBAL });
    const others = [
      report({ found: rows, empty: rows }, "web-0"),
      report({ found: rows, new: rows }, "manager-0"),
    ];
    expect(await fateOf(host, "shop_rows", report(lines), ...others)).toBe(fate);
    expect(records(host)).toEqual(fate === "kept" ? ["web-1 shop_rows=here"] : []);
  });

  test.each<[string, Lines, string[] | undefined, string]>([
    ["has files", { found: [PATH] }, undefined, "kept"],
    ["is the folder of a volume", { found: [`bound\t${PATH}/\tbind`] }, undefined, "kept"],
    ["is missing", { missing: [PATH] }, undefined, "lost"],
    ["is empty on the same disk", { empty: [PATH], written: [PATH] }, undefined, "kept"],
    ["is empty on a disk that remembers nothing", { empty: [PATH] }, [], "unknown"],
    ["was not searched for, and has no files", {}, [], "lost"],
    ["was not searched for, and has files", {}, [PATH], "unknown"],
    ["was not searched for, on a node that cannot be called", {}, undefined, "unknown"],
  ])("and a path that %s", async (_, lines, onDisk, fate) => {
    const host = answering(withService(rejoined({ [PATH]: "here" }), PATH), onDisk);
    // The files that `cloudInit` has put on another node are no substitute.
    const seeded = fate === "lost" ? [report({ found: [PATH] }, "web-0")] : [];
    expect(await fateOf(host, PATH, report(lines), ...seeded)).toBe(fate);
  });

  test.each<[Lines, string]>([
    [{ found: ["rows-1"] }, "kept"],
    [{ found: ["rows-old"] }, "lost"],
  ])("and a template, with the report %j", async (lines, fate) => {
    const host = withService(rejoined({ [TEMPLATE]: "here" }), TEMPLATE);
    expect(await fateOf(host, TEMPLATE, report(lines))).toBe(fate);
  });

  test.each<[string, DiskReport[], string[] | undefined, string]>([
    ["lists the volume", [disk("web-1", { found: rows })], undefined, "kept"],
    ["lacks a volume that the node has", [disk("web-1", { found: ["other"] })], rows, "kept"],
    ["lacks a volume that the node lacks", [], [], "lost"],
    ["lacks the volume, and the node cannot be called", [], undefined, "unknown"],
  ])("and an incomplete report that %s", async (_, disks, onDisk, fate) => {
    const host = answering(withService(rejoined({ shop_rows: "here" }), "shop_rows"), onDisk);
    expect(await fateOf(host, "shop_rows", ...disks)).toBe(fate);
  });

  test("and an incomplete report of a volume that a global service may have created", async () => {
    const host = answering(withService(rejoined({ shop_rows: "here" }), "shop_rows"), rows);
    host.engine.specs.add("reader", { mounts: [reading("shop_rows")], mode: GLOBAL });
    expect(await fateOf(host, "shop_rows", disk("web-1", { found: rows }))).toBe("unknown");
  });

  test("keeps the state of each copy that it has brought back, and warns only of current copies", async () => {
    const states = { current: "here", locked: "held:here", moved: "moved", abandoned: "abandoned" };
    const withPrefix = (prefix: string) =>
      Object.fromEntries(Object.entries(states).map(([name, value]) => [`${prefix}_${name}`, value]));
    const kept = {
      ...withPrefix("kept"),
      tmpfs: "in-memory",
      incomplete: "incoming",
      "/mnt/data/pg": "here",
    };
    const host = rejoined({ ...kept, ...withPrefix("lost") });
    const imported = ["kept_current", "lost_current"].map(name => [`${DATA}.imported.${name}`, "true"]);
    Object.assign(host.engine.node("old").Spec.Labels ?? {}, Object.fromEntries(imported));

    const DISKS = [report({ found: Object.keys(withPrefix("kept")), lasting: ["/mnt/data"] })];
    const { stderr } = await record(host, { DISKS });
    expect(records(host)).toEqual(Object.entries(kept).map(([name, value]) => `web-1 ${name}=${value}`));
    expect(host.labels("web-1").filter(label => label.includes("imported"))).toEqual([
      `${DATA}.imported.kept_current=true`,
    ]);
    expect(warningsIn(stderr)).toEqual([
      expect.stringMatching(/^lost_current is no longer on web-1/),
      expect.stringMatching(/^lost_locked is no longer on web-1/),
    ]);
  });

  test("keeps the label of a volume on a device, which Docker creates again with its files", async () => {
    const host = rejoined({ shop_rows: "here" });
    const VolumeOptions = { DriverConfig: { Options: { device: "/dev/sda", type: "ext4" } } };
    const mounts = [{ Type: "volume", Source: "shop_rows", Target: "/data", VolumeOptions }];
    host.engine.specs.add("shop_db", { mounts, stack: "shop", constraints: [PIN] });
    expect(await fateOf(host, "shop_rows", report({}))).toBe("kept");
  });

  test.each<[Lines, string[]]>([
    [{ written: ["other"] }, ["web-1 shop_rows=here"]],
    [{}, []],
  ])("keeps the label of a job that has never run only on the same disk: %j", async (lines, labels) => {
    const host = withJob(rejoined({ shop_rows: "here" }));
    await record(host, { DISKS: [report(lines)] });
    expect(records(host)).toEqual(labels);
  });

  test("starts its service empty if deleteData lists the lost volume", async () => {
    const host = withService(rejoined({ shop_rows: "here" }, swarmWith({}, rows)), "shop_rows");
    const { stderr } = await record(host, { DISKS: [report({})] });
    expect(warningsIn(stderr)).toEqual([expect.stringContaining("shop_rows starts empty on")]);
    expect(host.engine.specs.placesOf("shop_db")).toHaveLength(1);
  });

  test.each([/^POST \/nodes\/web-1\/update/, /^DELETE \/nodes\/old/])(
    "gets the same labels after a run that has failed at %s",
    async request => {
      const host = withService(rejoined({ shop_rows: "here", files: "here" }), "shop_rows");
      withService(host, "files", "shop_files");
      const DISKS = [report({ found: ["files"] })];
      let isBroken = true;
      host.engine.when(request, () => isBroken && refuse("the disk is full"));
      expect(await record(host, { DISKS })).toMatchObject({ code: 1 });
      expect(host.engine.specs.placesOf("shop_db")).toEqual([]);

      isBroken = false;
      expect(await fateOf(host, "shop_rows", ...DISKS)).toBe("lost");
      expect([records(host), host.engine.specs.placesOf("shop_files")]).toEqual([
        ["web-1 files=here"],
        ["web-1"],
      ]);
    },
  );
});

describe("a node that keeps its ID", () => {
  /** Returns a swarm whose node `web-1` has a label for the data of a service that has no task there. */
  const paused = (name: string) =>
    withService(
      swarmWith({ "web-1": { Availability: "pause", labels: labelsOf({ [name]: "here" }) } }),
      name,
    );
  /** Like `paused`, but the node takes tasks, and rejects those of the service. */
  function rejecting(name: string): FakeHost {
    const host = withService(swarmWith({ "web-1": { labels: labelsOf({ [name]: "here" }) } }), name);
    host.engine.specs.setState("shop_db", "rejected");
    return host;
  }

  test.each<[string, Lines]>([
    ["shop_rows", {}],
    [PATH, { missing: [PATH] }],
  ])("loses the label of %s if the node confirms its report", async (name, lines) => {
    expect(await fateOf(answering(rejecting(name), []), name, report(lines))).toBe("lost");
  });

  test("makes its service wait if it cannot be called", async () => {
    expect(await fateOf(paused("shop_rows"), "shop_rows", report({}))).toBe("unknown");
  });

  test.each<[string, () => FakeHost, DiskReport]>([
    ["has arrived since the report", () => answering(rejecting("shop_rows"), ["shop_rows"]), report({})],
    ["is empty", () => paused("shop_rows"), report({ empty: ["shop_rows"], new: ["shop_rows"] })],
    ["is not in an incomplete report", () => paused("shop_rows"), disk("web-1", { found: ["/tmp"] })],
    [
      "is in use",
      () => withService(swarmWith({ "web-1": { labels: { [ROWS]: "here" } } }), "shop_rows"),
      report({}),
    ],
  ])("keeps the label of a volume that %s", async (_, create, itsReport) => {
    const host = create();
    const { code, stderr } = await record(host, { DISKS: [itsReport] });
    expect([code, stderr, records(host)]).toEqual([0, "", ["web-1 shop_rows=here"]]);
  });

  test("loses the label of a service that is scaled to 0", async () => {
    const host = answering(swarmWith({ "web-1": { labels: { [ROWS]: "here" } } }), []);
    expect(await fateOf(withService(host, "shop_rows", "shop_db", 0), "shop_rows", report({}))).toBe("lost");
  });

  test.each([
    [false, ["web-1 shop_rows=here"]],
    [true, []],
  ])("has the label of a job's missing volume only until the first run: %s", async (hasRun, labels) => {
    const host = withJob(answering(swarmWith({ "web-1": { labels: { [ROWS]: "here" } } }), []), hasRun);
    expect(await record(host, { DISKS: [report({})] })).toMatchObject({ code: 0 });
    expect(records(host)).toEqual(labels);
  });

  test("is not compared with a report that was used before", async () => {
    const host = swarmWith();
    await record(host, { DISKS: [report({})] });
    Object.assign(host.engine.node("web-1").Spec.Labels ?? {}, { [ROWS]: "here" });
    const { stderr } = await record(answering(host, []), { DISKS: [report({})] });
    expect([stderr, records(host)]).toEqual(["", ["web-1 shop_rows=here"]]);
  });

  test("is named if a path is missing from its block volume", async () => {
    const host = swarmWith();
    host.engine.specs.add("shop_db", { mounts: ["/mnt/data/pg"], stack: "shop", on: ["web-1"] });
    await record(host, { DISKS: [report({ lasting: ["/mnt/data"] })] });
    host.engine.specs.setState("shop_db", "rejected");
    const DISKS = [report({ lasting: ["/mnt/data"], missing: ["/mnt/data/pg"] })];
    const { stderr } = await record(host, { DISKS, ASKED: "0 again" });
    expect(stderr).toContain("shop_db cannot start, as web-1 (host-web-1) no longer has /mnt/data/pg");
  });
});

describe("a service that waits for a volume", () => {
  const rows = ["shop_rows"];

  test.each<[string, Lines, boolean, Copies, string[]]>([
    ["was removed from the swarm", { found: rows }, false, {}, ["web-1 shop_rows=here"]],
    [
      "has written what a global service reads",
      { found: rows, written: rows },
      true,
      {},
      ["web-1 shop_rows=here"],
    ],
    [
      "has it on a block volume",
      { found: rows, empty: rows, lasting: ["volumes"] },
      true,
      {},
      ["web-1 shop_rows=here"],
    ],
    ["may have it only for a global service", { found: rows }, true, {}, ["web-1 shop_rows=web-1"]],
    ["has created it for a global service", { found: rows, new: rows }, true, {}, []],
    ["has an empty volume of a global service", { found: rows, empty: rows }, true, {}, []],
    ["has created it since its join", { found: rows, new: rows }, false, {}, ["web-1 shop_rows=web-1"]],
    ["has never lost its labels", { found: rows }, false, USED_BEFORE, ["web-1 shop_rows=web-1"]],
  ])("and a node that %s", async (_, lines, isRead, labels, expected) => {
    const host = withService(swarmWith({ "web-1": { labels } }), "shop_rows");
    if (isRead) host.engine.specs.add("reader", { mounts: [reading("shop_rows")], mode: GLOBAL });
    await record(host, { DISKS: [report(lines)] });
    expect(records(host)).toEqual(expected);
  });
});
