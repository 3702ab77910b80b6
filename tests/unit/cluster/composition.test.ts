/** A cluster in a program with other resources. The type checker is half of this test, so the programs have no casts. */
import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";
import {
  clusterFromStack,
  type ClusterOutputs,
  type DockerApiOutput,
  type NodeOutput,
  outputsOf,
  SwarmCluster,
} from "digitalocean-swarm";
import { swarmMocks, waitForProgram } from "digitalocean-swarm/testing";

import { isSecret, valueOf } from "../helpers/mocks";
import { OUTPUTS } from "../helpers/output-names";

/** Is `true` only if both types are the same. Neither `any` nor `unknown` is the same as another type. */
type Same<A, B> = 0 extends 1 & A ? false : [A, B] extends [B, A] ? true : false;

const newCluster = () =>
  new SwarmCluster("swarm", {
    region: "fra1",
    managers: { count: 1 },
    workers: { web: { count: 2, revision: "r2" }, idle: { count: 0 } },
    firewall: { sshFrom: ["192.0.2.7/32"] },
  });
const referencedCluster = () => clusterFromStack(new pulumi.StackReference("organization/swarm/dev"));

const ALERT = { alerts: {}, compare: "GreaterThan", description: "", type: "cpu", value: 90, window: "5m" };

beforeEach(() => pulumi.runtime.setMocks(swarmMocks()));

test.each([
  ["a cluster", newCluster],
  ["a cluster in another Pulumi stack", referencedCluster],
])("the droplet IDs of %s fit a load balancer, an alert and a database's firewall", async (_, make) => {
  const { workers, balancer, alert, firewall } = await waitForProgram(() => {
    const { workers }: Pick<ClusterOutputs, "workers"> = make();
    const ids = workers.apply(nodes => nodes.map(node => node.dropletId));
    return {
      workers,
      balancer: new digitalocean.LoadBalancer("web", { dropletIds: ids.apply(all => all.map(Number)) }),
      alert: new digitalocean.MonitorAlert("cpu", { ...ALERT, entities: ids }),
      firewall: new digitalocean.DatabaseFirewall("db", {
        clusterId: "db",
        rules: ids.apply(all => all.map(value => ({ type: "droplet", value }))),
      }),
    };
  });

  const nodes: NodeOutput[] = await valueOf(workers);
  const ids = nodes.map(({ dropletId }) => dropletId);
  expect(ids[0]).toMatch(/^\d+$/);
  expect((await valueOf(balancer.dropletIds)).map(String)).toEqual(ids);
  expect(await valueOf(alert.entities)).toEqual(ids);
  expect((await valueOf(firewall.rules)).map(({ value }) => value)).toEqual(ids);
});

test("`outputsOf` has the cluster's types, and exactly its outputs", async () => {
  const cluster = await waitForProgram(newCluster);
  const outputs = outputsOf(cluster);
  const referenced = outputsOf(referencedCluster());
  const exported: Record<string, unknown> = outputs;

  true satisfies Same<typeof outputs.sshPort, pulumi.Output<number>>;
  true satisfies Same<typeof outputs.managers, SwarmCluster["managers"]>;
  true satisfies Same<typeof outputs.dockerApi, DockerApiOutput | undefined>;
  true satisfies Same<typeof referenced.unlockKey, pulumi.Output<string | undefined>>;
  true satisfies Same<Extract<keyof typeof outputs, "access" | "resources" | "urn">, never>;
  expect(Object.keys(exported).sort()).toEqual([...OUTPUTS].sort());
  expect(await valueOf(referenced.sshPort)).toBe(22);
  expect(outputs.managers).toBe(cluster.managers);
});

test("the firewall, the tag and the droplets are those of the outputs", async () => {
  const cluster = await waitForProgram(newCluster);
  const { firewall, tag, droplets, dropletsByPool } = cluster.resources;
  const idsOf = (list: digitalocean.Droplet[] = []) => valueOf(pulumi.all(list.map(({ id }) => id)));
  const nodes = [...(await valueOf(cluster.managers)), ...(await valueOf(cluster.workers))];
  const [manager, ...workers] = nodes.map(({ dropletId }) => dropletId);

  expect(await valueOf(firewall.id)).toBe(await valueOf(cluster.firewallId));
  expect(await valueOf(tag.name)).toBe(await valueOf(cluster.tag));
  expect(await idsOf(droplets)).toEqual([manager, ...workers]);
  expect(await idsOf(dropletsByPool.manager)).toEqual([manager]);
  expect(await idsOf(dropletsByPool.web)).toEqual(workers);
  expect(dropletsByPool.idle).toEqual([]);
  // The user data contains the pool's private host key.
  expect(await Promise.all(droplets.map(({ userData }) => isSecret(userData)))).toEqual([true, true, true]);
  ({ dependsOn: droplets }) satisfies pulumi.ResourceOptions;
  ({ dependsOn: [firewall, tag] }) satisfies pulumi.ResourceOptions;
});

// Pulumi stores every field of a resource that a program exports.
test("a program that exports the whole cluster does not export the cluster's resources", async () => {
  const cluster = await waitForProgram(newCluster);
  const fields = Object.keys(cluster).filter(key => !key.startsWith("__"));
  const outputs = [...OUTPUTS, "access", "dockerApi", "sshProxy", "unlockKey", "urn"];
  expect(outputs).toEqual(expect.arrayContaining(fields));
});
