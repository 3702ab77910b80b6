import * as digitalocean from "@pulumi/digitalocean";
import type * as pulumi from "@pulumi/pulumi";

import { reasonOf, UserError } from "../common/errors";
import { log } from "../common/log";
import { record } from "../common/run-record";
import type { AccountDroplet, Image, Size } from "./checks";
import { RENEW_TOKEN, TOKEN_EXPIRED } from "./token";

/** The limits and the status of an account. */
export interface Limits {
  readonly dropletLimit: number;
  readonly status: string;
  readonly statusMessage: string;
}

interface VolumeIdentity {
  readonly id: string;
  readonly name: string;
}

/**
 * Queries the DigitalOcean account through the cluster's provider. The API token may lack the scope for a query; the
 * optional queries then log a warning and return `undefined`.
 */
export class Account {
  /** @param opts - Invoke options whose `parent` is the cluster, which selects the cluster's provider. */
  public constructor(private readonly opts: pulumi.InvokeOptions) {}

  /** Lists all droplets of the account, or returns `undefined` if the request fails. */
  public droplets(): Promise<AccountDroplet[] | undefined> {
    return optionalQuery("the account's droplets", "droplet:read", async () => {
      // The API lists GPU droplets separately. A test's mock may answer both requests with the same droplets.
      const list = async (args: digitalocean.GetDropletsArgs) =>
        (await digitalocean.getDroplets(args, this.opts)).droplets;
      const [ordinary, withGpus] = await Promise.all([list({}), list({ gpus: true })]);
      const ids = new Set(ordinary.map(({ id }) => id));
      return [...ordinary, ...withGpus.filter(({ id }) => !ids.has(id))].map(droplet => ({
        ...droplet,
        id: String(droplet.id),
        vpcId: droplet.vpcUuid,
      }));
    });
  }

  /** Lists the droplet sizes that DigitalOcean offers, or returns `undefined` if the request fails. */
  public sizes(): Promise<Size[] | undefined> {
    return optionalQuery("the sizes", "sizes:read", async () => {
      const { sizes } = await digitalocean.getSizes({}, this.opts);
      record({
        kind: "prices",
        bySize: Object.fromEntries(sizes.map(size => [size.slug, size.priceMonthly])),
      });
      return [...sizes];
    });
  }

  public limits(): Promise<Limits | undefined> {
    return optionalQuery("the account's limits", "account:read", () => digitalocean.getAccount(this.opts));
  }

  /** Returns the IDs and fingerprints of the account's SSH keys. */
  public keys(): Promise<string[] | undefined> {
    return optionalQuery("the account's SSH keys", "ssh_key:read", async () =>
      (await digitalocean.getSshKeys({}, this.opts)).sshKeys.flatMap(key => [
        String(key.id),
        key.fingerprint,
      ]),
    );
  }

  /** Looks up an image by its slug or ID. Returns an empty list if the image does not exist. */
  public image(name: string): Promise<Image[] | undefined> {
    const selector = /^\d+$/.test(name) ? { id: Number(name) } : { slug: name };
    return optionalQuery(`the image ${name}`, "image:read", async () =>
      (await orEmptyList(digitalocean.getImage(selector, this.opts), /image (ID \d+ )?not found/)).map(
        ({ regions, minDiskSize }) => ({ regions: [...regions], minDiskSize }),
      ),
    );
  }

  /** Returns whether a block volume exists. */
  public hasVolume(volume: VolumeIdentity): Promise<boolean | undefined> {
    return optionalQuery(
      `the volume ${volume.name}`,
      "block_storage:read",
      async () => (await this.findVolume(volume)) !== undefined,
    );
  }

  /** Returns a block volume's size in GiB, or `undefined` if the volume does not exist or the request fails. */
  public sizeOfVolume(volume: VolumeIdentity): Promise<number | undefined> {
    return optionalQuery(
      `the size of the volume ${volume.name}`,
      "block_storage:read",
      async () => (await this.findVolume(volume))?.size,
      "the volume is assumed to have the size in Pulumi's state",
    );
  }

  /** Returns the region of a reserved IP, or `undefined` if the account does not own the IP. @throws UserError */
  public async regionOf(ipAddress: string): Promise<string | undefined> {
    return (await requiredQuery(digitalocean.getReservedIp({ ipAddress }, this.opts))).region || undefined;
  }

  /** Returns whether the account has this reserved IP in this region. @throws UserError */
  public async hasReservedIp(ipAddress: string, region: string): Promise<boolean> {
    return (await this.regionOf(ipAddress)) === region;
  }

