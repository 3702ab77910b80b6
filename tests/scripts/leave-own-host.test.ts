import { permit, PIN, ROWS, swarmWith } from "./helpers/data-host";
import type { FakeHost } from "./helpers/fake-host";

const leave = (host: FakeHost, OWN_HOST: "kept" | "may-be-deleted" = "kept") =>
  host.run("leave", { CLUSTER: "the-cluster", GENERATION: 0, NODE_ID: "web-0", DRAIN_SECONDS: 5, OWN_HOST });
const withRows = (copy = "here") => swarmWith({ "web-0": { labels: { [ROWS]: copy } } });

test("a volume that no service uses does not keep a host that keeps its disk", async () => {
  const host = withRows();
  const { code, stdout, stderr } = await leave(host);
  expect([code, stdout, host.hasNode("web-0")]).toEqual([0, "removed\n", false]);
  expect(stderr).not.toMatch(/droplet|deleted/);
  // A repeated removal reports the same, so that the host is still cleaned.
  expect(await leave(host)).toMatchObject({ code: 0, stdout: "removed\n" });
});

test("a copy does not keep the host if its service uses another copy", async () => {
  const host = swarmWith({
    "web-0": { labels: { [ROWS]: "web-0" } },
    "web-1": { labels: { [ROWS]: "here" } },
  });
  host.engine.specs.add("db", { mounts: ["shop_rows"], constraints: [PIN], on: ["web-1"] });
  expect(await leave(host)).toMatchObject({ code: 0, stdout: "removed\n" });
});

test.each([
  ["a service's data", "kept", /services would start without their data[^]*shop_rows, of the service db/],
  ["any volume of a machine that Pulumi may delete", "may-be-deleted", /would be lost[^]*shop_rows/],
] as const)("%s keeps the host, with advice that works without a cluster", async (_, fate, reason) => {
  const host = withRows();
  if (fate === "kept") host.engine.specs.add("db", { mounts: ["shop_rows"] });
  const { code, stdout, stderr } = await leave(host, fate);
  expect([code, stdout, host.engine.node("web-0").Spec.Availability]).toEqual([1, "", "active"]);
  expect(stderr).toMatch(reason);
  expect(stderr).not.toMatch(/droplet|digitalocean-swarm volumes/);

  await permit(host, ["shop_rows"]);
  expect(await leave(host, fate)).toMatchObject({ code: 0, stdout: "removed\n" });
});

test("a node that is listed under a new name is neither removed nor reported as removed", async () => {
  const host = swarmWith({ "web-0": { labels: { "digitalocean-swarm.node": "renamed" } } });
  expect(await leave(host)).toMatchObject({ code: 0, stdout: "" });
  expect(host.hasNode("web-0")).toBe(true);
});
