/** Searches the accounts of a Pulumi stack's clusters for leftovers. */
import { type Account, oneTagForEachProvider, withAccount } from "../../account/cluster-account";
import type { ApiFirewall } from "../../account/firewalls";
import {
  type ApiLoadBalancer,
  type ApiReservedIp,
  type ApiVolume,
  findLeftovers,
  type Leftover,
  type Leftovers,
} from "../../account/leftovers";
import type { Login } from "../../account/logins";
import { type Owner, ownerOf } from "../../account/owner";
import { CommandFailed } from "../../common/process";
import type { Config } from "../../pulumi/config";
import { settingsOf } from "../../pulumi/settings";
import type { Stack } from "../../pulumi/state";
import { wantedBy } from "../../pulumi/wanted";
import { deletionCommand } from "./deletion";
import { type Obstacle, obstacleFinder } from "./obstacles";

/** A leftover, with the command that deletes it, or else with the reason why it has no command. */
export type Orphan = Leftover & ({ readonly command: string } | { readonly obstacle: Obstacle });

export interface Search extends Leftovers {
  /** Whether the state has a cluster's tag. Without a tag, nothing is certainly ours. */
  readonly hasTag: boolean;
  readonly ours: readonly Orphan[];
  /** For each list that could not be read, the reason. */
  readonly unchecked: readonly string[];
  /** The login that was used, if the state has no resource that could confirm its account. */
  readonly unconfirmed?: Login;
}

/**
 * @param stackName - The Pulumi stack that the user has named.
 * @throws NoAccount if no token leads to a cluster's account.
 */
export async function searchAccounts(stack: Stack, config: Config, stackName?: string): Promise<Search> {
  const settings = settingsOf(config);
  // Only this package's own program has the key `managers`. Another program may set the names in its code.
  const owner = ownerOf(stack, settings.managers && wantedBy(settings));
  const obstacleOf = obstacleFinder(stack);
  const search = async (account: Account) => {
    const found = await searchAccount(account, owner);
    const ours = found.ours.map(async (leftover): Promise<Orphan> => {
      const obstacle = await obstacleOf(leftover);
      return obstacle
        ? { ...leftover, obstacle }
        : { ...leftover, command: deletionCommand(leftover, account, config, stackName) };
    });
    return { ...found, ours: await Promise.all(ours), account };
  };

  const query = { state: stack.state, readConfig: () => Promise.resolve(config) };
  const [firstTag, ...otherTags] = oneTagForEachProvider(stack.state);
  const results = await Promise.all(
    [firstTag, ...otherTags].map(tag => withAccount({ ...query, tag }, search)),
  );
  return {
    hasTag: owner.tags.length > 0,
    ours: distinct(results.flatMap(({ ours }) => ours)),
    possiblyOurs: distinct(results.flatMap(({ possiblyOurs }) => possiblyOurs)),
    accessRules: distinct(results.flatMap(({ accessRules }) => accessRules)),
    unchecked: results.flatMap(({ unchecked }) => unchecked),
    unconfirmed: results.find(({ account }) => !account.isConfirmed)?.account.login,
  };
}

async function searchAccount(
  { api, droplets }: Account,
  owner: Owner,
): Promise<Leftovers & Pick<Search, "unchecked">> {
  const unchecked: string[] = [];
  // A token needs the scopes for volumes and load balancers only if its cluster has such resources.
  const list = <T>(path: string) =>
    api.list<T>(path, path).catch((error: unknown) => {
      if (!(error instanceof CommandFailed)) throw error;
      unchecked.push(error.message);
      return [];
    });

  const leftovers = findLeftovers(owner, {
    droplets: await droplets(),
    firewalls: await list<ApiFirewall>("firewalls"),
    volumes: await list<ApiVolume>("volumes"),
    balancers: await list<ApiLoadBalancer>("load_balancers"),
    reservedIps: await list<ApiReservedIp>("reserved_ips"),
  });
  return { ...leftovers, unchecked };
}

/** Two providers may lead to the same account. */
function distinct<Resource extends { readonly id: string }>(resources: readonly Resource[]): Resource[] {
  return [...new Map(resources.map(resource => [resource.id, resource])).values()];
}
