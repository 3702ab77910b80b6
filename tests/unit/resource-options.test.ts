import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";

import * as command from "@pulumi/command";
import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";

import { SwarmCluster, type SwarmClusterArgs, SwarmIngress } from "../../components";
import { CLUSTER, makeCluster, ONE_NODE } from "./helpers/cluster";
import { ED25519 } from "./helpers/key-pairs";
import { DROPLET, quiet, type Recorded, type Recording, startRecording } from "./helpers/mocks";
import { callTransforms } from "./helpers/transform-engine";

const COMPONENTS = path.join(__dirname, "../../components");
const { publicKey, privateKey } = ED25519;

/** Arguments that together make a resource of every kind, and call every function. */
const EVERY_KIND: readonly Partial<SwarmClusterArgs>[] = [
  { vpc: {}, firewall: { ...CLUSTER.firewall, dockerApiFrom: ["192.0.2.0/24"] }, swarm: { autolock: true } },
  { vpc: { id: "an-id" }, reservedIp: "198.51.100.1", ssh: { existingKey: "512190", privateKey } },
  // This cluster is in the region's default VPC.
  {
    project: "4e1bfbc3-dc3e-41f2-a18f-1b4d7ba71679",
    workers: { db: { count: 1, volumes: { data: { size: 1 } } } },
  },
];

/**
 * Makes clusters, each in its own recording. Together they have a resource of every kind, and call every function.
 *
 * @param options - Returns the cluster's resource options. It is called after the recording has started.
 */
async function makeEveryKind(options: () => pulumi.ComponentResourceOptions): Promise<Recording[]> {
  const worlds: Recording[] = [];
  for (const args of EVERY_KIND) {
    const getSshKeys = () => ({ sshKeys: [{ id: 512190, name: "laptop", publicKey, fingerprint: "12:34" }] });
    const world = await startRecording({ answers: { getSshKeys } });
    const given = options();
    const { access } = new SwarmCluster("demo", { ...CLUSTER, ...ONE_NODE, ...args }, given);
    if (args.project) new SwarmIngress("ingress", { cluster: access, domain: "example.org" }, given);
    await quiet();
    worlds.push(world);
  }
  return worlds;
}

/** Returns the matches of a pattern in the component's sources, without examples in docstrings. */
function found(pattern: RegExp): string[] {
  const sources = readdirSync(COMPONENTS, { recursive: true, encoding: "utf8" })
    .filter(file => file.endsWith(".ts"))
    .map(file => readFileSync(path.join(COMPONENTS, file), "utf8"));
  const names = sources.flatMap(source =>
    [...source.replace(/^ *\*.*$/gm, "").matchAll(pattern)].map(([, name = ""]) => name),
  );
  return [...new Set(names)].sort();
}

