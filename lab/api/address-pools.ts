/**
 * Allocates the addresses of droplets, load balancers and reserved IPs. A freed address is reused only when the pool has no
 * unused address left, oldest first. This imitates DigitalOcean, where a new droplet rarely gets the address of a recently
 * deleted droplet.
 */
import { allocate } from "./addresses";
import type { Behaviour } from "./behaviour";
import { unprocessable } from "./errors";
import type { VpcRecord } from "./records";
import type { Settings } from "./settings";
import type { Store } from "./store";

/** The name of the pool of public addresses. The pool of a VPC is named by the VPC's id. */
export const PUBLIC_POOL = "public";

/** Returns all addresses in use, public and private. */
export function takenAddresses({ droplets, loadBalancers, reservedIps }: Store): Set<string> {
  const both = [...droplets.all(), ...loadBalancers.all()];
  return new Set([
    ...both.flatMap(({ publicAddress, privateAddress }) => [publicAddress, privateAddress]),
    ...reservedIps.all().map(({ ip }) => ip),
  ]);
}

/**
 * Allocates a public address, and a private address in the given VPC.
 * @param taken - Addresses in use. The two new addresses are added to this set.
 * @throws 422 if the public range or the VPC has no free address.
 */
export function newAddresses(
  { store, addresses, settings }: { store: Store; addresses: AddressPools; settings: Settings },
  vpc: VpcRecord,
  taken = takenAddresses(store),
): { publicAddress: string; privateAddress: string } {
  const publicAddress = addresses.next({ pool: PUBLIC_POOL, range: settings.publicRange }, taken);
  const privateAddress = addresses.next({ pool: vpc.id, range: vpc.range }, taken);
  if (publicAddress === undefined) throw unprocessable("There is no free public address.");
  if (privateAddress === undefined) throw unprocessable("There is no free address in the VPC.");
  taken.add(publicAddress).add(privateAddress);
  return { publicAddress, privateAddress };
}

/** A pool to take an address from. */
export interface Source {
  /** The pool's name. */
  readonly pool: string;
  /** The pool's CIDR range. */
  readonly range: string;
  /** The end of the range at which the search for an unused address starts; `low` by default. */
  readonly from?: "low" | "high";
}

/** Tracks the freed addresses of each pool, in the order in which they were freed. The lists survive a server restart. */
export class AddressPools {
  public constructor(
    private readonly store: Store,
    private readonly behaviour: Behaviour,
  ) {}

  /**
   * Returns the next address to allocate from a pool, or `undefined` if all addresses are in use.
   * @param taken - Addresses in use.
   */
  public next({ pool, range, from }: Source, taken: ReadonlySet<string>): string | undefined {
    const free = this.freed(pool).filter(address => !taken.has(address));
    if (this.behaviour.current.reuseAddresses && free.length > 0) return free.at(-1);
    return allocate(range, new Set([...taken, ...free]), from) ?? free[0];
  }

  /** Records that an address was freed, by appending it to the pool's queue of freed addresses. */
  public free(pool: string, address: string): void {
    const before = this.freed(pool).filter(other => other !== address);
    this.store.pools.put({ id: pool, freed: [...before, address] });
    this.store.changed();
  }

  /** Discards the list of freed addresses of a VPC that was deleted. */
  public forget(pool: string): void {
    if (this.store.pools.delete(pool)) this.store.changed();
  }

  private freed(pool: string): readonly string[] {
    return this.store.pools.get(pool)?.freed ?? [];
  }
}
