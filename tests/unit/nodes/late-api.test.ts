/** The program's answers to an API that shows resources late. The scenarios "real API:" run them with the real provider. */
import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { Account } from "../../../components/account/account";
import {
  isTemporaryAssignmentError,
  isWorthRetrying,
  mayNameNewResource,
} from "../../../components/account/retries";
import { lacksOnlyAssignment } from "../../../components/last-state/assignments";
import type { LastCluster } from "../../../components/last-state/cluster";
import { LastState } from "../../../components/last-state/state";
import { forgottenIp } from "../../../components/network/reserved-ip-options";
import { IP_PROVIDER, reservedIpProvider } from "../../../components/network/reserved-ip-provider";
import { hostOf } from "../../../components/nodes/addresses";
import type { WantedNode } from "../../../components/nodes/node";
import { makeCluster, ONE_NODE } from "../helpers/cluster";
import { quiet, startRecording, valueOf } from "../helpers/mocks";
import { after } from "../helpers/next-up";

jest.mock("node:timers/promises", () => ({
  ...jest.requireActual<object>("node:timers/promises"),
  setTimeout: () => Promise.resolve(),
}));
afterEach(() => jest.restoreAllMocks());

const NONE = { ipv4Address: "", ipv4AddressPrivate: "" };
const PRIVATE = { ...NONE, ipv4AddressPrivate: "10.110.0.99" };
const BOTH = { ...PRIVATE, ipv4Address: "203.0.113.99" };
const NOT_FOUND = "GET https://api/v2/droplets/7: 404 (request) could not be found";

/** Returns a stand-in for a droplet whose outputs call back at once, so that a failure rejects only one promise. */
function dropletWith(values: object): digitalocean.Droplet {
  const output = (value: unknown) => ({ apply: (use: (known: unknown) => unknown) => use(value) });
  const outputs = Object.entries(values).map(([key, value]) => [key, output(value)]);
  return { getProvider: () => undefined, ...Object.fromEntries(outputs) } as digitalocean.Droplet;
}

describe("a droplet that is stored without addresses", () => {
  const late = { "demo-manager-0": NONE };

  test("gives its late addresses to every Command, and the next update needs no request for them", async () => {
    const getDroplet = jest.fn().mockReturnValueOnce(NONE).mockReturnValueOnce(PRIVATE).mockReturnValue(BOTH);
    const args = { ...ONE_NODE, controlEndpoint: "firstManager" } as const;
    const first = await makeCluster(args, { droplets: late, answers: { getDroplet } });
    const hosts = first.commands().map(({ inputs }) => (inputs.connection as { host: string }).host);
    expect(new Set(hosts)).toEqual(new Set([BOTH.ipv4Address]));
    expect(first.warnings).toEqual([]);

    const second = await makeCluster(args, { droplets: late, answers: after(first) });
    expect(await valueOf(second.cluster.managers)).toEqual(await valueOf(first.cluster.managers));
    expect(second.calls.map(({ name }) => name)).not.toContain("getDroplet");
  });

  /** Returns the host of the droplet 7, for which the API gives these answers in turn. A text is an error. */
  async function hostAfter(
    answers: readonly (object | string)[],
    { isNew = true, addressSeconds = 3600 } = {},
  ) {
    const left = [...answers];
    const getDroplet = () => {
      const answer = left.shift() ?? "one request too many";
      if (typeof answer === "string") throw Object.assign(new Error(answer), { details: answer });
      return answer;
    };
    await startRecording({ answers: { getDroplet } });

    const droplet = dropletWith({ id: "7", name: "host", ...NONE, ipv6Address: "" });
    const last = { isKnown: true, nodes: [], droplets: new Map(isNew ? [] : [["demo-web-0", { id: "7" }]]) };
    const search = { last: Promise.resolve(last as unknown as LastCluster), addressSeconds };
    return hostOf({ name: "web-0", droplet: {} } as WantedNode, droplet, search);
  }

  test("may be missing for a moment if it is new", async () => {
    expect(await hostAfter([NOT_FOUND, BOTH])).toMatchObject({ publicAddress: BOTH.ipv4Address });
  });

  test("may have no public address if an earlier update has created it", async () => {
    expect(await hostAfter([PRIVATE], { isNew: false })).toMatchObject({ publicAddress: "" });
  });

  test.each([
    [NONE, { addressSeconds: 0 }, /not reported the addresses of web-0 .* droplet delete 7/],
    [NOT_FOUND, { addressSeconds: 0 }, /no longer has the droplet 7 of web-0.* --refresh/],
    [NOT_FOUND, { isNew: false }, /no longer has the droplet 7 of web-0.* --refresh/],
    ["403 forbidden", {}, /could not read the addresses of web-0 .*403 forbidden/],
  ])("fails with advice: %s, %j", async (answer, options, error) => {
    await expect(hostAfter([answer], options)).rejects.toThrow(error);
  });
});

