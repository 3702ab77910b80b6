/** Every command asks the account that has the cluster. */
import * as assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";

import { Api } from "../../commands/common/api";
import { run } from "./helpers/commands-in-lab";
import { LabAccount, StackInLab } from "./helpers/stack-in-lab";

const CHANGING = ["access allow 192.0.2.7", "access revoke", "image --from no-such-image"];
const COMMANDS = ["status", "orphans", "doctor --address 192.0.2.7", ...CHANGING];

let team: LabAccount;
let other: LabAccount;
beforeEach(async () => {
  team = await LabAccount.start();
  other = await LabAccount.start();
  await other.lab.post("/v2/tags", { name: "everybody" });
});

const tokensOf = ({ requests }: LabAccount) => [...new Set(requests.map(({ token }) => token))];
const expire = (...expiredTokens: string[]) => team.lab.post("/lab/behaviour", { expiredTokens });

const accessFirewall = (name: string) => ({
  name,
  tags: ["swarm-aaaaaaa"],
  inbound_rules: [{ protocol: "tcp", ports: "22", sources: { addresses: ["192.0.2.7"] } }],
});

function configureOtherAccount(stack: StackInLab): void {
  Object.assign(stack.config, {
    "digitalocean:token": "of-other",
    "digitalocean:apiEndpoint": other.endpoint,
  });
}

describe("a program with its own provider", () => {
  test.each(COMMANDS)("`%s` uses that provider's token, whatever the configuration has", async line => {
    const stack = await new StackInLab(team, "team").deploy();
    configureOtherAccount(stack);
    await run(stack, line);
    expect([tokensOf(team), other.requests]).toEqual([["stored-token"], []]);

    stack.config["digitalocean:token"] = null;
    expect((await run(stack, line)).output).not.toMatch(/no API token|has expired/);
  });

  test.each(COMMANDS)("`%s` names that provider if its token has expired", async line => {
    const stack = await new StackInLab(team, "team").deploy();
    configureOtherAccount(stack);
    await expire("stored-token");
    const { output } = await run(stack, line);
    expect(output).toMatch(/has expired or was revoked\.?\s+Create a token .* provider "team"/);
    expect(output).not.toContain("was deleted");
    expect(other.requests.filter(({ line }) => !line.startsWith("GET"))).toEqual([]);
  });

  test("a provider that the program has named `default` is its own too", async () => {
    const stack = await new StackInLab(team, "default").deploy();
    await expire("stored-token");
    expect((await run(stack, "status")).output).toContain('provider "default"');
  });

  test("the provider of a reserved IP does not choose the account", async () => {
    const stack = await new StackInLab(team, "team").deploy();
    const extra = await new StackInLab(other, "digitalocean-swarm-reserved-ips", "of-other").begin();
    const provider = extra.resources.find(({ type }) => type.startsWith("pulumi:providers")) ?? assert.fail();
    const address = stack.resources.pop() ?? assert.fail();
    stack.resources.unshift(provider, { ...address, provider: `${provider.urn}::${provider.id}` });
    configureOtherAccount(stack);

    expect(await run(stack, "status")).toMatchObject({ status: 0, readsConfig: false });
    expect(other.requests).toEqual([]);
  });

  test("with two clusters in two accounts, `orphans` and `access` ask both accounts", async () => {
    const stack = await new StackInLab(team, "team").deploy();
    const second = new StackInLab(other, "second", "of-other");
    const exported = JSON.stringify((await second.begin()).resources.slice(1));
    stack.resources.push(...(JSON.parse(exported.replaceAll(/(::|")swarm(?=["-])/g, "$1edge")) as []));
    await other.lab.post("/v2/tags", { name: "edge-aaaaaaa" });
    await other.clusterFirewall("edge-1111111", "edge-aaaaaaa");

    expect((await run(stack, "orphans")).stdout).toMatch(
      new RegExp(`id-of-second.* ${other.endpoint}/v2/firewalls`),
    );
    await run(stack, "access allow 192.0.2.7");
    expect(await other.names("firewalls")).toContain("edge-aaaaaaa-access-ci");
    expect(await team.names("firewalls")).toContain("swarm-aaaaaaa-access-ci");
  });
});

describe("the token's account has none of the state's resources", () => {
  async function stackOfOtherAccount(): Promise<StackInLab> {
    const { resources } = await new StackInLab(team, "default_4_80_1", null).deploy();
    const stack = new StackInLab(other, "default_4_80_1", null);
    stack.resources = JSON.parse(JSON.stringify(resources).replaceAll(team.endpoint, other.endpoint)) as [];
    process.env.DIGITALOCEAN_TOKEN = "of-other";
    return stack;
  }
  const REASON = "the API token in DIGITALOCEAN_TOKEN leads to an account that has none of the resources";

  test.each(["orphans", "orphans --json", ...CHANGING])("`%s` fails, and changes nothing", async line => {
    const { error, stdout } = await run(await stackOfOtherAccount(), line);
    expect([error, stdout]).toEqual([expect.stringContaining(REASON), ""]);
    expect(other.requests.filter(({ line }) => !line.startsWith("GET"))).toEqual([]);
  });

  test("`status` calls no droplet deleted", async () => {
    const { stdout } = await run(await stackOfOtherAccount(), "status");
    expect(stdout).toContain(REASON);
    expect(stdout).toContain("Nothing is wrong in the swarm, but the account is unchecked.");
  });
});

test("an account that has lost all droplets is still the cluster's account", async () => {
  const stack = await new StackInLab(team).deploy();
  for (const { type, id } of stack.resources)
    if (type.endsWith(":Droplet")) await team.lab.delete(`/v2/droplets/${id}`);
  await team.lab.settled();
  expect((await run(stack, "status")).stdout).toContain("the droplet of manager-0 was deleted");
  expect((await run(stack, "orphans")).status).toBe(0);
});

