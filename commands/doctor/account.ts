import { keyFaults } from "../../components/ssh/keys";
import type { Answer, Api } from "../api";
import type { Check } from "./check";
import type { Wanted } from "./wanted";

/** The API's paths for the resources that a cluster has by default. */
const MADE = ["tags", "account/keys", "firewalls", "droplets", "reserved_ips"];

interface Account {
  readonly status: string;
  readonly status_message: string;
  readonly droplet_limit: number;
  readonly reserved_ip_limit?: number;
}

/** Checks whether the cluster can be made in this account. It changes nothing there. */
export async function checkAccount(api: Api, wanted: Wanted): Promise<Check[]> {
  const { status, body } = await api.ask("GET", "account");
  if (status === 401)
    return [
      {
        what: "DigitalOcean refuses the API token",
        todo: "Make one that may read and write at https://cloud.digitalocean.com/account/api/tokens, then `pulumi config set --secret digitalocean:token`",
      },
    ];
  const account = body.account as Account | undefined;
  const [rights, places] = await Promise.all([checkRights(api), checkPlaces(api, wanted)]);
  return [
    { what: "DigitalOcean accepts the API token" },
    ...(account && account.status !== "active"
      ? [
          {
            what: `the account is "${account.status}": ${account.status_message}`,
            todo: "Look at it in the control panel",
          },
        ]
      : []),
    ...rights,
    ...places,
    ...(account
      ? await checkRoom(api, account, wanted)
      : [
          {
            what: `DigitalOcean did not show the account (status ${status}), so its limits were not checked`,
            todo: "Give the token the scope `account:read`",
          },
        ]),
    ...(await checkKeys(api, wanted)),
  ];
}

/**
 * Checks what the token may create, by requests without content. They create nothing: the API refuses them with 403 if the token
 * lacks the right, and otherwise as incomplete.
 */
async function checkRights(api: Api): Promise<Check[]> {
  const answers = await Promise.all(
    MADE.map(async path => [path, (await api.ask("POST", path, {})).status] as const),
  );
  const forbidden = answers.filter(([, status]) => status === 403).map(([path]) => path);
  return forbidden.length === 0
    ? [{ what: "the token may make what a cluster consists of" }]
    : [
        {
          what: `the token may not make: ${forbidden.join(", ")}`,
          todo: "Give it the right to read and write, or make another token",
        },
      ];
}

async function checkPlaces(api: Api, { region, sizes }: Wanted): Promise<Check[]> {
  const all = await api.list<{ slug: string; regions: string[]; available: boolean }>("sizes", "sizes");
  const regionsOf = (size: string) =>
    all.find(({ slug, available }) => slug === size && available)?.regions ?? [];
  if (region === undefined)
    return sizes
      .filter(size => regionsOf(size).length === 0)
      .map(size => ({ what: `there is no size "${size}"`, todo: "`doctl compute size list` shows them" }));
  if (!all.some(({ regions }) => regions.includes(region)))
    return [
      {
        what: `there is no region "${region}" that takes droplets`,
        todo: "`doctl compute region list` shows them",
      },
    ];
  return sizes.map(size => {
    const regions = regionsOf(size);
    if (regions.includes(region)) return { what: `${region} has droplets of the size ${size}` };
    return {
      what: `${region} has no droplets of the size ${size}`,
      todo:
        regions.length > 0
          ? `Choose another size, or one of these regions: ${regions.join(", ")}`
          : "`doctl compute size list` shows which sizes there are",
    };
  });
}

/** Checks whether the account's limits leave room for the cluster. It skips a cluster that exists, as that has its droplets. */
async function checkRoom(api: Api, account: Account, { droplets, reservedIps }: Wanted): Promise<Check[]> {
  if (droplets === 0) return [];
  const [machines, addresses] = await Promise.all([
    api.ask("GET", "droplets"),
    api.ask("GET", "reserved_ips"),
  ]);
  const room = (what: string, wanted: number, used: number, limit: number): Check => {
    const state = `${used} of ${limit} ${what} are in use, and the cluster needs ${wanted}`;
    return used + wanted <= limit
      ? { what: state }
      : { what: state, todo: "Ask for a higher limit in the control panel, or remove what nobody needs" };
  };
  return [
    room("droplets", droplets, totalOf(machines), account.droplet_limit),
    ...(account.reserved_ip_limit === undefined
      ? []
      : [room("reserved IPs", reservedIps, totalOf(addresses), account.reserved_ip_limit)]),
  ];
}

async function checkKeys(api: Api, { ssh, droplets }: Wanted): Promise<Check[]> {
  const { publicKey, privateKey, existingKey } = ssh;
  // If the cluster exists, the account already has its key.
  if (privateKey === undefined || (publicKey !== undefined && droplets === 0)) return [];
  const faults = keyFaults(ssh);
  if (faults.length > 0)
    return faults.map(({ path, reason }) => ({
      what: `${path} ${reason}`,
      todo: "Mend it in the configuration",
    }));
  const keys = await api.list<{ id: number; fingerprint: string; public_key: string }>(
    "account/keys",
    "ssh_keys",
  );
  const isSame = (one: string, other: string) => one.split(/\s+/)[1] === other.split(/\s+/)[1];
  if (publicKey !== undefined) {
    const own = keys.find(key => isSame(key.public_key, publicKey.trim()));
    return own
      ? [
          {
            what: "the account has the key of `ssh.publicKey` already, and takes a key once",
            todo: `Name it by \`ssh.existingKey: ${own.id}\` in place of \`publicKey\`, unless this stack has put it there`,
          },
        ]
      : [];
  }
  const isThere = keys.some(({ id, fingerprint }) => [String(id), fingerprint].includes(String(existingKey)));
  return isThere
    ? [{ what: "the account has the key that `ssh.existingKey` names" }]
    : [
        {
          what: "the account has no key that `ssh.existingKey` names",
          todo: "`doctl compute ssh-key list` shows them",
        },
      ];
}

function totalOf({ body }: Answer): number {
  return (body.meta as { total?: number } | undefined)?.total ?? 0;
}
