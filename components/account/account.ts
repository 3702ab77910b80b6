import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { reasonOf, UserError } from "../common/faults";
import type { AccountDroplet, Image, Size } from "./checks";

/** The limits and the status of an account. */
export interface Limits {
  readonly dropletLimit: number;
  readonly status: string;
  readonly statusMessage: string;
}

/**
 * Asks DigitalOcean about the account of a cluster, by the cluster's provider. A token need not have the right to ask: the answer
 * is `undefined` then, after a warning.
 */
export class Account {
  /** @param opts - Its `parent` is the cluster. */
  public constructor(private readonly opts: pulumi.InvokeOptions) {}

  public droplets(): Promise<AccountDroplet[] | undefined> {
    return tried("the account's droplets", "droplet:read", async () =>
      (await digitalocean.getDroplets({}, this.opts)).droplets.map(one => ({
        ...one,
        id: String(one.id),
        vpcId: one.vpcUuid,
      })),
    );
  }

  public sizes(): Promise<Size[] | undefined> {
    return tried("the sizes", "sizes:read", async () => [
      ...(await digitalocean.getSizes({}, this.opts)).sizes,
    ]);
  }

  public limits(): Promise<Limits | undefined> {
    return tried("the account's limits", "account:read", () => digitalocean.getAccount(this.opts));
  }

  /** Returns the ids and fingerprints of its SSH keys. */
  public keys(): Promise<string[] | undefined> {
    return tried("the account's SSH keys", "ssh_key:read", async () =>
      (await digitalocean.getSshKeys({}, this.opts)).sshKeys.flatMap(key => [
        String(key.id),
        key.fingerprint,
      ]),
    );
  }

  /** Looks up an image by its slug or id. The list is empty if there is none. */
  public image(name: string): Promise<Image[] | undefined> {
    const which = /^\d+$/.test(name) ? { id: Number(name) } : { slug: name };
    return tried(`the image ${name}`, "image:read", async () =>
      (await orNone(digitalocean.getImage(which, this.opts), /image (ID \d+ )?not found/)).map(
        ({ regions, minDiskSize }) => ({ regions: [...regions], minDiskSize }),
      ),
    );
  }

  /** Returns whether a block volume exists. */
  public hasVolume({
    id,
    name,
  }: {
    readonly id: string;
    readonly name: string;
  }): Promise<boolean | undefined> {
    return tried(`the volume ${name}`, "block_storage:read", async () =>
      (await orNone(digitalocean.getVolume({ name }, this.opts), /no volumes found/)).some(
        one => one.id === id,
      ),
    );
  }

  /** Returns the region of a reserved IP, or `undefined` if the account does not have it. @throws UserError */
  public async regionOf(ipAddress: string): Promise<string | undefined> {
    return (await needed(digitalocean.getReservedIp({ ipAddress }, this.opts))).region || undefined;
  }

  /** Looks up a VPC by its id. @throws UserError */
  public vpc(id: string | undefined): Promise<digitalocean.GetVpcResult> {
    return needed(digitalocean.getVpc({ id }, this.opts));
  }

  /** Returns a region's default VPC, if it has one. @throws UserError */
  public async defaultVpc(region: string): Promise<Partial<digitalocean.GetVpcResult> | undefined> {
    return (
      await needed(orNone(digitalocean.getVpc({ region }, this.opts), /unable to find default VPC/))
    )[0];
  }
}

/** Returns an answer that the program cannot do without. @throws UserError with DigitalOcean's reason. */
export async function needed<Answer>(answer: Promise<Answer>): Promise<Answer> {
  try {
    return await answer;
  } catch (error) {
    throw new UserError(reasonOf(error));
  }
}

async function tried<Answer>(
  what: string,
  scope: string,
  ask: () => Promise<Answer>,
): Promise<Answer | undefined> {
  try {
    return await ask();
  } catch (error) {
    void pulumi.log.warn(
      `DigitalOcean does not tell ${what}, so that is not checked before droplets are made or deleted. The token needs the scope \`${scope}\` for it (${reasonOf(error)})`,
    );
    return undefined;
  }
}

async function orNone<Answer>(answer: Promise<Answer>, none: RegExp): Promise<Answer[]> {
  try {
    return [await answer];
  } catch (error) {
    if (none.test(String(error))) return [];
    throw error;
  }
}
