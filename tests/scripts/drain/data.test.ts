import { PIN, records, ROWS, swarmWith } from "../helpers/data-host";
import type { FakeHost } from "../helpers/fake-host";

const ROLLOUT = {
  CLUSTER: "the-cluster",
  VERSION: "any",
  DAEMON: "new",
  MAINTENANCE: "",
  NAMES: "web-0",
  READY_SECONDS: 5,
  DRAIN_SECONDS: 5,
};
const POOL = {
  CLUSTER: "the-cluster",
  ROLE: "worker",
  READY_SECONDS: 5,
  LISTEN_PORT: 2377,
  DATA_PATH_PORT: 0,
  RECONCILE: "",
} as const;
const entry = (id: string, availability: "active" | "drain" = "active") => ({
  id,
  name: id,
  availability,
  labels: {},
});

describe.each<[string, (host: FakeHost) => ReturnType<FakeHost["run"]>]>([
  ["a rollout", host => host.run("rollout", ROLLOUT)],
  [
    "`availability: drain`",
    host => host.run("reconcile-pool", { ...POOL, ROSTER: [entry("web-0", "drain"), entry("web-1")] }),
  ],
])("%s", (_, drain) => {
  test("pins the service of a stack first, and says that it is down", async () => {
    const host = swarmWith();
    host.engine.specs.add("shop_db", { mounts: ["shop_rows"], stack: "shop" });
    const { code, stderr } = await drain(host);
    expect(stderr).toContain(
      "warning: shop_db stays on the node that has shop_rows, so the service is down while web-0 (host-web-0) is drained",
    );
    expect([code, host.engine.specs.constraintsOf("shop_db"), host.engine.specs.placesOf("shop_db")]).toEqual(
      [0, [PIN], []],
    );
  });

  test("stops for a service that was made by hand, and has the command that pins it", async () => {
    const host = swarmWith();
    host.engine.specs.add("own", { mounts: ["shop_rows"] });
    const { code, stderr } = await drain(host);
    expect(stderr).toContain(`docker service update --detach --constraint-add ${PIN} own`);
    expect([code, records(host), host.engine.specs.placesOf("own")]).toEqual([
      1,
      ["web-0 shop_rows=here"],
      ["web-0"],
    ]);
  });

  test("waits for a running one-off, and drains nothing if it does not finish", async () => {
    const host = swarmWith();
    host.engine.specs.add("migrate", { labels: { "digitalocean-swarm.lifecycle": "one-off" } });
    const { code, stderr } = await drain(host);
    expect(stderr).toMatch(/waited 5 s for migrate to finish\n.*migrate is a one-off that is still running/);
    expect([code, host.engine.changes]).toEqual([1, []]);
  });

  test("goes on for one that fits its node alone, and warns of several replicas", async () => {
    const host = swarmWith();
    host.engine.specs.add("own", { mounts: ["rows"], constraints: ["node.hostname==host-web-0"] });
    host.engine.specs.add("many", { mounts: ["uploads"], on: ["web-0", "web-1"] });
    const { code, stderr } = await drain(host);
    expect([code, stderr]).toEqual([0, expect.stringContaining("warning: many has several replicas")]);
  });
});

test("a dead node with data stays in the swarm when its pool is reconciled, and one without does not", async () => {
  const dead = { State: "down", Role: "manager", Reachability: "unreachable" } as const;
  const host = swarmWith({ "web-2": { ...dead, labels: { [ROWS]: "here" } }, "web-3": dead });
  await host.run("reconcile-pool", { ...POOL, ROSTER: [entry("web-0"), entry("web-1")] }, { node: "web" });
  expect([host.engine.node("web-2").Spec.Role, host.hasNode("web-3")]).toEqual(["worker", false]);
});
