/** The program's answers to an API that shows resources late. The scenarios "real API:" run them with the real provider. */
import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { SwarmCluster } from "../../components";
import type { LastCluster } from "../../components/last-state/cluster";
import { isWorthRetrying } from "../../components/network/assignment-retries";
import { hostOf } from "../../components/nodes/addresses";
import type { WantedNode } from "../../components/nodes/node";
import * as mocked from "../../components/surroundings/mocked";
import { CLUSTER, makeCluster, ONE_NODE } from "./cluster";
import { quiet, startRecording, valueOf } from "./mocks";
import { after } from "./next-up";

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
  const workers = { web: { count: 1, reservedIps: true } };

  /** Returns the providers that a cluster has created, and the provider of each reserved IP and assignment. */
  async function providersOf(
    config: Record<string, string>,
    options: () => pulumi.ComponentResourceOptions = () => ({}),
  ) {
    const { resources } = await startRecording();
    pulumi.runtime.setAllConfig(config);
    jest.spyOn(mocked, "hasEngine").mockReturnValue(true);
    jest.replaceProperty(process, "env", {
      ...process.env,
      DIGITALOCEAN_TOKEN: "env",
      DIGITALOCEAN_API_URL: "env",
    });
    new SwarmCluster("demo", { ...CLUSTER, ...ONE_NODE, workers }, options());
    await quiet();

    const providerOf = (type: string) =>
      resources.filter(one => one.type.endsWith(type)).map(({ provider }) => provider);
    const created = resources.filter(({ type }) => type === "pulumi:providers:digitalocean");
    return { created, ips: providerOf(":ReservedIp"), assignments: providerOf(":ReservedIpAssignment") };
  }

  test("pauses between requests, has no parent, and gets nothing from the environment", async () => {
    const { created, ips, assignments } = await providersOf({});
    expect(created.map(({ inputs, parent }) => [inputs, parent])).toEqual([
      [{ requestsPerSecond: "0.1" }, ""],
    ]);
    expect(ips).toEqual(Array(2).fill("digitalocean digitalocean-swarm-reserved-ips"));
    expect(assignments).toEqual(["", ""]);
  });

  test("gets the configured endpoint, and the configured token as a secret", async () => {
    const { created } = await providersOf({
      "digitalocean:token": "T",
      "digitalocean:apiEndpoint": "http://api",
    });
    expect(created).toMatchObject([
      { inputs: { token: "T", apiEndpoint: "http://api" }, secrets: ["token"] },
    ]);
  });

  const choices: Record<string, (provider: pulumi.ProviderResource) => pulumi.ComponentResourceOptions> = {
    provider: provider => ({ provider }),
    providers: provider => ({ providers: [provider] }),
    parent: provider => ({
      parent: new pulumi.ComponentResource("my:index:Site", "site", {}, { providers: [provider] }),
    }),
    transformations: provider => ({
      transformations: [
        ({ type, props, opts }) =>
          type.startsWith("digitalocean:")
            ? { props, opts: { ...opts, provider: opts.provider ?? provider } }
            : undefined,
      ],
    }),
  };
  test.each(Object.entries(choices))("is the user's provider if `%s` chooses one", async (_name, choose) => {
    const { created, ips } = await providersOf({}, () => choose(new digitalocean.Provider("mine")));
    expect(created.map(({ name }) => name)).toEqual(["mine"]);
    expect(ips).toEqual(["digitalocean mine", "digitalocean mine"]);
  });
});

test.each([
  ["POST https://api/v2/reserved_ips/192.0.2.1/actions: 422 Droplet already has a pending event.", true],
  ["POST https://api/v2/reserved_ips/192.0.2.1/actions: 404 (request) not found", true],
  ["unexpected state 'errored', wanted target 'completed'", true],
  ["expected non-nil error with nil state during Create", true],
  ["POST https://api/v2/reserved_ips/192.0.2.1/actions: 403 (request) not authorized", false],
  ["GET https://api/v2/droplets/7/actions: 404 (request) not found", false],
])("an assignment is repeated a few times, and only after a temporary error: %s", (error, isTemporary) => {
  expect(isWorthRetrying([error, "an older error"])).toBe(isTemporary);
  expect(isWorthRetrying(Array<string>(10).fill(error))).toBe(false);
});
