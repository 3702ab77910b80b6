/** The manager's part of the command `volumes`. Each run gets all that the command would say, at once. */
import * as path from "node:path";

import { DATA, PIN, records, ROWS, swarmWith } from "./data-host";
import type { NodeState } from "./engine-objects";
import { type FakeHost, SCRIPTS } from "./fake-host";

const MOVE = { action: "move", name: "shop_rows", to: "host-web-1", source: "" };

async function talk(host: FakeHost, request: object, ...words: string[]) {
  host.write("main.py", "import volumes\nvolumes.main()");
  const PYTHONPATH = [SCRIPTS, path.join(__dirname, "../../commands/volumes/scripts")].join(":");
  const { code, stdout, stderr } = await host.bash(
    ["-c", "python3 -ES main.py"],
    [JSON.stringify(request), ...words, ""].join("\n"),
    { PYTHONPATH },
  );
  return {
    code,
    stderr,
    answers: stdout
      .split("\n")
      .filter(Boolean)
      .map(line => JSON.parse(line) as unknown),
  };
}

function withDatabase(constraints: string[] = [], nodes: Record<string, NodeState> = {}): FakeHost {
  const host = swarmWith({ "web-0": { labels: { [ROWS]: "here" } }, ...nodes });
  host.engine.specs.add("shop_db", { mounts: ["shop_rows"], constraints: [...constraints, PIN] });
  return host;
}
const state = (host: FakeHost) => [
  ...records(host),
  `runs on ${host.engine.specs.placesOf("shop_db").join()}`,
];

test("a move stops the service, and starts it on the new copy", async () => {
  const host = withDatabase();
  const places = new Set<string>();
  host.engine.when(/./, () => void places.add(host.engine.specs.placesOf("shop_db").join()));
  expect((await talk(host, MOVE, "go", "", "done")).answers).toEqual([
    { from: "host-web-0", names: ["shop_rows"], overwrites: [] },
    { stopped: ["shop_db"] },
    { excluded: [], failures: [], wentBack: false },
  ]);
  expect([...places]).toEqual(["web-0", "", "web-1"]);
  expect(state(host)).toEqual(["web-0 shop_rows=moved", "web-1 shop_rows=here", "runs on web-1"]);
});

test("if the command ends before it is done, the service runs on the old copy, and the next move goes through", async () => {
  const host = withDatabase();
  expect(await talk(host, MOVE, "go")).toMatchObject({ code: 1 });
  expect(state(host)).toEqual(["web-0 shop_rows=here", "web-1 shop_rows=incoming", "runs on web-0"]);
  expect((await talk(host, MOVE, "go", "done")).answers[0]).toMatchObject({ overwrites: ["shop_rows"] });
});

test("if the service fails on the new node, it goes back", async () => {
  const host = withDatabase();
  host.engine.specs.rejecting.add("web-1");
  expect((await talk(host, MOVE, "go", "done")).answers[2]).toMatchObject({
    failures: ["shop_db: No such image"],
    wentBack: true,
  });
  expect(state(host)).toEqual(["web-0 shop_rows=here", "web-1 shop_rows=moved", "runs on web-0"]);
});

test("a service whose constraints exclude the new node stays stopped", async () => {
  const host = withDatabase(["node.hostname==host-web-0"]);
  expect((await talk(host, MOVE, "go", "done")).answers[2]).toMatchObject({
    excluded: ["shop_db"],
    wentBack: false,
  });
  expect(state(host)).toEqual(["web-0 shop_rows=moved", "web-1 shop_rows=here", "runs on "]);
});

test("all data of the services goes along, and a service that was made by hand is pinned", async () => {
  const host = withDatabase();
  host.engine.specs.add("own", { mounts: ["shop_rows", "files"] });
  expect((await talk(host, MOVE, "go", "done")).answers[0]).toMatchObject({ names: ["shop_rows", "files"] });
  expect(host.engine.specs.placesOf("own")).toEqual(["web-1"]);
});

test.each<[string, Record<string, NodeState>, object, RegExp]>([
  ["an unknown name", {}, { name: "rows" }, /no node has a record of rows/],
  ["a node that is down", { "web-1": { State: "down" } }, {}, /host-web-1 is down/],
  ["a node without the data", {}, { source: "host-manager-0" }, /host-manager-0 has no shop_rows/],
])("a move is refused for %s", async (_, nodes, more, reason) => {
  const host = withDatabase([], nodes);
  expect((await talk(host, { ...MOVE, ...more }, "go", "done")).stderr).toMatch(reason);
  expect(host.engine.changes).toEqual([]);
});

test.each<[string, Record<string, NodeState>]>([
  ["releases a copy that is still held", { "web-1": { labels: { [ROWS]: "held:here" } } }],
  [
    "chooses one of two copies",
    { "web-0": { labels: { [ROWS]: "web-0" } }, "web-1": { labels: { [ROWS]: "web-1" } } },
  ],
])("a move to where the data is %s", async (_, nodes) => {
  const host = withDatabase([], { "web-0": {}, ...nodes });
  expect((await talk(host, MOVE)).answers).toEqual([{ isThere: true, old: [] }]);
  expect(host.engine.specs.placesOf("shop_db")).toEqual(["web-1"]);
});

test.each<[string, NodeState]>([
  ["is gone", {}],
  [
    "is down, and no longer in the program",
    { State: "down", labels: { [ROWS]: "here", [`${DATA}.retiring`]: "true" } },
  ],
])("an import starts a service whose node %s, but only when it is complete", async (_, lost) => {
  const host = withDatabase([], { "web-0": lost });
  const request = { action: "import", name: "shop_rows", to: "host-web-1" };
  await talk(host, request, "go");
  expect(state(host).slice(-2)).toEqual(["web-1 shop_rows=incoming", "runs on "]);
  await talk(host, request, "go", "done");
  expect(state(host).slice(-2)).toEqual(["web-1 shop_rows=here", "runs on web-1"]);
});

test("a look changes nothing, and has what is not recorded yet", async () => {
  const host = swarmWith();
  host.engine.specs.add("own", { mounts: ["rows"] });
  const copy = {
    name: "rows",
    hostname: "host-web-0",
    services: ["own"],
    isPinned: false,
    outlivesNode: false,
    holdsNode: true,
  };
  expect((await talk(host, { action: "look" })).answers).toMatchObject([{ copies: [copy], missed: [] }]);
  expect(host.engine.changes).toEqual([]);
});
