/** Validates the nodes of a standalone `Swarm`, and fills in their defaults. */
import * as pulumi from "@pulumi/pulumi";
import * as ipaddr from "ipaddr.js";

import { isPlain, oneOf, parseEnum, Reader } from "../common/reader";
import { known } from "../common/run";
import { Availability } from "../nodes/args";
import type { HostFacts, Role, SwarmNode } from "../nodes/node";
import { checkLabels } from "../nodes/resolve";
import type { SwarmNodeArgs } from "./args";
import type { SwarmSettings } from "./resolve";

type AddressSettings = Pick<SwarmSettings, "advertise" | "dataPath">;
type AddressKey = "publicAddress" | "privateAddress";

/** Names are restricted because they become part of command lines and resource names. */
export function resolveSwarmNodes(
  reader: Reader,
  nodes: readonly SwarmNodeArgs[],
  settings: AddressSettings,
): readonly SwarmNode[] {
  const addressesChecked = checkAddresses(reader, nodes, settings);
  const names = new Set<string>();
  const roleByPool = new Map<string, Role>();
  const checked = nodes.map((node, i) => {
    const path = `nodes[${i}]`;
    const { name, role, pool = role, identity = name, labels = {}, availability = "active" } = node;
    for (const key of ["name", "role", "host"] as const)
      if (!node[key])
        reader.addMissing(`${path}.${key}`, "is missing: each node needs a name, a role and a host");
    for (const [key, value] of Object.entries({ name, pool }))
      if (!/^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$/i.test(value))
        reader.addError(
          `${path}.${key}`,
          `"${value}" is not a valid name; use at most 63 letters, digits, "." and "-"`,
        );

    if (names.has(name))
      reader.addError(
        `${path}.name`,
        `another node is already named "${name}": give each node a different name`,
      );
    names.add(name);
    oneOf(role, ["manager", "worker"], reader.at(`${path}.role`));
    if ((roleByPool.get(pool) ?? role) !== role)
      reader.addError(`${path}.pool`, `"${pool}" has both managers and workers: put them in separate pools`);
    roleByPool.set(pool, role);

    return {
      ...node,
      pool,
      identity,
      // Every connection needs the host's address, so no host is changed before the addresses are checked.
      host: pulumi.output(node.host).apply(host => addressesChecked.then(() => host)),
      labels: reader.read(`${path}.labels`, labels, checkLabels),
      availability: reader.read(`${path}.availability`, availability, parseEnum(Object.values(Availability))),
    };
  });

  if (!nodes.some(({ role }) => role === "manager"))
    reader.addError("nodes", "has no manager: a swarm needs one");
  return checked;
}

/**
 * Checks that no two nodes share an address. If a host is an Output, the check waits for all hosts, and the returned
 * promise reports the errors. Unlike an Output, a promise does not make each node depend on the other nodes' machines.
 */
async function checkAddresses(
  reader: Reader,
  nodes: readonly SwarmNodeArgs[],
  settings: AddressSettings,
): Promise<void> {
  const hosts = nodes.map(({ host }) => host);
  if (isPlain(hosts)) {
    reportSharedAddresses(reader, nodes, hosts as HostFacts[], settings);
    return;
  }

  const lateReader = new Reader(reader.errorPrefix);
  reportSharedAddresses(lateReader, nodes, await Promise.all(hosts.map(known)), settings);
  lateReader.raise();
}

/**
 * Compares only the addresses that are in use, and only those with the same purpose. For example, hosts in different
 * private networks may have the same private address if the swarm uses their public addresses.
 *
 * @param hosts - The host of each node, or `undefined` if a preview does not know that host.
 */
function reportSharedAddresses(
  reader: Reader,
  nodes: readonly SwarmNodeArgs[],
  hosts: readonly (HostFacts | undefined)[],
  { advertise, dataPath = advertise }: AddressSettings,
): void {
  const owners = new Map<string, string>();
  for (const [i, { name }] of nodes.entries()) {
    const host = hosts[i];
    if (!host) continue;

    const keyByPurpose: Record<string, AddressKey> = {
      swarm: `${advertise}Address`,
      containers: `${dataPath}Address`,
      login: host.publicAddress ? "publicAddress" : "privateAddress",
    };
    const errors = new Map<AddressKey, string>();
    for (const [purpose, key] of Object.entries(keyByPurpose)) {
      if (!host[key]) continue;

      const use = `${purpose} ${canonical(host[key])}`;
      const owner = owners.get(use);
      if (owner === undefined) owners.set(use, name);
      else if (!errors.has(key)) errors.set(key, sharedAddressError(host[key], [owner, name], purpose));
    }
    for (const [key, error] of errors) reader.addError(`nodes[${i}].host.${key}`, error);
  }
}

function canonical(address: string): string {
  const text = address.trim().toLowerCase();
  return ipaddr.isValid(text) ? ipaddr.process(text).toString() : text;
}

function sharedAddressError(address: string, names: readonly string[], purpose: string): string {
  const error = `the nodes "${names.join('" and "')}" both have the address ${address}: give each node the address of its own host`;
  return purpose === "login"
    ? `${error}. If the hosts are behind one NAT address, set their \`publicAddress\` to "", and reach them through \`ssh.proxy\``
    : error;
}
