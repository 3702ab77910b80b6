import { readdirSync } from "node:fs";

import { type Rule, rulesBeyond } from "../../../../../commands/account/firewall-rules";
import { buildReport } from "../../../../../commands/verbs/status/report";
import { KEPT_STATES } from "../../../../upgrade/kept-state";
import { commitOf } from "../../../../upgrade/released-program";
import { AccountOfState, type Values } from "../../../helpers/account-of-state";
import { CLUSTER, found, NOW } from "../../../helpers/fixtures";

const FIREWALL = /^firewalls\/d4b6/;
const INGRESS_FIREWALL = /^firewalls\/b242/;
const BALANCER = /^load_balancers/;
const CERTIFICATE = /^certificates\//;
const RECORDS = /records$/;

type Edit = (account: AccountOfState) => unknown;
const set =
  (path: RegExp, changes: Values): Edit =>
  account =>
    Object.assign(account.item(path), changes);
const respond =
  (path: RegExp, status: number): Edit =>
  account =>
    account.responses.set(account.pathOf(path), status);
const editRecords =
  (edit: (records: Values[]) => unknown): Edit =>
  account =>
    edit(account.item(RECORDS) as unknown as Values[]);
const withoutOutboundRules = set(FIREWALL, { outbound_rules: null });

async function problemsAfter(edit: Edit, options?: Parameters<AccountOfState["check"]>[0]) {
  const account = new AccountOfState();
  edit(account);
  return (await account.check(options)).findings.map(({ what, todo }) => `${what}. ${todo}`);
}

// The stacks of 0.1.0 lack the outputs that any command needs.
const STATES = readdirSync(KEPT_STATES).filter(file => !file.startsWith(commitOf("0.1.0")));

test.each(STATES.map(file => file.replace(".json.gz", "")))(
  "an account that matches the state %s has no problem, and each resource is requested",
  async name => {
    const account = new AccountOfState(name);
    const { findings, unasked, unchecked } = await account.check();
    expect([findings, unasked, unchecked]).toEqual([[], undefined, []]);
    const paths = [...account.responses.keys()].filter(path => /^(firewall|load|cert)/.test(path));
    expect(account.requests).toEqual(expect.arrayContaining(paths));
    expect(account.requests.filter(path => path.endsWith("/records")).length).toBeLessThan(2);
  },
);

describe("firewall rules are compared by the traffic that they allow", () => {
  const tcp = (ports: string, ...addresses: string[]): Rule => ({
    direction: "inbound",
    protocol: "tcp",
    ports,
    addresses,
  });

  test.each<[string, Rule[], Rule[]]>([
    ["all ports", [tcp("1-65535", "::/0")], [tcp("0", "::/0")]],
    ["the word all", [tcp("all", "::/0")], [tcp("1-65535", "0::0/0")]],
    ["a single address", [tcp("22", "192.0.2.7/32")], [tcp("22-22", "192.0.2.7")]],
    ["IPv6", [tcp("22", "2001:db8::1/128")], [tcp("22", "2001:0DB8:0::1")]],
    ["split ports", [tcp("80-82", "::/0")], [tcp("82", "::/0"), tcp("80-81", "::/0")]],
    ["split sources", [tcp("80", "::/0", "0.0.0.0/0")], [tcp("80", "0.0.0.0/0"), tcp("80", "::/0")]],
    ["a redundant rule", [tcp("22", "192.0.2.0/24")], [tcp("22", "192.0.2.0/24"), tcp("22", "192.0.2.7")]],
  ])("%s is no difference", (_, saved, actual) => {
    expect([rulesBeyond(saved, actual), rulesBeyond(actual, saved)]).toEqual([[], []]);
  });

  test.each<[string, Rule, Rule[]]>([
    ["inbound 22/tcp from 0.0.0.0/0", tcp("22", "192.0.2.7", "0.0.0.0/0"), [tcp("22", "192.0.2.0/24")]],
    ["inbound 22/tcp from ::/0", tcp("22", "::/0"), [tcp("22", "0.0.0.0/0")]],
    ["inbound 80-82/tcp from ::/0", tcp("80-82", "::/0"), [tcp("80", "::/0"), tcp("82", "::/0")]],
    ["inbound 53/udp from ::/0", { ...tcp("53", "::/0"), protocol: "udp" }, [tcp("53", "::/0")]],
    ["outbound 53/tcp to ::/0", { ...tcp("53", "::/0"), direction: "outbound" }, [tcp("53", "::/0")]],
    ["inbound 22/tcp from the droplet 7", { ...tcp("22"), droplets: [7] }, [{ ...tcp("22"), tags: ["7"] }]],
  ])("%s is a difference", (text, rule, others) => {
    expect(rulesBeyond([rule], others)).toEqual([text]);
  });
});

