import * as digitalocean from "@pulumi/digitalocean";

import { SwarmCluster } from "../../components";
import { CLUSTER, makeCluster, ONE_NODE } from "./helpers/cluster";
import { quiet, type Recording, RUNNING, startRecording } from "./helpers/mocks";

/** Asserts that every one of the resources `later` began after every one of `earlier` had ended. */
function expectOrder(world: Recording, earlier: RegExp, later: RegExp): void {
  const label = ({ type, name }: { type: string; name: string }) => `${type.split(":").at(-1) ?? ""} ${name}`;
  const first = world.resources.filter(one => earlier.test(label(one)));
  const second = world.resources.filter(one => later.test(label(one)));
  expect(first.length).toBeGreaterThan(0);
  expect(second.length).toBeGreaterThan(0);
  for (const one of first)
    for (const other of second)
      expect({
        earlier: label(one),
        later: label(other),
        inOrder: one.finished < other.started,
      }).toMatchObject({ inOrder: true });
}

// The earlier resource is made slow, so that one that does not wait for it overtakes it.
test.each<[string, string[], RegExp, RegExp]>([
  ["no droplet is made before the firewall", ["demo"], /^Firewall/, /^Droplet/],
  [
    "no bootstrap runs before its droplet is there",
    ["demo-manager-0"],
    /^Droplet demo-manager-0/,
    /bootstrap$/,
  ],
  ["no node joins before bootstrap", ["demo-bootstrap"], /bootstrap$/, /-join$/],
  [
    "no manager is promoted before it joined",
    ["demo-manager-2-join"],
    /manager-\d-join$/,
    /manager-reconcile$/,
  ],
  ["no worker is reconciled before it joined", ["demo-web-1-join"], /web-\d-join$/, /web-reconcile$/],
  [
    "nothing is reconciled before manager 0 joined",
    ["demo-manager-0-join"],
    /manager-0-join$/,
    /(web|manager)-reconcile$/,
  ],
])("%s", async (_, slow, earlier, later) => {
  const world = await makeCluster({}, { slow });
  expectOrder(world, earlier, later);
});

test("a new cluster's reserved IP is assigned while the first manager boots", async () => {
  const world = await makeCluster(ONE_NODE, { slow: ["demo-bootstrap"] });
  const assignment = world.get("demo-control", "ReservedIpAssignment");
  expect(assignment.finished).toBeLessThan(world.get("demo-bootstrap").finished);
});

test("a reserved IP that may lead to a droplet that is there waits until the first manager is in the swarm", async () => {
  const answers = RUNNING;
  // A new first manager may have the address of the one that created the swarm.
  const replaced = { slow: ["demo-manager-0-join"], bornOn: "demo-manager-0-old" };
  expectOrder(
    await makeCluster(ONE_NODE, { answers, ...replaced }),
    /manager-0-join$/,
    /^ReservedIpAssignment/,
  );
  const first = await makeCluster(ONE_NODE, { answers, slow: ["demo-bootstrap"] });
  expectOrder(first, /bootstrap$/, /^ReservedIpAssignment/);
});

test("the reserved IP's assignment blocks nothing on a new cluster", async () => {
  const world = await makeCluster({}, { slow: ["demo-control"] });
  const assignment = world.get("demo-control", "ReservedIpAssignment");
  for (const one of world.commands())
    expect([one.name, one.dependencies.includes("ReservedIpAssignment demo-control")]).toEqual([
      one.name,
      false,
    ]);
  for (const name of ["demo-manager-reconcile", "demo-web-reconcile"])
    expect(world.get(name).finished).toBeLessThan(assignment.finished);
});

test.each(["demo-control", "demo-bootstrap"])(
  "resources that use controlEndpoint or dockerHost wait until the swarm responds there, if %s is slow",
  async slow => {
    const world = await startRecording({ slow: [slow] });
    const cluster = new SwarmCluster("demo", { ...CLUSTER, ...ONE_NODE });
    new digitalocean.Tag("user-of-endpoint", { name: cluster.controlEndpoint });
    new digitalocean.Tag("user-of-host", { name: cluster.dockerHost });
    await quiet();
    expectOrder(world, /^ReservedIpAssignment|bootstrap$/, /^Tag user/);
  },
);

test("a slow worker does not delay the managers", async () => {
  const world = await makeCluster({}, { slow: ["demo-web-1"] });
  expect(world.get("demo-manager-reconcile").finished).toBeLessThan(world.get("demo-web-1-join").started);
});

test("nodes join in parallel", async () => {
  const joins = ["manager-1", "manager-2", "web-0", "web-1"].map(node => `demo-${node}-join`);
  const world = await makeCluster({}, { slow: joins });
  const found = joins.map(name => world.get(name));
  expect(Math.max(...found.map(one => one.started))).toBeLessThan(
    Math.min(...found.map(one => one.finished)),
  );
});
