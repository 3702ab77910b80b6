import * as pulumi from "@pulumi/pulumi";

import type { SwarmClusterArgs } from "../../../components";
import { withNewToken } from "../../../components/common/advice";
import * as read from "../../../components/last-state/read";
import { makeCluster, ONE_NODE, sharedCluster } from "../helpers/cluster";
import { DROPLET } from "../helpers/mocks";
import { after, dropletsOf, guarded } from "../helpers/next-up";

const PROVIDER = "urn:pulumi:test::digitalocean-swarm::pulumi:providers:digitalocean::default";
const withManagers = (settings: object): Partial<SwarmClusterArgs> => ({
  ...ONE_NODE,
  managers: { count: 1, ...settings },
});

afterEach(() => jest.restoreAllMocks());

test.each([
  ["was never set", {}, {}, true],
  ["is set", {}, { backups: false }, false],
  ["was true, and is removed", { backups: true }, {}, false],
  ["was false, and is removed", { backups: false }, {}, false],
])(
  "`backups` %s: whether a change of the droplet's backups is ignored",
  async (_, before, now, isIgnored) => {
    const first = await sharedCluster(withManagers(before));
    jest.spyOn(read, "lastInputs").mockResolvedValue(first.get("demo-manager-0", DROPLET).inputs);
    const next = await makeCluster(withManagers(now), { answers: after(first) });
    const { ignoreChanges } = next.get("demo-manager-0", DROPLET);
    expect(ignoreChanges.includes("backups")).toBe(isIgnored);
    expect(ignoreChanges).toEqual(expect.arrayContaining(["region", "publicNetworking"]));
    expect(next.warnings).toEqual([]);
  },
);

test("a program that cannot read its last inputs keeps the backups, and says so", async () => {
  const next = await makeCluster(ONE_NODE, {
    answers: after(await sharedCluster(withManagers({ backups: true }))),
  });
  expect(next.get("demo-manager-0", DROPLET).ignoreChanges).toContain("backups");
  expect(next.warnings).toEqual([expect.stringMatching(/^manager-0 keeps its droplet backups/)]);
});

test("only a tag that neither the state nor the configuration has gets a warning", async () => {
  const first = await sharedCluster(withManagers({ tags: ["removed"] }));
  const droplets = dropletsOf(first).map(droplet => ({
    ...droplet,
    tags: [...(droplet.tags as string[]), "adopted", "audited"],
  }));
  const answers = { ...after(first), getDroplets: () => ({ droplets }) };
  const { warnings } = await makeCluster(withManagers({ tags: ["adopted"] }), { answers });
  expect(warnings).toEqual([
    expect.stringMatching(/^these tags were added to manager-0 outside of Pulumi: audited\./),
  ]);
});

describe("the API token", () => {
  test.each([
    ["old", "`pulumi up --refresh`"],
    ["new", "`pulumi up --refresh --run-program`"],
  ])("with the token `old` in the state and `%s` configured, the guards advise %s", async (token, advice) => {
    const { state } = await sharedCluster(withManagers({}));
    pulumi.runtime.setConfig("digitalocean:token", token);
    const { refusal } = await guarded(ONE_NODE, {
      readStackResourceOutputs: () => ({ outputs: { ...state, [PROVIDER]: { outputs: { token: "old" } } } }),
      getDroplets: () => ({ droplets: [] }),
    });
    expect(refusal).toContain(advice);
  });

  test.each([
    [401, /has expired or was revoked\. Create a token(?!.*scope)/],
    [403, /needs the scope `droplet:read`/],
    [500, /^(?!.*scope).*The request failed: GET .*: 500 /],
  ])("the status %d is explained", async (status, warning) => {
    const details = `GET https://api.digitalocean.com/v2/droplets: ${status} (request "1") refused`;
    const getDroplets = () => {
      throw Object.assign(new Error(), { details });
    };
    expect((await guarded(ONE_NODE, { getDroplets })).warnings).toEqual([expect.stringMatching(warning)]);
  });

  test("only a refresh gets `--run-program`, and only once", () => {
    const advice = withNewToken(
      withNewToken("`pulumi refresh --target x`, `pulumi up`, `pulumi up --refresh`"),
    );
    expect(advice).toBe(
      "`pulumi refresh --run-program --target x`, `pulumi up`, `pulumi up --refresh --run-program`",
    );
  });
});
