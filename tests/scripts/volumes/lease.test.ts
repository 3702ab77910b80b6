/** The services that a `volumes` command has stopped start again, unless their data is half replaced. */
import type { SwarmView } from "../../../commands/inspect/swarm";
import { DATA, PIN, records, ROWS, swarmWith } from "../helpers/data-host";
import { refuse } from "../helpers/engine-objects";
import { type FakeHost, SCRIPTS } from "../helpers/fake-host";
import { talk } from "../helpers/talk";

const FILES = `${DATA}.volume.shop_files`;
const MOVE = { action: "move", name: "shop_rows", to: "host-web-1", source: "" };
const EXPORT = { action: "export", name: "shop_rows", source: "", stop: true };
const swapOf = (...names: string[]) => ({ action: "stop-for-swap", places: { "host-web-0": names } });
const SWAP_BOTH = swapOf("shop_rows", "shop_files");
const UPDATE = /^POST .*\/update/;
const TIMER = `from backups.leases import end_orphaned_leases\nend_orphaned_leases("manager-0", is_leader=True)`;

/** Returns a swarm whose database is on web-0. `inodes` is what that node reports for each name. */
function shop(inodes: Record<string, number | null> = {}, more: Record<string, string> = {}): FakeHost {
  const host = swarmWith({ "web-0": { labels: { [ROWS]: "here", [FILES]: "here", ...more } } });
  host.engine.specs.add("shop_db", { mounts: ["shop_rows"], constraints: [PIN] });
  host.engine.asks.answers.set("web-0", (_, [names]) =>
    (names as string[]).map(name => (name in inodes ? inodes[name] : 1)),
  );
  return host.is({ nodeId: "manager-0" });
}

const placeOf = (host: FakeHost) => host.engine.specs.placesOf("shop_db").join();
const leasesOf = ({ engine }: FakeHost) =>
  Object.keys(engine.swarm.Spec.Labels ?? {}).filter(key => key.includes(".lease."));

async function runTimer(host: FakeHost): Promise<string> {
  host.write("timer.py", TIMER);
  const { code, stderr } = await host.bash(["-c", "python3 -ES timer.py"], "", { PYTHONPATH: SCRIPTS });
  expect({ code, stderr }).toMatchObject({ code: 0 });
  return stderr;
}

/** Runs a request, and kills its script once the services have stopped. */
async function killWhileStopped(host: FakeHost, request: object): Promise<void> {
  let isKilled = false;
  host.engine.when(/./, () => {
    if (isKilled || placeOf(host)) return;
    isKilled = true;
    host.kill();
    return refuse("killed");
  });
  await talk(host, request, ...wordsFor(request));
  host.engine.forget();
  expect(placeOf(host)).toBe("");
}

const wordsFor = (request: object) => ("places" in request ? ["done"] : ["go", "done"]);

test.each<[string, object, boolean]>([
  ["an export", EXPORT, false],
  ["a restore", swapOf("shop_rows"), false],
  ["a move", MOVE, false],
  ["a move that goes back", MOVE, true],
])(
  "after whichever change %s is killed, the timer leaves one current copy, on which the service runs",
  async (_, request, goesBack) => {
    let stops = 0;
    for (let last = 1, isKilled = true; isKilled; last++) {
      const host = shop();
      if (goesBack) host.engine.specs.rejecting.add("web-1");
      isKilled = false;
      host.engine.when(UPDATE, times => {
        if (times !== last) return;
        isKilled = true;
        host.kill();
      });
      await talk(host, request, ...wordsFor(request));
      host.engine.forget();
      if (records(host).join().includes("held")) stops++;

      host.engine.specs.rejecting.clear();
      await runTimer(host);
      const current = records(host).filter(record => /shop_rows=(held:)?here/.test(record));
      expect([last, current, leasesOf(host)]).toEqual([last, [`${placeOf(host)} shop_rows=here`], []]);
    }
    expect(stops).toBeGreaterThan(0);
  },
  120_000,
);

