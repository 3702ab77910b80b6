import * as pulumi from "@pulumi/pulumi";

import type { SwarmClusterArgs } from "../../../components";
import { refuseRenameInConfig } from "../../../components/guards/renamed-cluster";
import { STATE_FORMAT } from "../../../components/last-state/format";
import { REPLACED_DROPLETS } from "../../../components/nodes/node";
import { keptStates } from "../../upgrade/kept-state";
import { makeCluster, ONE_NODE, sharedCluster } from "../helpers/cluster";
import { type Recording, startRecording } from "../helpers/mocks";
import { after, dropletsOf, guarded } from "../helpers/next-up";

const ID = "11111111-1111-1111-1111-111111111111";
const db = (pool: object = {}, data: object = {}): Partial<SwarmClusterArgs> => ({
  ...ONE_NODE,
  workers: { db: { count: 1, volumes: { data: { size: 1, ...data } }, ...pool } },
});
const fails = (message: string) => () => {
  throw Object.assign(new Error(), { details: message });
};
/** Returns the account's droplets, of which those with this text in their names have other properties. */
const listing = (world: Recording, part: string, changes: object, ...more: object[]) => ({
  getDroplets: () => ({
    droplets: [
      ...dropletsOf(world).map(one => (String(one.name).includes(part) ? { ...one, ...changes } : one)),
      ...more,
    ],
  }),
});

describe("fixed settings", () => {
  test.each<[string, Partial<SwarmClusterArgs>, Partial<SwarmClusterArgs>, RegExp | undefined]>([
    [
      "a VPC is added",
      {},
      { vpc: {} },
      /vpc: asks for a new VPC, and the cluster runs in the VPC the-default/,
    ],
    ["the present VPC is named", {}, { vpc: { id: "the-default" } }, undefined],
    ["its own VPC is left out", { vpc: {} }, {}, /vpc: is not set.*Set `vpc` to `{ range: 10.116.0.0\/20 }`/],
    ["its own VPC's range is named", { vpc: {} }, { vpc: { range: "10.116.0.0/20" } }, undefined],
    ["an existing VPC is left out", { vpc: { id: "theirs" } }, {}, /Set `vpc` to `{ id: theirs }`/],
    [
      "the account's reserved IP is left out",
      { reservedIp: "198.51.100.1" },
      {},
      /is not set, .* set it to 198.51.100.1/,
    ],
    ["a reserved IP is added", { controlEndpoint: "firstManager" }, {}, /Set it back to firstManager/],
    [
      "a default is spelt out",
      {},
      { swarm: { dataPath: "private", listenPort: 2377 }, ssh: { port: 22 } },
      undefined,
    ],
    [
      "a public address is left",
      { swarm: { advertise: "public" } },
      {},
      /: 1 error.*\n.*advertise: is private, .* has public/,
    ],
    ["the former port is wrong", {}, { ssh: { port: 2222, formerPort: 23 } }, /set `ssh.formerPort` to 22/],
  ])("%s", async (_, before, edited, error) => {
    const { refusal } = await guarded(
      { ...ONE_NODE, ...edited },
      after(await sharedCluster({ ...ONE_NODE, ...before })),
    );
    expect(refusal).toEqual(error && expect.stringMatching(error));
  });

  test.each(keptStates())(
    "the cluster of %s is refused another port, region and address",
    async (name, { state }) => {
      const inClear = (_: string, value: { plaintext?: string } | null): unknown =>
        value?.plaintext === undefined ? value : JSON.parse(value.plaintext, inClear);
      const { resources } = JSON.parse(JSON.stringify(state.deployment), inClear) as {
        resources: { urn: string }[];
      };
      const outputs = JSON.parse(
        JSON.stringify(Object.fromEntries(resources.map(one => [one.urn, one]))).replaceAll(
          "::swarm",
          "::demo",
        ),
      ) as object;
      const controlEndpoint = name.includes("first-manager") ? "reservedIp" : "firstManager";
      const edited = {
        region: "nyc3",
        controlEndpoint,
        swarm: { dataPathPort: 5789 },
        ssh: { user: "ops" },
      } as const;
      const { refusal = "" } = await guarded(edited, { readStackResourceOutputs: () => ({ outputs }) });
      expect([...refusal.matchAll(/- (\S+): .*? has (\w+)/g)].map(([, key, old]) => `${key} ${old}`)).toEqual(
        [
          "region fra1",
          `controlEndpoint ${controlEndpoint === "reservedIp" ? "firstManager" : "reservedIp"}`,
          "swarm.dataPathPort 4789",
          "ssh.user root",
        ],
      );
    },
  );

  test("a region can be corrected while nothing is there that would stay behind", async () => {
    const { state } = await sharedCluster(db());
    const without = (...kinds: string[]) => {
      const kept = Object.entries(state).filter(([urn]) => !kinds.some(kind => urn.includes(`:${kind}::`)));
      return { readStackResourceOutputs: () => ({ outputs: Object.fromEntries(kept) }) };
    };
    const moved = { ...db(), region: "nyc3" };
    expect((await guarded(moved, without("Droplet"))).refusal).toContain("region: is nyc3");
    expect(
      (await guarded(moved, without("Droplet", "Volume", "NodePool", "Command"))).refusal,
    ).toBeUndefined();
  });

  test("the configuration's name is that of a cluster which an `up` has completed", async () => {
    await startRecording({ answers: after(await sharedCluster(ONE_NODE)) });
    await refuseRenameInConfig("demo");
    await expect(refuseRenameInConfig("prod")).rejects.toThrow(
      "name: is prod, and the running cluster is demo",
    );
    await startRecording();
    await refuseRenameInConfig("prod");
  });

  test("a cluster notes the state's format, and any program refuses a newer one", async () => {
    const text = JSON.stringify((await sharedCluster(ONE_NODE)).state);
    const outputs = JSON.parse(text.replace(`"stateFormat":${STATE_FORMAT}`, '"stateFormat":99')) as object;
    const { refusal } = await guarded(ONE_NODE, { readStackResourceOutputs: () => ({ outputs }) });
    expect(refusal).toContain("its state has format 99");
  });
});