test.each<[string, Edit, RegExp]>([
  ["outbound rules are gone", withoutOutboundRules, /Missing: .*outbound 1-65535\/udp to /],
  ["the firewall is deleted", respond(FIREWALL, 404), /^the firewall was deleted/],
  ["the firewall has lost its tag", set(FIREWALL, { tags: [] }), /no longer applies to the tag swarm-/],
  [
    "the firewall protects another droplet",
    set(FIREWALL, { droplet_ids: [7] }),
    /Added: the target droplet 7\. Give/,
  ],
  ["the ingress's firewall is deleted", respond(INGRESS_FIREWALL, 404), /firewall ingress-\w+ was deleted/],
  [
    "the ingress's firewall is empty",
    set(INGRESS_FIREWALL, { inbound_rules: [] }),
    /Missing: inbound 8480\/tcp from the load balancer/,
  ],
  ["the load balancer is deleted", respond(BALANCER, 404), /load balancer \S+ was deleted.*new address/],
  [
    "the targets are others",
    set(BALANCER, { tag: "web" }),
    /Missing: the target tag swarm-\w+\. Added: the target tag web/,
  ],
  ["the load balancer has failed", set(BALANCER, { status: "errored" }), /as errored/],
  [
    "the load balancer denies a source",
    set(BALANCER, { firewall: { deny: ["ip:192.0.2.9"] } }),
    /Added: the firewall rule that denies ip:192/,
  ],
  ["the redirect is off", set(BALANCER, { redirect_http_to_https: false }), /Missing: the redirect/],
  [
    "the PROXY protocol is off",
    set(BALANCER, { enable_proxy_protocol: false }),
    /Missing: the PROXY protocol/,
  ],
  [
    "the health check is another",
    set(BALANCER, { health_check: { protocol: "tcp", port: 81 } }),
    /Added: the health check of 81\/tcp\./,
  ],
  [
    "the load balancer has another certificate",
    account => account.responses.set("certificates/renewed-id", { certificate: { name: "other" } }),
    /Added: the rule from 443\/https to 8480\/http with the certificate other/,
  ],
  ["the certificate has failed", set(CERTIFICATE, { state: "error" }), /could not issue or renew/],
  [
    "the certificate lacks a host",
    set(CERTIFICATE, { dns_names: ["example.org"] }),
    /Missing: the host \*\.example\.org/,
  ],
  [
    "the certificate is deleted",
    account => account.responses.set("certificates", { certificates: [] }),
    /certificate \S+ was deleted/,
  ],
  [
    "a record is deleted",
    editRecords(records => records.pop()),
    /name \*\.example\.org .*Missing: the A record [\d.]+ Run `pulumi up --refresh`/,
  ],
  [
    "a record points elsewhere",
    editRecords(([first = {}]) => (first.data = "192.0.2.9")),
    /Added: the A record 192\.0\.2\.9\. Run `pulumi up --refresh`/,
  ],
  [
    "a name has a second record",
    editRecords(records => records.push({ id: 7, name: "@", type: "A", data: "192.0.2.9" })),
    /Pulumi\. Added: .*`doctl compute domain records delete example\.org 7`$/,
  ],
  ["the domain is deleted", respond(RECORDS, 404), /^the domain example\.org was deleted/],
])("%s: one problem", async (_, edit, problem) => {
  expect(await problemsAfter(edit)).toEqual([expect.stringMatching(problem)]);
});