test.each([
  ["configured", "the configuration (`digitalocean:token`)"],
  [null, "DIGITALOCEAN_ACCESS_TOKEN"],
])("with an empty state and the token %s in the configuration, a search names %s", async (token, source) => {
  process.env.DIGITALOCEAN_ACCESS_TOKEN = "of-environment";
  const stack = new StackInLab(team, "default", token);
  for (const line of ["orphans", "access revoke"])
    expect(await run(stack, line)).toMatchObject({
      status: 0,
      stdout: expect.stringContaining(`search used the API token in ${source}.`) as string,
    });
});

describe("the configuration has a newer token than the state", () => {
  let stack: StackInLab;
  beforeEach(async () => {
    stack = await new StackInLab(team).deploy();
    stack.config["digitalocean:token"] = "new-token";
  });

  test.each([
    [401, ["stored-token", "new-token"]],
    [403, ["stored-token", "new-token"]],
    [400, ["stored-token"]],
    [422, ["stored-token"]],
  ])("after the status %i, `access` has tried %j", async (status, tokens) => {
    await team.lab.post("/lab/faults", { method: "POST", path: "firewalls", status });
    const { error } = await run(stack, "access allow 192.0.2.7");
    expect([tokensOf(team), error === undefined]).toEqual([tokens, tokens.length === 2]);
  });

  test("an action that has changed something is not repeated", async () => {
    await team.lab.post("/v2/firewalls", accessFirewall("swarm-aaaaaaa-access-ann"));
    const { body } = await team.lab.post<{ firewall: { id: string } }>(
      "/v2/firewalls",
      accessFirewall("swarm-aaaaaaa-access-bob"),
    );
    await team.lab.post("/lab/faults", { method: "DELETE", path: body.firewall.id, status: 403 });

    const { error } = await run(stack, "access revoke");
    expect([error, tokensOf(team)]).toEqual([expect.stringContaining("still exists"), ["stored-token"]]);
  });

  test("`image` uses only the configured token", async () => {
    await run(stack, "image --from no-such-image");
    expect(tokensOf(team)).toEqual(["new-token"]);
  });

  test.each<[string, () => unknown]>([
    ["is missing", () => (stack.config["digitalocean:token"] = null)],
    ["has expired", () => expire("new-token")],
    ["belongs to another account", () => configureOtherAccount(stack)],
  ])("`image` uses the token in the state if the configured token %s", async (_, arrange) => {
    await arrange();
    await run(stack, "image --from no-such-image");
    const creations = [...team.requests, ...other.requests].filter(
      ({ line }) => line === "POST /v2/droplets",
    );
    expect(creations).toMatchObject([{ token: "stored-token" }]);
  });

  test("`doctor` checks the token of the next deployment", async () => {
    await expire("new-token");
    expect((await run(stack, "doctor --address 192.0.2.7")).stdout).toMatch(
      /WRONG +the API token has expired/,
    );
  });

  test("while the API answers 503, `status` reports the swarm after one retry", async () => {
    await team.refuse(503);
    const { stdout, status, readsConfig } = await run(stack, "status --json");
    expect(JSON.parse(stdout)).toMatchObject({
      unasked: expect.stringContaining("503") as string,
      nodes: { length: 5 },
      findings: [],
    });
    expect([status, readsConfig, tokensOf(team)]).toEqual([0, false, ["stored-token"]]);
    // There are two lists of droplets.
    expect(team.requests.length).toBeLessThanOrEqual(4);
  });
});

test("a token that may only change firewalls is enough for `access`", async () => {
  const stack = await new StackInLab(team).deploy();
  await team.refuse(403, "^/v2/(?!firewalls)");
  expect((await run(stack, "access allow 192.0.2.7")).error).toBeUndefined();
});

test.each<[string, Record<string, string> | undefined, RegExp]>([
  ["never responds", undefined, /does not respond/],
  ["asks for a pause of a minute", { "retry-after": "60" }, /429 Too Many Requests/],
])("`status` does not wait for an API that %s", async (_, headers, reason) => {
  const server = createServer((_request, response) => headers && response.writeHead(429, headers).end());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const stack = await new StackInLab(team).deploy();
  stack.resources = JSON.parse(JSON.stringify(stack.resources).replaceAll(team.endpoint, endpoint)) as [];
  // The timeouts are recorded and shortened, so that the test does not measure the machine.
  const timeout = AbortSignal.timeout.bind(AbortSignal);
  const timeouts = jest.spyOn(AbortSignal, "timeout").mockImplementation(ms => timeout(headers ? ms : 10));
  const requests = jest.spyOn(Api.prototype, "request");

  const { stdout } = await run(stack, "status").finally(() => server.close().closeAllConnections());
  expect(stdout).toMatch(reason);
  expect(stdout).toMatch(/manager-0[^]*the account is unchecked/);
  expect(Math.max(...timeouts.mock.calls.flat())).toBeLessThan(15_000);
  expect([requests.mock.calls.length, timeouts.mock.calls.length]).toEqual([2, 2]);
});

test("on a healthy cluster, `status` sends five requests, and does not read the configuration", async () => {
  const { stdout, readsConfig } = await run(await new StackInLab(team).deploy(), "status");
  expect([stdout.split("\n").at(-2), readsConfig]).toEqual(["Nothing is wrong.", false]);
  expect(team.requests.map(({ line }) => line.replace(/\?.*|(?<=s\/).*/, "")).sort()).toEqual([
    "GET /v2/droplets",
    "GET /v2/droplets",
    "GET /v2/firewalls",
    "GET /v2/firewalls/",
    "GET /v2/reserved_ips/",
  ]);
});
