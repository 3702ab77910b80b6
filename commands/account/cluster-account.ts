/** Finds the DigitalOcean account of a cluster. Every command that has a Pulumi stack gets its API client here. */
import { RENEW_TOKEN, TOKEN_EXPIRED } from "../../components/account/token";
import { Api, type ApiLimits, ApiRefusal, type ListedDroplet } from "../common/api";
import { CommandFailed } from "../common/process";
import type { Config } from "../pulumi/config";
import { clusterTags, DROPLET, type StateResource } from "../pulumi/state";
import { configuredLogin, describeToken, type Login, ownProviderName, storedLogin } from "./logins";

/** An account that has the resources in Pulumi's state, if the state has any. */
export interface Account {
  readonly api: Api;
  readonly login: Login;
  /** Lists the account's droplets. Only the first call sends requests. */
  readonly droplets: () => Promise<readonly ListedDroplet[]>;
  /** Whether a resource in the state proves that this is the cluster's account. */
  readonly isConfirmed: boolean;
  /** Whether the token in the state has expired, so that the configured token is in use. */
  readonly hasNewToken: boolean;
}

export interface AccountQuery {
  /** The state, with its secrets in clear text. */
  readonly state: readonly StateResource[];
  /** The tag of the cluster. It matters only if the state has clusters in several accounts. */
  readonly tag?: string;
  /** Is called only if the state has no token that works, because the configuration has to be decrypted too. */
  readonly readConfig: () => Promise<Config>;
  /** Whether to use the token of the next deployment. The default provider then gets the configured token. */
  readonly isForNextDeployment?: boolean;
  readonly limits?: ApiLimits;
}

/** No token leads to the cluster's account. */
export class NoAccount extends CommandFailed {
  public constructor(
    public readonly kind: "noToken" | "expired" | "otherAccount",
    public readonly what: string,
    public readonly todo: string,
  ) {
    super(`${what}. ${todo}`);
  }
}

const UNAUTHORIZED = 401;
const FORBIDDEN = 403;

/** The API's path for each type of resource whose ID no other account has. The longest-lived type comes first. */
const PATHS = new Map([
  ["digitalocean:index/tag:Tag", "tags"],
  ["digitalocean:index/firewall:Firewall", "firewalls"],
  [DROPLET, "droplets"],
  ["digitalocean:index/vpc:Vpc", "vpcs"],
  ["digitalocean:index/sshKey:SshKey", "account/keys"],
  ["digitalocean:index/loadBalancer:LoadBalancer", "load_balancers"],
  ["digitalocean:index/volume:Volume", "volumes"],
  ["digitalocean:index/reservedIp:ReservedIp", "reserved_ips"],
]);
/** How many single resources are requested from an account that has none of the state's droplets. */
const MAX_LOOKUPS = 10;

/**
 * Runs `act` in the cluster's account, with the token of the provider that manages the cluster. If DigitalOcean refuses
 * that token with 401 or 403 before `act` has changed anything, `act` runs again with the configured token. With an empty
 * state, only the configured token is used.
 *
 * @throws NoAccount if there is no token, if the token has expired, or if the account has none of the state's resources.
 */
export async function withAccount<T>(query: AccountQuery, act: (account: Account) => Promise<T>): Promise<T> {
  const resources = resourcesOfAccount(query);
  const provider = query.state.find(({ urn, id }) => `${urn}::${id}` === resources[0]?.provider);
  const ownProvider = provider && ownProviderName(provider);
  const stored = provider && (ownProvider || !query.isForNextDeployment) ? storedLogin(provider) : undefined;

  const clientFor = ({ token, endpoint }: Login) => new Api(token, endpoint, query.limits);
  const attempt = async (login: Login, api: Api, hasNewToken: boolean): Promise<T> => {
    let listing: Promise<ListedDroplet[]> | undefined;
    const droplets = () => (listing ??= api.droplets());
    const account = { api, login, droplets, hasNewToken, isConfirmed: resources.length > 0 };
    if (account.isConfirmed && !(await hasAnyOf(resources, account))) throw otherAccount(login);
    return act(account);
  };
  const explained = (error: unknown) => (hasStatus(error, UNAUTHORIZED) ? expired(ownProvider) : error);

  let refusal: ApiRefusal | undefined;
  if (stored) {
    const api = clientFor(stored);
    try {
      return await attempt(stored, api, false);
    } catch (error) {
      if (api.hasMadeChanges || !hasStatus(error, UNAUTHORIZED, FORBIDDEN)) throw error;
      refusal = error;
    }
  }

  const configured = configuredLogin(await query.readConfig());
  if (!configured || configured.token === stored?.token)
    throw refusal ? explained(refusal) : noToken(ownProvider);
  try {
    const hasNewToken = refusal?.status === UNAUTHORIZED && stored?.source.kind === "state";
    return await attempt(configured, clientFor(configured), hasNewToken);
  } catch (error) {
    // The token of another account is no replacement, so the refusal remains the cause.
    throw explained(refusal && error instanceof NoAccount ? refusal : error);
  }
}

