import { FakeHost } from "./helpers/fake-host";

/** The input for a node of the swarm's first generation, whose host is being deleted. */
const VARIABLES = { CLUSTER: "the-cluster", GENERATION: 0, NODE_ID: "gone", DRAIN_SECONDS: 1 };
const REFUSED = { code: 1, stderr: expect.stringContaining("error: web-0 may have data") as string };
const LEFT = { code: 0, stdout: "", stderr: "web-0: left the swarm\n" };

describe("if the control host is of a later generation, a node that leaves", () => {
  const later = (cluster?: string) =>
    new FakeHost().manager(cluster).node("gone").write("state/membership", "1 again\n");

  test("needs a record if its swarm was given up for another", async () => {
    const host = later("another");
    expect(await host.run("leave", VARIABLES)).toMatchObject(REFUSED);
    expect(host.engine.changes).toEqual([]);
  });

  test("needs a record if the control host was restored from its backup, and so has its node ID", async () => {
    const host = later().is({ nodeId: "gone" });
    expect(await host.run("leave", VARIABLES)).toMatchObject(REFUSED);
    expect(host.engine.changes).toEqual([]);
  });

  test("leaves as usual if its swarm was kept, and has no leader for a moment", async () => {
    const host = later().is({ hasLeader: false });
    host.engine.when(/^GET \/swarm/, times => times === 2 && host.is({ hasLeader: true }));
    expect(await host.run("leave", VARIABLES)).toEqual(LEFT);
  });

  test("fails if no leader says which swarm it is", async () => {
    const host = later().is({ hasLeader: false });
    const { code, stderr } = await host.run("leave", VARIABLES);
    expect(code).toBe(1);
    expect(stderr).toMatch(/error: this host \(the-host\) sees no leader\. .*\n$/);
    expect(host.engine.changes).toEqual([]);
  });
});

test.each<[string, string, number]>([
  ["nothing", "", 0],
  ["an empty line", "\n", 0],
  ["the same later generation", "2\n", 2],
  ["an earlier generation", "1\n", 2],
])("another swarm is an error if the control host has noted %s", async (_, mark, GENERATION) => {
  const host = new FakeHost().manager("another").node("gone");
  if (mark) host.write("state/membership", mark);
  const { code, stderr } = await host.run("leave", { ...VARIABLES, GENERATION });
  expect(code).toBe(1);
  expect(stderr).toMatch(/belongs to swarm another, not to the-cluster; nothing was changed/);
  expect(host.engine.changes).toEqual([]);
});
