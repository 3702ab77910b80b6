/** Each value of the mocks passes the validation of the arguments that take such a value. */
import { serialize } from "node:v8";

import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import { clusterFromStack, Swarm, SwarmCluster, SwarmIngress, SwarmStack } from "digitalocean-swarm";
import { swarmMocks, waitForProgram } from "digitalocean-swarm/testing";

import { quiet, stopTracing, valueOf } from "../helpers/mocks";

type Args = ConstructorParameters<typeof SwarmCluster>[1];

const region = "fra1";
const sshFrom = ["192.0.2.7/32"];
const cluster = (args: Partial<Args> = {}, name = "swarm") =>
  new SwarmCluster(name, { region, managers: { count: 1 }, firewall: { sshFrom }, ...args });
const withVolume = (data: object) => cluster({ workers: { db: { count: 1, volumes: { data } } } });
const withRule = (rule: object) =>
  cluster({ firewall: { sshFrom, inbound: [{ ports: "80/tcp", ...rule }] } });

const keyPair = () => new tls.PrivateKey("team", { algorithm: "ED25519" });
const accountKey = () => new digitalocean.SshKey("team", { publicKey: keyPair().publicKeyOpenssh });
const droplet = () => new digitalocean.Droplet("mine", { image: "debian-13-x64", size: "s-1vcpu-1gb" });
const reservedIp = () => new digitalocean.ReservedIp("mine", { region });
const named = { name: "mine" };

function besideCluster(
  other: Pick<SwarmCluster, "vpcId" | "vpcRange" | "tag" | "controlEndpoint" | "sshHostKey">,
) {
  const inbound = [{ ports: "80/tcp", tags: [other.tag], addresses: [other.vpcRange] }];
  const proxy = { host: other.controlEndpoint, hostKey: other.sshHostKey };
  return cluster({ vpc: { id: other.vpcId }, firewall: { sshFrom, inbound }, ssh: { proxy } });
}