describe("the provider of reserved IPs", () => {
  const DEFAULT = "default_4_80_1";

  /** Returns the providers that are created for two IPs, if the engine says that their sibling has the named provider. */
  async function providersBeside(providerName: string | undefined, config: Record<string, string> = {}) {
    const getResource = () => {
      if (providerName === undefined) throw Object.assign(new Error(), { details: "unknown resource" });
      return { provider: `urn:pulumi:prod::shop::pulumi:providers:digitalocean::${providerName}::1-2-3` };
    };
    const { resources } = await startRecording();
    // Mocks answer this function themselves, without the provider.
    jest.spyOn(pulumi.runtime, "invoke").mockImplementation(() => Promise.resolve().then(getResource));
    pulumi.runtime.setAllConfig(config);
    jest.replaceProperty(process, "env", {
      ...process.env,
      DIGITALOCEAN_TOKEN: "env",
      DIGITALOCEAN_API_URL: "env",
    });

    const tag = new digitalocean.Tag("demo");
    const [first, second] = await Promise.all([reservedIpProvider(tag), reservedIpProvider(tag)]);
    await quiet();
    expect(first).toBe(second);
    return resources.filter(({ type }) => type === "pulumi:providers:digitalocean");
  }

  test("pauses between requests, has no parent, and gets nothing from the environment", async () => {
    expect((await providersBeside(DEFAULT)).map(({ inputs, parent }) => [inputs, parent])).toEqual([
      [{ requestsPerSecond: "0.1" }, ""],
    ]);
  });

  test("gets the configured endpoint, and the configured token as a secret", async () => {
    const config = { "digitalocean:token": "T", "digitalocean:apiEndpoint": "http://api" };
    expect(await providersBeside(DEFAULT, config)).toMatchObject([
      { inputs: { token: "T", apiEndpoint: "http://api" }, secrets: ["token"] },
    ]);
  });

  test.each(["team", "default", "default_account", undefined])(
    "is not created for a cluster whose provider is %s",
    async name => expect(await providersBeside(name)).toEqual([]),
  );
});

