import type { AddressInfo } from "node:net";

import { Api } from "../../../../commands/common/api";
import { apiLoginOf } from "../../../../commands/pulumi/api-login";
import { type Wanted, wantedBy } from "../../../../commands/pulumi/wanted";
import { checkAccount } from "../../../../commands/verbs/doctor/account";
import { checkAddress } from "../../../../commands/verbs/doctor/machine";
import { readSettings } from "../../../../components/program/settings";
import { Lab } from "../../../../lab/tests/api/helpers";

const WANTED: Wanted = {
  name: "swarm",
  region: "fra1",
  images: ["debian-13-x64"],
  sizes: ["s-1vcpu-2gb"],
  droplets: 5,
  managers: 3,
  extras: {},
  reservedIps: 1,
  sshFrom: [],
  ssh: {},
};

async function account(lab: Lab, wanted: Partial<Wanted> = {}): Promise<string[]> {
  const { port } = lab.api.app.server.address() as AddressInfo;
  const checks = await checkAccount(new Api("token", `http://127.0.0.1:${port}`), { ...WANTED, ...wanted });
  return checks.flatMap(({ what, todo }) => (todo === undefined ? [] : `${what}: ${todo}`));
}

/** Starts the API of an account with room for five droplets and a reserved IP. */
async function startLab(): Promise<Lab> {
  const lab = await Lab.start({ limits: { reservedIpLimit: 1 }, behaviour: { dropletLimit: 5 } });
  await lab.api.app.listen({ host: "127.0.0.1", port: 0 });
  return lab;
}

const refuse = (lab: Lab, path: string, status: number, method = "*") =>
  lab.post("/lab/faults", { method, path, status, times: 100 });

test("an account with room for the cluster passes, and the check creates nothing in it", async () => {
  const lab = await startLab();
  expect(await account(lab)).toEqual([]);
  for (const [path, key] of Object.entries({
    tags: "tags",
    droplets: "droplets",
    reserved_ips: "reserved_ips",
  }))
    expect((await lab.get<Record<string, unknown>>(`/v2/${path}`)).body[key]).toEqual([]);
});

test("a refused token and a read-only token are reported as such", async () => {
  const lab = await startLab();
  await refuse(lab, "droplets$", 403, "POST");
  expect(await account(lab)).toEqual([
    expect.stringMatching(/lacks these scopes: droplet:create: Create a token/),
  ]);
  await refuse(lab, "account", 401);
  expect(await account(lab)).toEqual([
    expect.stringMatching(/^the API token has expired or was revoked: Create a token/),
  ]);
});

test.each([
  ["account$", 403, "GET", /Give the token the scope `account:read`$/],
  [
    "account$",
    400,
    "GET",
    /^DigitalOcean responded with 400, so the account could not be checked(?!.*scope)/,
  ],
  [
    "droplets$",
    500,
    "POST",
    /^DigitalOcean responded with 500, so the token's permissions could not(?!.*scope)/,
  ],
])("only a 403 is blamed on a scope: %s answers %i", async (path, status, method, check) => {
  const lab = await startLab();
  await refuse(lab, path, status, method);
  expect(await account(lab)).toEqual([expect.stringMatching(check)]);
});

test.each([
  [{}, "load_balancer:create, certificate:create, domain:create"],
  [{ loadBalancer: false }, "domain:create"],
  [{ dns: "elsewhere", certificate: "own" }, "load_balancer:create"],
])("the ingress %j needs %s", async (ingress, scopes) => {
  const lab = await startLab();
  const { extras } = wantedBy(readSettings({ ingress: { domain: "example.com", ...ingress } }));
  expect(await account(lab, { extras })).toEqual([]);
  await refuse(lab, "load_balancers|certificates|records", 403, "POST");
  expect(await account(lab, { extras })).toEqual([expect.stringContaining(`scopes: ${scopes}: `)]);
});

test.each([
  [3, 5, 3, "1 for the managers and 1 for all workers fits, and leaves room"],
  [3, 5, 4, "3 for the managers and 0 for all workers fits, and leaves room"],
  [1, 9, 5, "1 for the managers and 3 for all workers fits"],
  [5, 5, 3, "1 for the managers and 0 for all workers fits"],
  [3, 5, 1, "1 for the managers and 0 for all workers fits, and leaves no room"],
])(
  "%i managers of %i nodes at a limit of %i: the advice is %s",
  async (managers, droplets, dropletLimit, advice) => {
    const lab = await startLab();
    await lab.post("/lab/behaviour", { dropletLimit });
    expect(await account(lab, { managers, droplets })).toEqual([expect.stringContaining(advice)]);
  },
);

test("an unknown region, an unavailable size and a limit that is too low are reported", async () => {
  const lab = await startLab();
  expect(await account(lab, { region: "fra9" })).toEqual([expect.stringMatching(/no region "fra9"/)]);
  expect(await account(lab, { region: "nyc2", sizes: ["c-2"] })).toEqual([
    expect.stringMatching(
      /^nyc2 has no droplets of the size c-2: Choose another size. This size is available in .*fra1/,
    ),
  ]);
  expect(await account(lab, { droplets: 6 })).toEqual([
    expect.stringMatching(/^0 of 5 droplets are in use, and the cluster needs 6: Ask/),
  ]);
});

test("the configuration is read in the form of this package's program, and in that of its template", () => {
  const wanted = (values: Record<string, unknown>) => wantedBy(readSettings(values));
  const config = {
    region: "nyc3",
    managers: { count: 3, size: "s-2vcpu-4gb" },
    workers: { web: { count: "2", nodes: { "1": { size: "c-2" } } } },
    firewall: { sshFrom: ["192.0.2.0/24"] },
  };
  expect(wanted(config)).toEqual({
    reservedIps: 1,
    managers: 3,
    extras: {},
    name: "swarm",
    region: "nyc3",
    images: ["debian-13-x64"],
    sizes: ["s-2vcpu-4gb", "s-1vcpu-2gb", "c-2"],
    droplets: 5,
    sshFrom: ["192.0.2.0/24"],
    ssh: {},
  });
  expect(wanted({ region: "AMS3", sshFrom: "192.0.2.7" })).toMatchObject({
    region: "ams3",
    sshFrom: ["192.0.2.7/32"],
  });
  // `sshFrom` is in the program, or is not set yet.
  expect(wanted({ region: "ams3" }).sshFrom).toBeUndefined();
  expect(wanted({ managers: { count: 1 } }).sshFrom).toEqual([]);
});

test("the token in the configuration wins over the token in the environment", () => {
  const env = { DIGITALOCEAN_TOKEN: "of-env" };
  const entries = { "digitalocean:token": { value: "the-token", secret: true } };
  expect(apiLoginOf(entries, env)).toEqual({ token: "the-token", endpoint: undefined });
  expect(apiLoginOf({}, env).token).toBe("of-env");
});

test.each([
  [["192.0.2.0/24"], "192.0.2.7", true],
  [["192.0.2.0/24", "2001:db8::/32"], "2001:db8::7", true],
  [["192.0.2.0/24"], "198.51.100.7", false],
  [[], "192.0.2.7", false],
  [["192.0.2.0/24"], "nonsense", false],
])("whether %j lets %s in: %s", async (sshFrom, address, isIn) => {
  const [check] = await checkAddress(sshFrom, address);
  expect(check?.todo === undefined).toBe(isIn);
});