test.each<[string, Edit]>([
  [
    "the load balancer has other droplets with the tag, and another size",
    set(BALANCER, { droplet_ids: [7], size_unit: 2 }),
  ],
  ["the load balancer still has the ID from before a renewal", respond(CERTIFICATE, 404)],
  [
    "the domain is deleted after a change to `dns: elsewhere`",
    account => {
      for (const resource of account.state.filter(({ type }) => type.endsWith(":DnsRecord")))
        Object.assign(resource, { retainOnDelete: true });
      respond(RECORDS, 404)(account);
    },
  ],
  ["the certificate is being renewed", set(CERTIFICATE, { state: "pending" })],
  [
    "a record was created again with its address",
    editRecords(([first = {}]) => Object.assign(first, { id: 7, ttl: 60 })),
  ],
  [
    "the domain has other records",
    editRecords(records =>
      records.push(
        { name: "@", type: "MX", data: "mail" },
        { name: "@", type: "AAAA", data: "::1" },
        { name: "www", type: "A", data: "192.0.2.9" },
      ),
    ),
  ],
])("%s: no problem", async (_, edit) => {
  expect(await problemsAfter(edit)).toEqual([]);
});

test("a deleted firewall is still reported after a refresh has removed it from the state", async () => {
  const account = new AccountOfState();
  respond(FIREWALL, 404)(account);
  account.state.splice(
    account.state.findIndex(({ id }) => id?.startsWith("d4b6")),
    1,
  );
  expect((await account.check()).findings).toMatchObject([{ about: "firewall" }]);
});

test.each([
  ["has begun", { isPending: true }, [expect.stringMatching(/^the firewall is unchecked: a deployment/)]],
  ["has ended since the state was read", { outputs: { outboundRules: [] } }, []],
])("a deployment's change that %s is no problem", async (_, changes, unchecked: unknown) => {
  const account = new AccountOfState();
  withoutOutboundRules(account);
  const later = account.state.map(resource =>
    resource.id?.startsWith("d4b6") ? { ...resource, ...changes } : resource,
  );
  expect(await account.check({ later })).toMatchObject({ findings: [], unchecked });
});

test("a missing scope leaves only its resources unchecked", async () => {
  const account = new AccountOfState();
  withoutOutboundRules(account);
  respond(RECORDS, 403)(account);
  expect(await account.check()).toMatchObject({
    findings: [{ about: "firewall" }],
    unchecked: [expect.stringMatching(/^a part of the ingress is unchecked: .*records: 403 refused$/)],
  });
});

test.each<[string, Edit, string[]]>([
  ["a missing rule explains", withoutOutboundRules, ["firewall"]],
  ["an added target does not explain", set(FIREWALL, { droplet_ids: [7] }), ["firewall", "shop_web"]],
])("%s a URL that fails", async (_, edit, subjects) => {
  const account = new AccountOfState();
  edit(account);
  const problems = [{ kind: "status", what: "it responds with 504", todo: "See its log" } as const];
  const urls = [{ url: "https://example.org", service: "shop_web", problems }];
  const { findings } = buildReport(CLUSTER, found({}), NOW, await account.check(), [], urls);
  expect(findings.map(({ about }) => about)).toEqual(subjects);
});

test.each([
  ["inbound_rules", "22", ["ssh"]],
  ["inbound_rules", "4789", ["overlay", "urls"]],
  ["inbound_rules", "443", ["port 443/tcp"]],
  ["outbound_rules", "0", []],
])("without its %s for the port %s, the firewall explains only %j", async (key, ports, blocked) => {
  const account = new AccountOfState();
  const firewall = account.item(FIREWALL);
  firewall[key] = (firewall[key] as Values[]).filter(rule => rule.ports !== ports);
  expect(await account.check()).toMatchObject({ findings: [{ about: "firewall" }], blocked });
});