/** Returns the kinds of resources that the component's sources make, except providers: `Droplet`. */
const resourceKinds = () => found(/\bnew (?:digitalocean|tls|remote)\.(?!Provider)(\w+)\(/g);
/** Returns the provider functions that the component's sources call: `getVpc`. */
const functionNames = () => found(/\b(?:digitalocean|tls)\s*\.(get\w+?)(?:Output)?\(/g);

const PROVIDERS = {
  digitalocean: () => new digitalocean.Provider("mine", { token: "TOKEN" }),
  command: () => new command.Provider("mine"),
  tls: () => new tls.Provider("mine"),
};
/** Returns the package of a resource's type: `digitalocean`. */
const packageOf = (type: string) => type.split(":")[0] as keyof typeof PROVIDERS;

/** Makes clusters with these options, and returns which provider each resource and each call went to. */
async function sentTo(options: () => pulumi.ComponentResourceOptions) {
  const worlds = await makeEveryKind(options);
  const made = worlds
    .flatMap(({ resources }) => resources)
    .filter(({ type }) => Object.keys(PROVIDERS).includes(packageOf(type)));
  // Pulumi's engine reads the state itself, without these providers.
  const calls = worlds.flatMap(world => world.calls).filter(({ name }) => !name.startsWith("readStack"));
  return { made, calls };
}

test("providers that are given by `providers` make everything, and respond to every call", async () => {
  const { made, calls } = await sentTo(() => ({ providers: Object.values(PROVIDERS).map(make => make()) }));
  expect(made.map(({ type, name, provider }) => [type, name, provider])).toEqual(
    made.map(({ type, name }) => [type, name, `${packageOf(type)} mine`]),
  );
  expect([...new Set(made.map(({ type }) => type.split(":").at(-1)))].sort()).toEqual(resourceKinds());
  expect(calls.filter(({ provider }) => provider !== "digitalocean mine")).toEqual([]);
  expect([...new Set(calls.map(({ name }) => name))].sort()).toEqual(
    // A new cluster has lost no volume and has no earlier certificate, these name no tag of others, and no address is late.
    functionNames().filter(name => !["getVolume", "getCertificate", "getTag", "getDroplet"].includes(name)),
  );
});

test("a provider that is given by `provider` makes the resources of its package", async () => {
  const { made, calls } = await sentTo(() => ({ provider: PROVIDERS.digitalocean() }));
  expect(made.map(({ type, name, provider }) => [type, name, provider])).toEqual(
    made.map(({ type, name }) => [type, name, packageOf(type) === "digitalocean" ? "digitalocean mine" : ""]),
  );
  expect(calls.filter(({ provider }) => provider !== "digitalocean mine")).toEqual([]);
});

async function transformedBy(transform: pulumi.ResourceTransform): Promise<Recorded[]> {
  const worlds = await makeEveryKind(() => {
    callTransforms();
    return { transforms: [transform] };
  });
  return worlds.flatMap(({ resources }) => resources);
}

test("a transform of the cluster reaches every resource of every kind that there is", async () => {
  const all = await transformedBy(({ props, opts }) => ({ props, opts: { ...opts, protect: true } }));
  expect(all.filter(({ protect }) => !protect).map(({ name }) => name)).toEqual([]);
  const kinds = new Set(all.map(({ type }) => type.split(":").at(-1)));
  expect([...kinds]).toEqual(expect.arrayContaining(resourceKinds()));
});

test("a transform changes properties and options of one kind of resource, and keeps those that the component sets", async () => {
  // This is what docs/program.md advises.
  const all = await transformedBy(({ type, props, opts }) =>
    type === "digitalocean:index/droplet:Droplet"
      ? {
          props: { ...props, dropletAgent: false },
          opts: pulumi.mergeOptions(opts, { ignoreChanges: ["dropletAgent"] }),
        }
      : undefined,
  );
  const droplets = all.filter(({ type }) => type === DROPLET);
  expect(droplets.length).toBeGreaterThan(0);
  for (const { inputs, ignoreChanges } of droplets) {
    expect(inputs).toMatchObject({ dropletAgent: false, region: "fra1" });
    expect(ignoreChanges).toEqual(expect.arrayContaining(["userData", "dropletAgent"]));
  }
  const others = all.filter(({ type }) => type !== DROPLET);
  expect(others.filter(({ ignoreChanges }) => ignoreChanges.includes("dropletAgent"))).toEqual([]);
});

test("`protect` applies to nodes, their keys, volumes and network, and to nothing that an edit replaces", async () => {
  const worlds = await makeEveryKind(() => ({ protect: true }));
  worlds.push(await makeCluster({ maintenance: "spring" }, {}, { protect: true }));
  const kinds = worlds
    .flatMap(({ resources }) => resources)
    .filter(({ type, protect }) => protect && !type.startsWith("digitalocean-swarm:"))
    .map(({ type, name }) =>
      type.startsWith("digitalocean:") ? type.split(":")[2] : name.split("-").at(-1),
    );
  expect([...new Set(kinds)].sort()).toEqual([
    ...[
      "Certificate",
      "DnsRecord",
      "Droplet",
      "Firewall",
      "LoadBalancer",
      "ReservedIp",
      "ReservedIpAssignment",
      "SshKey",
      "Tag",
      "Volume",
      "Vpc",
    ],
    ...["ingress", "key", "leave", "ssh"],
  ]);
});
