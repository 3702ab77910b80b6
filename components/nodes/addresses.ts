/**
 * Finds a droplet's addresses. DigitalOcean's API can report a droplet as active before it reports the addresses, and the
 * provider then stores empty addresses until the next refresh.
 * https://github.com/digitalocean/terraform-provider-digitalocean/issues/1604
 */
import { setTimeout as sleep } from "node:timers/promises";

import * as digitalocean from "@pulumi/digitalocean";
import type * as pulumi from "@pulumi/pulumi";

import { reasonOf, UserError } from "../common/errors";
import { log } from "../common/log";
import type { LastCluster } from "../last-state/cluster";
import { surroundings } from "../surroundings/surroundings";
import type { HostFacts, WantedNode } from "./node";

const PAUSE_MS = 5000;

type Addresses = Pick<HostFacts, "publicAddress" | "privateAddress" | "publicIpv6">;

/** What is needed to find addresses that a droplet's outputs lack. */
export interface AddressSearch {
  readonly last: Promise<LastCluster>;
  /** How long to wait for the API to report the addresses. */
  readonly addressSeconds: number;
}

/** A node's droplet. */
interface NodeDroplet {
  readonly node: WantedNode;
  readonly resource: digitalocean.Droplet;
  readonly id: string;
}

/** Returns the name and the addresses of a node's droplet. The Output fails if the droplet gets no addresses. */
export function hostOf(
  node: WantedNode,
  droplet: digitalocean.Droplet,
  search: AddressSearch,
): pulumi.Output<HostFacts> {
  return droplet.id.apply(id =>
    droplet.name.apply(hostname =>
      droplet.ipv4Address.apply(ipv4 =>
        droplet.ipv4AddressPrivate.apply(privateIpv4 =>
          droplet.ipv6Address.apply(async ipv6 => {
            const stored = addressesOf(ipv4, privateIpv4, ipv6);
            const addresses =
              hasAll(node, stored) || !surroundings().reportsAddressesLate
                ? stored
                : await findAddresses({ node, resource: droplet, id }, search);
            return { hostname, ...addresses, dropletId: id };
          }),
        ),
      ),
    ),
  );
}

/** The provider returns an empty string, or nothing, for an address that a droplet lacks. */
function addressesOf(publicAddress = "", privateAddress = "", publicIpv6 = ""): Addresses {
  return { publicAddress, ...(publicIpv6 ? { publicIpv6 } : {}), privateAddress };
}

function hasAll({ droplet }: WantedNode, { publicAddress, privateAddress }: Addresses): boolean {
  return privateAddress !== "" && (publicAddress !== "" || droplet.publicNetworking === false);
}

/**
 * Returns the addresses that an earlier update has found, or else waits until the API reports them.
 * @throws UserError if the droplet is gone, or still has no addresses when the time is up.
 */
async function findAddresses(droplet: NodeDroplet, search: AddressSearch): Promise<Addresses> {
  const { node, resource, id } = droplet;
  const last = await search.last;
  // A droplet's addresses never change, and a cluster must stay usable after one of its droplets was deleted.
  const saved = last.nodes.find(({ dropletId }) => dropletId === id);
  if (saved?.privateAddress) return addressesOf(saved.publicAddress, saved.privateAddress, saved.publicIpv6);

  const isNew = last.isKnown && ![...last.droplets.values()].some(({ id: savedId }) => savedId === id);
  const deadline = Date.now() + search.addressSeconds * 1000;
  for (let attempt = 1; ; attempt++) {
    const addresses = await readAddresses(droplet);
    // An existing droplet may have been created without a public address, whatever the node's settings say now.
    if (addresses && (isNew ? hasAll(node, addresses) : addresses.privateAddress)) return addresses;

    // The API may not find a new droplet in every request.
    const isTimeUp = Date.now() >= deadline;
    if (!addresses && (isTimeUp || !isNew))
      throw new UserError(
        `DigitalOcean no longer has the droplet ${id} of ${node.name}. To create another droplet, run \`pulumi up --refresh\``,
      );
    if (isTimeUp)
      throw new UserError(
        `DigitalOcean has not reported the addresses of ${node.name} within ${search.addressSeconds} s (\`timeouts.ssh\`). To wait longer, run \`pulumi up\` again. If the droplet never starts, delete it with \`doctl compute droplet delete ${id}\`, and then run \`pulumi up --refresh\``,
      );

    if (attempt === 1)
      void log.info(
        `waiting for DigitalOcean to report the addresses of ${node.name}`,
        resource,
        undefined,
        true,
      );
    await sleep(PAUSE_MS);
  }
}

/** Reads a droplet's addresses through the droplet's provider. Returns `undefined` if the API does not find the droplet. */
async function readAddresses({ node, resource, id }: NodeDroplet): Promise<Addresses | undefined> {
  try {
    const found = await digitalocean.getDroplet({ id: Number(id) }, { parent: resource });
    return addressesOf(found.ipv4Address, found.ipv4AddressPrivate, found.ipv6Address);
  } catch (error) {
    const reason = reasonOf(error);
    if (reason.includes(`/droplets/${id}: 404 `)) return undefined;
    throw new UserError(
      `could not read the addresses of ${node.name} from DigitalOcean (${reason}). Run \`pulumi up\` again`,
    );
  }
}