  /** Looks up an SSH key by its ID or its fingerprint. @throws UserError */
  public async sshKey(
    idOrFingerprint: string,
  ): Promise<{ publicKey: string; fingerprint: string } | undefined> {
    const filter = {
      key: /^\d+$/.test(idOrFingerprint) ? "id" : "fingerprint",
      values: [idOrFingerprint.toLowerCase()],
    };
    return (await requiredQuery(digitalocean.getSshKeys({ filters: [filter] }, this.opts))).sshKeys[0];
  }

  /** Returns the account's most specific DNS zone that contains the domain. @throws UserError */
  public async zoneOf(domain: string): Promise<string | undefined> {
    const { domains } = await requiredQuery(digitalocean.getDomains({}, this.opts));
    const zones = domains.map(({ name }) => name).filter(name => `.${domain}`.endsWith(`.${name}`));
    return zones.sort((zone, other) => other.length - zone.length)[0];
  }

  /** Lists the DNS records of a zone. @throws UserError */
  public async records(zone: string): Promise<{ id: number; name: string; type: string; value: string }[]> {
    return (await requiredQuery(digitalocean.getRecords({ domain: zone }, this.opts))).records;
  }

  /** Looks up a VPC by its id, and tells whether the VPC is in `region`. @throws UserError */
  public async vpcIn(
    region: string,
    id: string | undefined,
  ): Promise<digitalocean.GetVpcResult & { readonly isInRegion: boolean }> {
    const vpc = await this.vpc(id);
    return { ...vpc, isInRegion: vpc.region === region };
  }

  /** Looks up a VPC by its id. @throws UserError */
  public vpc(id: string | undefined): Promise<digitalocean.GetVpcResult> {
    return requiredQuery(digitalocean.getVpc({ id }, this.opts));
  }

  /** Returns a region's default VPC, if it has one. @throws UserError */
  public async defaultVpc(region: string): Promise<Partial<digitalocean.GetVpcResult> | undefined> {
    return (
      await requiredQuery(
        orEmptyList(digitalocean.getVpc({ region }, this.opts), /unable to find default VPC/),
      )
    )[0];
  }

  /** The provider can look up a volume only by its name, which a newer volume may have taken. */
  private async findVolume({ id, name }: VolumeIdentity): Promise<digitalocean.GetVolumeResult | undefined> {
    const volumes = await orEmptyList(digitalocean.getVolume({ name }, this.opts), /no volumes found/);
    return volumes.find(volume => volume.id === id);
  }
}

const EXPIRED = `DigitalOcean responded with 401: ${TOKEN_EXPIRED}. ${RENEW_TOKEN}`;

/** Returns whether the provider's error has the status 401. The provider passes on only a text. */
export const isTokenExpired = (error: unknown): boolean => reasonOf(error).includes(": 401 ");

/** Awaits an API request that must succeed. @throws UserError with DigitalOcean's error message if the request fails. */
async function requiredQuery<Result>(response: Promise<Result>): Promise<Result> {
  try {
    return await response;
  } catch (error) {
    throw new UserError(isTokenExpired(error) ? EXPIRED : reasonOf(error));
  }
}

/**
 * Returns the result of an API request. If the request fails, logs a warning and returns `undefined`.
 *
 * @param what - Names the requested information in the warning.
 * @param scope - The scope that the API token needs for the request.
 * @param consequence - Says in the warning what happens without the information.
 */
async function optionalQuery<Result>(
  what: string,
  scope: string,
  query: () => Promise<Result>,
  consequence = "droplets will be created or deleted without the checks that need this information",
): Promise<Result | undefined> {
  try {
    return await query();
  } catch (error) {
    void log.warn(`could not read ${what} from DigitalOcean, so ${consequence}. ${explain(error, scope)}`);
    return undefined;
  }
}

/** Says why a request has failed. Only the status 403 means that the token lacks `scope`. */
function explain(error: unknown, scope: string): string {
  if (isTokenExpired(error)) return EXPIRED;
  const reason = reasonOf(error);
  return /(^|: )403 /.test(reason)
    ? `The token needs the scope \`${scope}\` (${reason})`
    : `The request failed: ${reason}`;
}

/**
 * Returns a list with the request's result, or an empty list if the request fails with an error that matches
 * `notFound`.
 */
async function orEmptyList<Result>(response: Promise<Result>, notFound: RegExp): Promise<Result[]> {
  try {
    return [await response];
  } catch (error) {
    if (notFound.test(String(error))) return [];
    throw error;
  }
}
