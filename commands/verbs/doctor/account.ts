import {
  type Check,
  checkImage,
  checkNewClusterFits,
  checkRoom,
  checkSameName,
  checkSizes,
  checkStatus,
  type Size,
} from "../../../components/account/checks";
import { RENEW_TOKEN, TOKEN_EXPIRED } from "../../../components/account/token";
import { keyErrors } from "../../../components/ssh/keys";
import type { Api, ApiResponse } from "../../common/api";
import type { Wanted } from "../../pulumi/wanted";

/** Maps the API path of each resource type that every cluster needs to the token scope required to create it. */
const REQUIRED_SCOPES = {
  tags: "tag",
  "account/keys": "ssh_key",
  firewalls: "firewall",
  droplets: "droplet",
  reserved_ips: "reserved_ip",
};

interface Account {
  readonly status: string;
  readonly status_message: string;
  readonly droplet_limit: number;
  readonly reserved_ip_limit?: number;
}

/**
 * Checks whether the cluster can be created in this account, without changing the account.
 *
 * @param tag - The cluster's tag, if an unfinished first `pulumi up` has already created it.
 */
export async function checkAccount(api: Api, wanted: Wanted, tag?: string): Promise<Check[]> {
  const { status, body } = await api.request("GET", "account");
  if (status === 401) return [{ what: TOKEN_EXPIRED, todo: RENEW_TOKEN }];

  if (status >= 300 && status !== 403) return [unanswered("the account", status)];

  const account = body.account as Account | undefined;
  const [scopeChecks, availabilityChecks] = await Promise.all([
    checkScopes(api, wanted),
    checkAvailability(api, wanted),
  ]);
  return [
    { what: "DigitalOcean accepts the API token" },
    ...(account ? checkStatus(account.status, account.status_message) : []),
    ...scopeChecks,
    ...availabilityChecks,
    ...(account
      ? await checkLimits(api, account, wanted, tag)
      : [
          {
            what: `DigitalOcean did not show the account (status ${status}), so its limits were not checked`,
            todo: "Give the token the scope `account:read`",
          },
        ]),
    ...(await checkKeys(api, wanted)),
  ];
}

function unanswered(subject: string, status: number): Check {
  return {
    what: `DigitalOcean responded with ${status}, so ${subject} could not be checked`,
    todo: "Check https://status.digitalocean.com, and run `digitalocean-swarm doctor` again later",
  };
}

/**
 * Checks the token's create scopes by sending empty POST requests. These create nothing: the API responds with 403 if the
 * token lacks the scope, and otherwise rejects the request as incomplete.
 */
async function checkScopes(api: Api, { extras }: Wanted): Promise<Check[]> {
  const responses = await Promise.all(
    Object.entries({ ...REQUIRED_SCOPES, ...extras }).map(
      async ([path, scope]) => [`${scope}:create`, (await api.request("POST", path, {})).status] as const,
    ),
  );

  const forbidden = responses.filter(([, status]) => status === 403).map(([scope]) => scope);
  const [, failure] = responses.find(([, status]) => status === 429 || status >= 500) ?? [];
  if (forbidden.length === 0 && failure) return [unanswered("the token's permissions", failure)];

  return forbidden.length === 0
    ? [{ what: "the token may create all resources of the cluster" }]
    : [
        {
          what: `the token lacks these scopes: ${forbidden.join(", ")}`,
          todo: "Create a token with full access, or with the scopes in docs/requirements.md",
        },
      ];
}

/** Checks that the droplet sizes and images are available in the region. */
async function checkAvailability(api: Api, { region, sizes, images }: Wanted): Promise<Check[]> {
  const sizeChecks = checkSizes(await api.list<Size>("sizes", "sizes"), region, sizes);
  const imageChecks = images.map(async name => {
    const path = `images/${encodeURIComponent(name)}`;
    const image = await api.find<{ regions: string[]; min_disk_size: number }>(path, "image");
    // If the size checks failed, the region itself may be wrong. In that case, do not also check that the image is available
    // in the region, because one wrong region would be reported twice.
    const validRegion = sizeChecks.some(({ todo }) => todo) ? undefined : region;
    return checkImage(
      name,
      image && { regions: image.regions, minDiskSize: image.min_disk_size },
      validRegion,
    );
  });
  return [...sizeChecks, ...(await Promise.all(imageChecks))];
}

/** Checks that a new cluster fits within the account's limits, and that no other cluster has the same name. */
async function checkLimits(
  api: Api,
  account: Account,
  { name, droplets, managers, reservedIps }: Wanted,
  tag?: string,
): Promise<Check[]> {
  if (droplets === 0) return [];

  const [machines, addresses] = await Promise.all([api.droplets(), api.request("GET", "reserved_ips")]);
  return [
    checkNewClusterFits({ managers, droplets }, machines.length, account.droplet_limit),
    ...(account.reserved_ip_limit === undefined
      ? []
      : [checkRoom("reserved IPs", reservedIps, totalCount(addresses), account.reserved_ip_limit)]),
    ...checkSameName(name, machines, tag),
  ];
}

/**
 * Checks that the configured SSH keys are valid, that `publicKey` is new to the account, and that
 * `existingKey` exists.
 */
async function checkKeys(api: Api, { ssh, droplets }: Wanted): Promise<Check[]> {
  const { publicKey, privateKey, existingKey } = ssh;
  // Skip the SSH key checks if no private key is configured. Also skip them if the cluster already exists and has a
  // configured public key, because that key has already been added to the account.
  if (privateKey === undefined || (publicKey !== undefined && droplets === 0)) return [];

  const errors = keyErrors(ssh);
  if (errors.length > 0)
    return errors.map(({ path, reason }) => ({
      what: `${path} ${reason}`,
      todo: "Correct this value in the configuration",
    }));

  const keys = await api.list<{ id: number; fingerprint: string; public_key: string }>(
    "account/keys",
    "ssh_keys",
  );

  // A public key is `TYPE DATA COMMENT`. Only the data identifies the key.
  const isSameKey = (first: string, second: string) => first.split(/\s+/)[1] === second.split(/\s+/)[1];
  if (publicKey !== undefined) {
    const duplicate = keys.find(key => isSameKey(key.public_key, publicKey.trim()));
    return duplicate
      ? [
          {
            what: "the account already has the key in `ssh.publicKey`, and DigitalOcean rejects duplicate keys",
            todo: `Set \`ssh.existingKey: ${duplicate.id}\` instead of \`publicKey\`, unless this stack uploaded the key`,
          },
        ]
      : [];
  }

  const exists = keys.some(({ id, fingerprint }) => [String(id), fingerprint].includes(String(existingKey)));
  return exists
    ? [{ what: "the account has the key that `ssh.existingKey` names" }]
    : [
        {
          what: "the account has no key that `ssh.existingKey` names",
          todo: "Set `ssh.existingKey` to an ID or a fingerprint from `doctl compute ssh-key list`",
        },
      ];
}

function totalCount({ body }: ApiResponse): number {
  return (body.meta as { total?: number } | undefined)?.total ?? 0;
}