describe("an import", () => {
  const IP = "192.0.2.1";
  const PREFIX = "urn:pulumi:prod::shop::digitalocean-swarm:index:SwarmCluster$digitalocean:index/a";
  const ip = { [`${PREFIX}:ReservedIp::demo-control`]: { outputs: { id: IP, ipAddress: IP } } };
  const droplet = { [`${PREFIX}:Droplet::demo-manager-0`]: { outputs: { id: "7" } } };
  const assignmentTo = (dropletId: number) => ({
    [`${PREFIX}:ReservedIpAssignment::demo-control`]: { outputs: { ipAddress: IP, dropletId } },
  });
  const ipProvider = { [`urn:pulumi:prod::shop::pulumi:providers:digitalocean::${IP_PROVIDER}`]: {} };

  /** Returns an account whose API gives this answer about the IP, and the number of requests so far. */
  async function accountWith(answer: object | string) {
    const getReservedIp = jest.fn(() => {
      if (typeof answer === "string") throw Object.assign(new Error(answer), { details: answer });
      return answer;
    });
    await startRecording({ answers: { getReservedIp } });
    return { account: new Account({}), requests: () => getReservedIp.mock.calls.length };
  }

  test.each([
    ["the state lacks", { ...ip, ...droplet }, true],
    ["replaces the recorded assignment", { ...ip, ...droplet, ...assignmentTo(6) }, true],
    ["is recorded", { ...ip, ...droplet, ...assignmentTo(7) }, false],
    ["has a new droplet", { ...ip, ...assignmentTo(6) }, false],
    ["has a new IP", droplet, false],
  ])("may be needed for an assignment that %s", (_title, resources, expected) => {
    expect(lacksOnlyAssignment(new LastState(resources), { ipAddress: IP, dropletId: 7 })).toBe(expected);
  });

  test.each([
    ["a refresh has dropped", assignmentTo(7), { region: "fra1" }, IP, 1],
    ["this run's refresh may drop", { ...ip, ...assignmentTo(7), ...ipProvider }, { region: "fra1" }, IP, 1],
    ["was deleted", assignmentTo(7), {}, undefined, 1],
    ["has the user's provider", { ...ip, ...assignmentTo(7) }, { region: "fra1" }, undefined, 0],
    ["is new", ipProvider, {}, undefined, 0],
  ])("of an IP that %s", async (_title, resources, answer, importId, count) => {
    const { account, requests } = await accountWith(answer);
    expect(await forgottenIp("demo-control", new LastState(resources), account)).toBe(importId);
    expect(requests()).toBe(count);
  });

  test("fails if it is unknown whether a dropped IP exists, because a new IP would change the cluster's address", async () => {
    const { account } = await accountWith("500 Server Error");
    await expect(forgottenIp("demo-control", new LastState(assignmentTo(7)), account)).rejects.toThrow("500");
  });
});

test.each([
  ["POST https://api/v2/reserved_ips/192.0.2.1/actions: 422 Droplet already has a pending event.", true],
  ["POST https://api/v2/reserved_ips/192.0.2.1/actions: 404 (request) not found", true],
  ["unexpected state 'errored', wanted target 'completed'", true],
  ["expected non-nil error with nil state during Create", false],
  ["POST https://api/v2/reserved_ips/192.0.2.1/actions: 422 Droplet is already assigned", false],
  ["POST https://api/v2/reserved_ips/192.0.2.1/actions: 403 (request) not authorized", false],
  ["GET https://api/v2/droplets/7/actions: 404 (request) not found", false],
])("an assignment is repeated a few times, and only after a temporary error: %s", (error, isTemporary) => {
  expect(isWorthRetrying([error, "an older error"], isTemporaryAssignmentError)).toBe(isTemporary);
  expect(isWorthRetrying(Array<string>(10).fill(error), isTemporaryAssignmentError)).toBe(false);
});

test.each([
  [
    'Error creating droplet: POST https://api/v2/droplets: 422 (request "7") 3b:16 are invalid key identifiers for Droplet creation.',
    true,
  ],
  ["POST https://api/v2/droplets: 404 The resource you were accessing could not be found.", true],
  ["POST https://api/v2/firewalls: 422 tag demo-1234567 does not exist", true],
  ["PUT https://api/v2/load_balancers/7: 422 certificate not found", true],
  ["POST https://api/v2/projects/7/resources: 404 not found", true],
  ["POST https://api/v2/droplets: 422 creating this/these droplet(s) will exceed your droplet limit", false],
  // Each of these operations may have created a droplet.
  ["POST https://api/v2/droplets: 504 upstream not found", false],
  ["GET https://api/v2/droplets/7: 404 not found", false],
  ["POST https://api/v2/droplets/7/actions: 404 not found", false],
  ["expected non-nil error with nil state during Create", false],
])("a request is repeated only if it was refused for an unknown resource: %s", (error, isRepeated) => {
  expect(mayNameNewResource(error)).toBe(isRepeated);
});