test("the timer removes the constraint that has stopped a global service", async () => {
  const host = shop();
  host.engine.specs.add("reader", { mounts: ["shop_rows"], mode: { Global: {} }, on: ["web-0"] });
  host.engine.when(/^POST \/services\/reader\/update/, () => host.kill());
  await talk(host, swapOf("shop_rows"), "done");
  host.engine.forget();
  expect(host.engine.specs.constraintsOf("reader")).toEqual([`node.labels.${ROWS}!=held:here`]);

  await runTimer(host);
  expect(host.engine.specs.constraintsOf("reader")).toEqual([]);
});

test("the timer leaves the lease of a running command alone", async () => {
  const host = shop();
  await killWhileStopped(host, EXPORT);
  await runTimer(await host.heldLock());
  expect(placeOf(host)).toBe("");
});

test.each([
  ["ready", ""],
  ["unknown", ""],
  ["down", "web-0"],
] as const)(
  "if the command's manager is %s, the leader lets the service run on '%s'",
  async (State, place) => {
    const host = shop();
    await killWhileStopped(host, EXPORT);
    host.engine.node("manager-0").Status.State = State;
    await runTimer(host.is({ nodeId: "manager-1" }));
    expect(placeOf(host)).toBe(place);
  },
);

test.each([EXPORT, MOVE])("$action fails if the services were started during the copy", async request => {
  const host = shop();
  host.engine.when(
    /^GET/,
    () => void Object.assign(host.engine.node("web-0").Spec.Labels ?? {}, { [ROWS]: "here" }),
  );
  expect((await talk(host, request, "go", "done")).stderr).toMatch(/were started during the copy/);
  expect(records(host)).toContain("web-0 shop_rows=here");
});

describe("an interrupted restore", () => {
  const inner = `${DATA}.hex.${Buffer.from("/srv/db").toString("hex")}`;
  const outer = `${DATA}.hex.${Buffer.from("/srv").toString("hex")}`;

  test.each<[string, string[], Record<string, number | null>, boolean]>([
    ["no volume", ["shop_files"], {}, true],
    ["both volumes", ["shop_files"], { shop_rows: 2, shop_files: 2 }, true],
    ["one of two volumes", ["shop_files"], { shop_rows: 2 }, false],
    ["a path, with its inner data back in place", ["/srv"], { shop_rows: 2, "/srv": 2 }, true],
    ["a path, without its inner data", ["/srv"], { shop_rows: 2, "/srv": 2, "/srv/db": null }, false],
  ])("that has swapped %s", async (_, others, swapped, starts) => {
    const inodes = {};
    const host = shop(inodes, { [inner]: "here", [outer]: "here" });
    await killWhileStopped(host, swapOf("shop_rows", ...others));
    Object.assign(inodes, swapped);
    await runTimer(host);
    expect(placeOf(host)).toBe(starts ? "web-0" : "");
  });

  test("waits for a node that does not respond", async () => {
    const host = shop();
    await killWhileStopped(host, SWAP_BOTH);
    host.engine.asks.answers.clear();
    expect(await runTimer(host)).toMatch(/stay stopped until their data can be checked/);
    expect(placeOf(host)).toBe("");

    host.engine.asks.answers.set("web-0", () => [1, 1]);
    await runTimer(host);
    expect(placeOf(host)).toBe("web-0");
  });

  test.each<[string, object, string[]]>([
    ["the same restore", SWAP_BOTH, ["done"]],
    ["a move to the same node", { ...MOVE, to: "host-web-0" }, []],
  ])("whose CLI is killed between two swaps stays stopped until %s", async (_, advised, words) => {
    const inodes: Record<string, number> = {};
    const host = shop(inodes);
    host.engine.when(/^POST \/nodes/, () => void (inodes.shop_rows = 2));
    await talk(host, SWAP_BOTH);
    await runTimer(host);
    await talk(host, EXPORT, "go", "done");
    await talk(host, SWAP_BOTH);
    expect(placeOf(host)).toBe("");
    const [view] = (await talk(host, { action: "status" })).answers as SwarmView[];
    expect(JSON.stringify(view?.violations)).toMatch(/only a part of their data.*same `volumes restore`/);

    expect(await talk(host, advised, ...words)).toMatchObject({ code: 0 });
    expect(placeOf(host)).toBe("web-0");
  });
});
