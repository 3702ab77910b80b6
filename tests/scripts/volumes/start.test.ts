/** The wait for the services of restored or imported data. */
import { PIN, ROWS, swarmWith } from "../helpers/data-host";
import type { FakeHost } from "../helpers/fake-host";
import type { Fate } from "../helpers/fake-services";
import { talk } from "../helpers/talk";

function withDatabase(fate: Fate, constraints: string[] = []): FakeHost {
  const host = swarmWith({ "web-0": { labels: { [ROWS]: "here" } } });
  host.engine.specs.fateOf = () => fate;
  host.engine.specs.add("shop_db", { mounts: ["shop_rows"], constraints: [PIN, ...constraints] });
  return host;
}

/** Ends the first `count` tasks, each at the next look. The swarm replaces each task at once. */
function endTasks({ engine }: FakeHost, count: number, Status: object): void {
  engine.when(/^GET \/tasks/, times => {
    const task = engine.specs.tasks.at(-1);
    if (task && times > 1 && engine.specs.tasks.length <= count)
      Object.assign(task, { DesiredState: "shutdown", Status, age: 4 });
  });
}

const answersOf = async (host: FakeHost) =>
  (await talk(host, { action: "await-users", names: ["shop_rows"] })).answers;
const WAITING = { progress: "waiting for shop_db to start" };

test("a server that runs is no failure", async () => {
  expect(await answersOf(withDatabase("runs"))).toEqual([WAITING, { failures: [] }]);
});

test("a server that never becomes healthy is a failure", async () => {
  expect(await answersOf(withDatabase("unhealthy"))).toEqual([
    WAITING,
    { failures: ["shop_db: it is not healthy after 600 s"] },
  ]);
});

test.each([
  [5, []],
  [Infinity, ["shop_db: task: non-zero exit (1)"]],
])("a server that crashes %d times has the failures %j", async (crashes, failures) => {
  const host = withDatabase("runs");
  endTasks(host, crashes, { State: "failed", Err: "task: non-zero exit (1)" });
  expect(await answersOf(host)).toEqual([WAITING, { failures }]);
});

test("a server that still waits for other data is not awaited", async () => {
  const host = withDatabase("runs", ["node.labels.digitalocean-swarm.data.volume.shop_files==here"]);
  expect(await answersOf(host)).toEqual([
    { progress: "shop_db is not checked, because shop_db has no node yet" },
    { failures: [] },
  ]);
});

test("a missing image is only a warning, because no container has seen the data", async () => {
  const host = withDatabase("unhealthy");
  endTasks(host, Infinity, { State: "rejected", Err: "No such image" });
  expect(await answersOf(host)).toEqual([
    WAITING,
    { progress: "warning: Docker cannot start shop_db: No such image" },
    { failures: [] },
  ]);
});