/**
 * Chooses the token for a series of changes, which cannot switch to another token halfway. Prefers the token of the next
 * deployment, because a user who adds a missing scope configures a new token.
 *
 * @throws NoAccount if no token leads to the cluster's account.
 */
export function chooseAccount(query: AccountQuery): Promise<Account> {
  const choose = (isForNextDeployment: boolean) =>
    withAccount({ ...query, isForNextDeployment }, account => Promise.resolve(account));

  return choose(true).catch((error: unknown) => {
    if (error instanceof NoAccount || hasStatus(error, FORBIDDEN)) return choose(false);
    throw error;
  });
}

/** Returns one cluster's tag for each provider that manages a cluster. */
export function oneTagForEachProvider(state: readonly StateResource[]): string[] {
  const providerOf = (tag: string) => resourcesOfAccount({ state, tag })[0]?.provider;
  return [...new Map(clusterTags(state).map(tag => [providerOf(tag), tag])).values()];
}

/**
 * Returns this package's resources that have the cluster's provider, in the order of `PATHS`. The provider of a reserved
 * IP counts last, because a reserved IP may have an extra provider with the configured token.
 */
function resourcesOfAccount({ state, tag }: Pick<AccountQuery, "state" | "tag">): StateResource[] {
  const tags = clusterTags(state);
  const resources = [...PATHS].flatMap(([type, path]) =>
    state
      .filter(resource => resource.type === type && resource.urn.includes("digitalocean-swarm:index:"))
      // Any account may have a pool's tag, such as `web`.
      .filter(({ id }) => id !== undefined && (path !== "tags" || tags.includes(id))),
  );
  const first = resources.find(({ id }) => id === tag) ?? resources[0];
  return resources.filter(({ provider }) => provider === first?.provider);
}

/** Returns whether the account has one of these resources. @throws ApiRefusal if a missing scope leaves that open. */
async function hasAnyOf(resources: readonly StateResource[], { api, droplets }: Account): Promise<boolean> {
  const dropletIds = resources.filter(({ type }) => type === DROPLET).map(({ id }) => id);
  const hasDroplet = async () =>
    dropletIds.length > 0 && (await droplets()).some(({ id }) => dropletIds.includes(id));
  const lookups = resources
    .filter(({ type }) => type !== DROPLET)
    .slice(0, MAX_LOOKUPS)
    .map(resource => () => api.has(`${PATHS.get(resource.type)}/${resource.id}`));

  let refusal: ApiRefusal | undefined;
  for (const isFound of [hasDroplet, ...lookups]) {
    try {
      if (await isFound()) return true;
    } catch (error) {
      if (!hasStatus(error, FORBIDDEN)) throw error;
      refusal ??= error;
    }
  }
  if (refusal) throw refusal;
  return false;
}

function hasStatus(error: unknown, ...statuses: readonly number[]): error is ApiRefusal {
  return error instanceof ApiRefusal && statuses.includes(error.status);
}

/** @param ownProvider - The name of the provider that the user's program has given to the cluster. */
function noToken(ownProvider: string | undefined): NoAccount {
  return new NoAccount(
    "noToken",
    "there is no API token in the configuration or the environment",
    ownProvider
      ? `Export DIGITALOCEAN_TOKEN, which your program's provider "${ownProvider}" reads`
      : "Run `pulumi config set --secret digitalocean:token`, which prompts for the token",
  );
}

function expired(ownProvider: string | undefined): NoAccount {
  return new NoAccount(
    "expired",
    TOKEN_EXPIRED,
    ownProvider
      ? `Create a token with read and write access, give it to your program's provider "${ownProvider}", and deploy`
      : RENEW_TOKEN,
  );
}

/** The advice names no refresh, because a refresh with another account's token would empty the state. */
function otherAccount(login: Login): NoAccount {
  return new NoAccount(
    "otherAccount",
    `${describeToken(login)} leads to an account that has none of the resources in Pulumi's state`,
    "Use a token of the cluster's account, unless somebody has deleted all those resources",
  );
}