describe("a deny rule is never read as an allow rule", () => {
  const deny = (ports: string, address: string) => ({
    action: "deny",
    protocol: "tcp",
    ports,
    sources: { addresses: [address] },
  });
  async function check(edit: (rules: Values[]) => Values[]) {
    const account = new AccountOfState();
    const firewall = account.item(FIREWALL);
    firewall.inbound_rules = edit(firewall.inbound_rules as Values[]);
    const { findings, blocked } = await account.check();
    return { text: findings.map(({ what, todo }) => `${what}. ${todo}`).join(), blocked };
  }

  test.each(["443", "22"])("a block of one address on port %s is reported as a block", async port => {
    const { text, blocked } = await check(rules => [...rules, deny(port, "198.51.100.9")]);
    expect(text).toContain(`Pulumi. Added: a rule that denies inbound ${port}/tcp from 198.51.100.9.`);
    expect(text).toContain("a separate firewall");
    expect(text).not.toContain("`firewall`");
    expect(blocked).toEqual([]);
  });

  test("an allow rule that was switched to deny is missing", async () => {
    const { text, blocked } = await check(rules =>
      rules.map(rule => ({ ...rule, action: rule.ports === "443" ? "deny" : "allow" })),
    );
    expect(text).toMatch(
      /Missing: inbound 443\/tcp from [^;]*Added: a rule that denies inbound 443\/tcp [^;]*$/,
    );
    expect(blocked).toEqual(["port 443/tcp"]);
  });

  test("a deny rule that overrides an allow rule explains the closed path", async () => {
    expect((await check(rules => [...rules, deny("22", "0.0.0.0/0")])).blocked).toEqual(["ssh"]);
  });

  test("a deny rule in the state is missing if the account allows its traffic instead", async () => {
    const account = new AccountOfState();
    const saved = account.state.find(({ id }) => id?.startsWith("d4b6"))?.outputs?.inboundRules as Values[];
    saved.push({ action: "deny", protocol: "tcp", portRange: "443", sourceAddresses: ["198.51.100.9"] });
    expect((await account.check()).findings).toMatchObject([
      {
        what: expect.stringMatching(
          /Missing: a rule that denies inbound 443\/tcp from 198.51.100.9$/,
        ) as string,
      },
    ]);

    (account.item(FIREWALL).inbound_rules as Values[]).push(deny("443", "198.51.100.9"));
    expect((await account.check()).findings).toEqual([]);
  });
});

test("a second provider with the same token does not make the check read the configuration", async () => {
  const account = new AccountOfState();
  const urn = "urn:pulumi:lab::digitalocean-swarm::pulumi:providers:digitalocean::second";
  account.state.push({ urn, id: "1", type: "pulumi:providers:digitalocean", inputs: { token: "lab" } });
  Object.assign(account.state.find(({ type }) => type.endsWith(":ReservedIp")) ?? {}, {
    provider: `${urn}::1`,
  });
  expect(await account.check({ configured: "wrong" })).toMatchObject({ findings: [] });
});

describe("the token in the state has expired", () => {
  const expire: Edit = account => (account.token = "new");

  test("without a new token, the advice is to create one", async () => {
    expect(await problemsAfter(expire)).toEqual([
      expect.stringMatching(/^the API token has expired or was revoked\. Create a token/),
    ]);
  });

  test("with a new token, each advised refresh uses that token", async () => {
    const edit: Edit = account => [expire(account), account.responses.set("droplets", { droplets: [] })];
    const problems = await problemsAfter(edit, { configured: "new" });
    expect(problems.pop()).toMatch(/^Pulumi's state still has an API token that has expired/);
    expect(problems).toEqual(Array(3).fill(expect.stringContaining("`pulumi up --refresh --run-program`")));
  });
});
