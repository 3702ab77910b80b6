/**
 * Seeds the account with resources that simulate another user's: VPCs, droplets, a load balancer, keys, tags and a firewall.
 * A test can then check that its program leaves them unchanged. The seeded droplets and load balancer are only records, so
 * nothing responds at their addresses.
 */
import { newAddresses } from "./address-pools";
import { readBalancer } from "./balancers/input";
import type { Context } from "./context";
import type { DropletRecord, VpcRecord } from "./records";
import { fingerprintOf } from "./routes/keys";
import { remember, restore } from "./seeded";
import { ensureTag } from "./tagging";
import { createVpc, defaultVpc } from "./vpcs";

const CREATED_AT = "2025-03-01T09:00:00Z";
const WORLD = { addresses: ["0.0.0.0/0", "::/0"] };

/** Public keys by name. They are made up, so no private keys exist for them. */
const KEYS: Readonly<Record<string, string>> = {
  "alice@laptop": "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIDexdC5kEy2jLfxvR9Y5nUeFm4Q7VwB8tHsGzKpXaRcN",
  ci: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ0sWb7uYqTzXk3hMfRgP2dNvEcL6aHxSiOoUy8wKjZt",
};

const HTTP = { entry_protocol: "http", entry_port: 80, target_protocol: "http", target_port: 80 } as const;
const BALANCER = "5eed0000-0000-4000-8000-000000000002";

/**
 * Creates resources that simulate another user of the account. If called again, restores those that were deleted or changed.
 */
export async function seed(context: Context): Promise<void> {
  const { store, firewalls } = context;
  if (store.seeded.size > 0) await restore(context);
  else await createResources(context);
  store.changed();
  firewalls.changed();
}

async function createResources(context: Context): Promise<void> {
  const { store } = context;
  const fraVpc = await defaultVpc(context, "fra1");
  const nycVpc = await defaultVpc(context, "nyc3");
  const range = "10.20.0.0/16";
  const staging = await createVpc(context, { name: "staging", region: "fra1", description: "", range });
  const tags = ["production", "wiki"].map(name => ensureTag(store, name).name);
  const keys = Object.entries(KEYS).map(([name, publicKey]) => {
    const key = { id: store.newId(), name, publicKey, fingerprint: fingerprintOf(publicKey) };
    store.keys.put(key);
    return key;
  });
  const droplets = [
    droplet(context, { name: "wiki", tags, status: "active" }, fraVpc),
    droplet(context, { name: "build-agent", tags: [], status: "off" }, staging),
  ];
  store.loadBalancers.put({
    id: BALANCER,
    name: "front",
    content: readBalancer(store, { name: "front", forwarding_rules: [HTTP] }),
    status: "active",
    region: fraVpc.region,
    vpcId: fraVpc.id,
    ...newAddresses(context, fraVpc),
    createdAt: CREATED_AT,
  });
  const firewallId = "5eed0000-0000-4000-8000-000000000001";
  store.firewalls.put({
    id: firewallId,
    name: "wiki",
    inbound: ["80", "443"].map(ports => ({ protocol: "tcp", ports, target: WORLD })),
    outbound: [{ protocol: "tcp", ports: "0", target: WORLD }],
    dropletIds: [],
    tags: ["wiki"],
    createdAt: CREATED_AT,
  });
  for (const { id } of [fraVpc, nycVpc, staging]) remember(store, "vpcs", id);
  for (const tag of tags) remember(store, "tags", tag);
  for (const { id } of keys) remember(store, "keys", id);
  for (const { id } of droplets) remember(store, "droplets", id);
  remember(store, "loadBalancers", BALANCER);
  remember(store, "firewalls", firewallId);
}

function droplet(
  context: Context,
  about: Pick<DropletRecord, "name" | "tags" | "status">,
  vpc: VpcRecord,
): DropletRecord {
  const { store } = context;
  const record: DropletRecord = {
    id: store.newId(),
    ...about,
    region: vpc.region,
    size: "s-1vcpu-1gb",
    disk: 25,
    image: "debian-12-x64",
    userData: "",
    sshKeys: [],
    features: ["private_networking"],
    vpcId: vpc.id,
    ...newAddresses(context, vpc),
    deleting: false,
    createdAt: CREATED_AT,
    hostless: true,
  };
  store.droplets.put(record);
  return record;
}