const PROGRAMS: Record<string, () => unknown> = {
  "a project": () => cluster({ project: new digitalocean.Project("notes", {}).id }),
  "a project that is looked up": () => cluster({ project: digitalocean.getProjectOutput(named).id }),
  "a VPC": () => cluster({ vpc: { id: new digitalocean.Vpc("mine", { region }).id } }),
  "a VPC that is looked up": () => cluster({ vpc: { id: digitalocean.getVpcOutput(named).id } }),
  "a reserved IP's address": () => cluster({ reservedIp: reservedIp().ipAddress }),
  "a reserved IP's ID": () => cluster({ reservedIp: reservedIp().id }),
  "a tag": () => {
    const { id, name } = new digitalocean.Tag("mine", {});
    return cluster({ tags: [id], managers: { count: 1, tags: [name] } });
  },
  "a volume": () => withVolume({ existing: new digitalocean.Volume("mine", { region, size: 10 }).id }),
  "a volume that is looked up": () => withVolume({ existing: digitalocean.getVolumeOutput(named).id }),
  "a snapshot": () =>
    withVolume({ size: 10, snapshot: new digitalocean.VolumeSnapshot("mine", { volumeId: "any" }).id }),
  "a snapshot that is looked up": () =>
    withVolume({ size: 10, snapshot: digitalocean.getVolumeSnapshotOutput(named).id }),
  "a load balancer": () => {
    const { id, ip } = new digitalocean.LoadBalancer("mine", { region });
    return withRule({ loadBalancers: [id], addresses: [pulumi.interpolate`${ip}/32`] });
  },
  "a load balancer that is looked up": () =>
    withRule({ loadBalancers: [digitalocean.getLoadBalancerOutput(named).id] }),
  "a key pair": () => {
    const { publicKeyOpenssh, privateKeyOpenssh } = keyPair();
    return cluster({ ssh: { publicKey: publicKeyOpenssh, privateKey: privateKeyOpenssh } });
  },
  "an SSH key": () => {
    const { id, fingerprint } = accountKey();
    return cluster({ ssh: { additionalKeys: [id, fingerprint] } });
  },
  "an SSH key that is looked up": () =>
    cluster({ ssh: { additionalKeys: [digitalocean.getSshKeyOutput(named).fingerprint] } }),
  "a bastion": () =>
    cluster({ ssh: { proxy: { host: droplet().ipv4Address, hostKey: keyPair().publicKeyOpenssh } } }),
  "a bucket and its key": () => {
    const { name: bucket, endpoint } = new digitalocean.SpacesBucket("mine", { region });
    const { accessKey, secretKey } = new digitalocean.SpacesKey("mine", {});
    const login = { accessKeyId: accessKey, secretAccessKey: secretKey };
    const url = pulumi.interpolate`https://${endpoint}`;
    return cluster({
      volumeBackups: { bucket, endpoint: url, ...login, password: "a long made-up password" },
    });
  },
  "another cluster": () => besideCluster(cluster({}, "other")),
  "a cluster in another Pulumi stack": () =>
    besideCluster(clusterFromStack(new pulumi.StackReference("organization/swarm/dev"))),
  "a certificate": () => {
    const { name } = new digitalocean.Certificate("mine", { type: "lets_encrypt", domains: ["example.net"] });
    const args = { domain: "example.net", loadBalancer: true, certificate: name };
    return new SwarmIngress("ingress", { cluster: cluster().access, ...args });
  },
  "a database": () => {
    const args = { engine: "pg", nodeCount: 1, region, size: "db-s-1vcpu-1gb" };
    const variables = { URL: new digitalocean.DatabaseCluster("mine", args).privateUri };
    const compose = 'services:\n  web: { image: web, environment: { URL: "${URL:?}" } }\n';
    return new SwarmStack("shop", { cluster: cluster().access, compose, variables });
  },
  "a droplet as a host of its own": () => {
    const { name: hostname, ipv4Address: publicAddress, ipv4AddressPrivate: privateAddress } = droplet();
    const { publicKeyOpenssh: hostKey, privateKeyOpenssh: privateKey } = keyPair();
    const host = { hostname, publicAddress, privateAddress };
    const nodes = [{ name: "mine", role: "manager" as const, host, hostKey }];
    return new Swarm("rack", { nodes, ssh: { privateKey }, controlAddress: publicAddress });
  },
};

beforeEach(async () => {
  jest.spyOn(pulumi.log, "info").mockResolvedValue();
  jest.spyOn(pulumi.log, "warn").mockResolvedValue();
  await pulumi.runtime.setMocks(swarmMocks());
});
afterEach(() => jest.restoreAllMocks());

test.each(Object.entries(PROGRAMS))("the mock of %s is accepted", async (_, program) => {
  stopTracing();
  await waitForProgram(program).finally(quiet);
  expect(pulumi.log.warn).not.toHaveBeenCalled();
});

test("a refusal survives the copy that Node.js's test runner makes of an error", async () => {
  const refused = waitForProgram(() => cluster({ project: pulumi.output("notes") }));
  const error = (await refused.catch((reason: unknown) => reason)) as Error;
  expect(error.message).toMatch(/is not the id of a project/);
  const fields = Object.getOwnPropertyNames(error).map(key => Reflect.get(error, key) as unknown);
  expect(() => serialize(fields)).not.toThrow();
});

// A missing value would pass as an argument that is not set.
test("each resource that is looked up has an ID", async () => {
  const ids = [
    digitalocean.getProjectOutput(named).id,
    digitalocean.getVolumeOutput(named).id,
    digitalocean.getVolumeSnapshotOutput(named).id,
    digitalocean.getLoadBalancerOutput(named).id,
  ];
  for (const id of ids)
    expect(await valueOf(pulumi.output(id))).toMatch(/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/);
});
