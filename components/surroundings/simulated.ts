import { Account } from "../account/account";
import { asOwnQuery } from "../testing/mocks";
import type { Surroundings } from "./real";

/**
 * An account that has whatever the program names: each domain, reserved IP and VPC. Its sizes, images, keys and limits
 * are unknown, so they are not checked. The test's mocks answer the remaining queries.
 */
class SimulatedAccount extends Account {
  public override sizes = unknown;
  public override limits = unknown;
  public override keys = unknown;
  public override image = unknown;

  /** Returns the mocked droplets. A mock need not list their volumes, and no volume counts as attached. */
  public override async droplets(): ReturnType<Account["droplets"]> {
    return (await asOwnQuery(() => super.droplets()))?.map(droplet => ({ ...droplet, volumeIds: [] }));
  }

  public override hasReservedIp(): Promise<boolean> {
    return Promise.resolve(true);
  }

  public override async vpcIn(region: string, id: string | undefined): ReturnType<Account["vpcIn"]> {
    return { ...(await super.vpcIn(region, id)), isInRegion: true };
  }

  public override vpc(id: string | undefined): ReturnType<Account["vpc"]> {
    return asOwnQuery(() => super.vpc(id));
  }

  public override defaultVpc(region: string): ReturnType<Account["defaultVpc"]> {
    return asOwnQuery(() => super.defaultVpc(region));
  }

  public override records(zone: string): ReturnType<Account["records"]> {
    return asOwnQuery(() => super.records(zone));
  }

  public override async zoneOf(domain: string): Promise<string> {
    return (await asOwnQuery(() => super.zoneOf(domain))) ?? domain;
  }
}

const unknown = (): Promise<undefined> => Promise.resolve(undefined);

/** The surroundings of a user's unit test. Its keys and addresses are made up, and its machine needs no tools. */
export const SIMULATED: Surroundings = {
  account: opts => new SimulatedAccount(opts),
  reportsAddressesLate: false,
  knowsCertificates: false,
  keyErrors: () => [],
  existingKey: ({ existingKey }) => Promise.resolve({ fingerprint: String(existingKey), errors: [] }),

  machineErrors: () => [],
  hasSsh: () => true,
  reachesHosts: false,
  makesOptionalRequests: false,
  buildsImages: false,
};