describe("new droplets", () => {
  afterEach(() => Reflect.deleteProperty(process.env, REPLACED_DROPLETS));
  const soldOut = { getSizes: () => ({ sizes: [{ slug: "c-2", available: true, regions: ["fra1"] }] }) };

  test.each<[string, Partial<SwarmClusterArgs>, Partial<SwarmClusterArgs>]>([
    ["an unchanged cluster", db({ revision: "r2" }), db({ revision: "r2" })],
    [
      "another size of a node that joins first",
      ONE_NODE,
      { ...ONE_NODE, managers: { count: 1, size: "c-4" } },
    ],
  ])("%s requests nothing but the droplets", async (_, before, edited) => {
    const { calls } = await guarded(edited, after(await sharedCluster(before)));
    expect(calls).toEqual(["getDroplets", "getDroplets", "readStackResourceOutputs"]);
  });

  test.each<[string, Partial<SwarmClusterArgs>, string]>([
    ["a new node", db({ count: 2 }), "db-1"],
    ["a revision of a node that leaves first", db({ revision: "r2" }), "db-0"],
    ["its image, for a `--replace`", db({ image: "debian-12-x64" }), "db-0"],
  ])("%s is refused a size that is sold out", async (_, edited, node) => {
    const { refusal } = await guarded(edited, { ...after(await sharedCluster(db())), ...soldOut });
    expect(refusal?.split("\n").slice(1)).toEqual([
      expect.stringContaining(`- ${node}: fra1 has no droplets of the size s-1vcpu-2gb`),
    ]);
  });

  test("the command `replace` makes the program query the account", async () => {
    const answers = { ...after(await sharedCluster(db())), ...soldOut };
    process.env[REPLACED_DROPLETS] = "7010";
    expect((await guarded(db(), answers)).refusal).toContain("- manager-0: fra1 has no droplets");
  });

  test.each<[object, Partial<SwarmClusterArgs>, string | undefined]>([
    [{ getImage: fails("image not found: 404") }, {}, 'there is no image "debian-13-x64"'],
    [{ getImage: () => ({ regions: ["nyc3"] }) }, {}, "is not in fra1"],
    [{ getImage: () => ({ regions: ["fra1"], minDiskSize: 80 }) }, {}, "needs a disk of 80 GB"],
    [{ getAccount: () => ({ status: "locked", statusMessage: "unpaid" }) }, {}, '"locked": unpaid'],
    [{ getSshKeys: () => ({ sshKeys: [] }) }, { ssh: { additionalKeys: ["7"] } }, "has no key 7"],
    [
      { getAccount: () => ({ dropletLimit: 2 }) },
      { managers: { count: 3 } },
      "2 of 2 droplets are in use, and the cluster needs 2 more",
    ],
    // The node leaves first, so its successor needs no room.
    [{ getAccount: () => ({ dropletLimit: 2 }) }, {}, undefined],
  ])("what the account would refuse is named: %#", async (account, more, error) => {
    const answers = { ...after(await sharedCluster(db())), ...account };
    const { refusal } = await guarded({ ...db({ revision: "r2" }), ...more }, answers);
    expect(refusal).toEqual(error && expect.stringContaining(error));
  });

  test("a volume that another droplet has is named before a droplet is made", async () => {
    const world = await sharedCluster(ONE_NODE);
    const holder = { id: 77, name: "holder", tags: [], volumeIds: [ID] };
    const wanted = db({}, { size: undefined, existing: ID });
    const { refusal } = await guarded(wanted, { ...after(world), ...listing(world, "", {}, holder) });
    expect(refusal).toMatch(new RegExp(`attached to the droplet holder.* detach ${ID} 77`));
    expect((await guarded(wanted, after(world))).refusal).toBeUndefined();
  });

  test("mocks that respond to every call with its arguments, as in users' own tests, refuse nothing", async () => {
    const calls = ["getSizes", "getImage", "getAccount", "getDroplets", "readStackResourceOutputs"];
    const answers = Object.fromEntries(calls.map(name => [name, (inputs: object) => inputs]));
    expect((await guarded(ONE_NODE, answers)).refusal).toBeUndefined();
  });

  test("a token without read scopes gives warnings", async () => {
    const forbidden = fails("403 You are not authorized to perform this operation");
    const answers = {
      getSizes: forbidden,
      getImage: forbidden,
      getAccount: forbidden,
      getDroplets: forbidden,
    };
    const { refusal, warnings } = await guarded(ONE_NODE, answers);
    expect(refusal).toBeUndefined();
    expect(warnings.map(one => /scope `(\w+):read` \(.*403/.exec(one)?.[1]).sort()).toEqual([
      "account",
      "droplet",
      "image",
      "sizes",
    ]);
  });
});

test("an `existing` id that an update does not learn lets no block volume go", async () => {
  const unknown = pulumi.output<string>(pulumi.unknown as string);
  const other = { count: 1, volumes: { data: { existing: unknown } } };
  const { refusal } = await guarded({ ...ONE_NODE, workers: { other } }, after(await sharedCluster(db())));
  expect(refusal).toContain("nothing is deleted: db-0-data");
});

describe("the console", () => {
  const gone = { getVolume: fails("no volumes found with name x") };

  test.each<[string, Partial<SwarmClusterArgs>, boolean]>([
    ["nothing", db(), true],
    ["a revision alone", db({ revision: "r2" }), true],
    ["a snapshot", db({ revision: "r2" }, { snapshot: ID }), false],
    ["deleteData", { ...db({ revision: "r2" }), deleteData: ["db-0-data"] }, false],
  ])("a volume was deleted, also from the state, and the edit is %s", async (_, edited, isRefused) => {
    const world = await sharedCluster(db());
    const outputs = Object.fromEntries(
      Object.entries(world.state).filter(([urn]) => !urn.includes(":Volume::")),
    );
    const answers = {
      readStackResourceOutputs: () => ({ outputs }),
      ...listing(world, "db", { volumeIds: [] }),
      ...gone,
    };
    const { refusal } = await guarded(edited, answers);
    expect(refusal).toEqual(isRefused ? expect.stringContaining("db-0-data of db-0 was deleted") : undefined);
  });

  test.each([
    [{ tags: [] }, /the tag demo-tag was removed from demo-db-0/],
    [{ vpcUuid: "another" }, /demo-db-0\S+ is in a different VPC/],
  ])("a droplet with %j is named", async (changes, warning) => {
    const world = await sharedCluster(db());
    const { warnings } = await makeCluster(db(), {
      answers: { ...after(world), ...listing(world, "db", changes) },
    });
    expect(warnings).toEqual([expect.stringMatching(warning)]);
  });

  test("a cluster whose droplets have all lost the tag is not taken for new", async () => {
    const world = await sharedCluster(ONE_NODE);
    const answers = { ...after(world), ...listing(world, "", { tags: [] }) };
    const next = await makeCluster({ ...ONE_NODE, maintenance: "spring" }, { answers });
    expect(next.get("demo-manager-0-update").inputs.create).toEqual(expect.any(String));
    expect(next.get("demo", "Tag").inputs.name).toBe("demo-tag");
  });

  test("a first `up` warns of a cluster of its name, and of no other", async () => {
    const droplet = (cluster: string) => ({
      id: 1,
      name: `${cluster}-manager-0-0a1b2c3`,
      tags: [`${cluster}-4d5e6f7`],
    });
    const { warnings } = await guarded(ONE_NODE, {
      getDroplets: () => ({ droplets: ["demo", "demo-two", "prod"].map(droplet) }),
    });
    expect(warnings).toEqual([expect.stringContaining("does not know: demo-manager-0-0a1b2c3. ")]);
  });
});
