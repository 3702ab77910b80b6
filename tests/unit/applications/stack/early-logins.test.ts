/** Tests when a release skips the upload of the scripts, and that the attempts are counted without that upload. */
import { createHash } from "node:crypto";

import { SwarmCluster, type SwarmClusterArgs, SwarmStack } from "../../../../components";
import { Store } from "../../../../components/applications/stack/build/store";
import { STORE_PREFIX } from "../../../../components/common/image-store";
import { MESSAGES_VARIABLE, WITH_SEPARATORS } from "../../../../components/common/messages";
import * as ssh from "../../../../components/ssh/remote-program";
import * as mocked from "../../../../components/surroundings/mocked";
import { compressedArchive } from "../../../../components/swarm/commands/script-archive";
import { CLUSTER, ONE_NODE } from "../../helpers/cluster";
import { quiet, type Recording, startRecording } from "../../helpers/mocks";
import { after } from "../../helpers/next-up";

const HASH = createHash("sha256").update(compressedArchive()).digest("hex");
const ACCESS = { host: "127.0.0.1", privateKey: "KEY" };
const LOST = new ssh.RemoteError("the connection was lost", ssh.NO_CONNECTION);

const response = jest.fn<Promise<object>, [number]>();
const close = jest.fn();
let logins: jest.SpyInstance;

beforeEach(() => {
  response.mockReset().mockResolvedValue({ hash: HASH });
  close.mockReset();
  const program = { response, close, stdin: { end: jest.fn(), write: jest.fn() } };
  logins = jest.spyOn(ssh, "RemoteProgram").mockImplementation(() => program as unknown as ssh.RemoteProgram);
  jest.replaceProperty(process, "env", { ...process.env, [MESSAGES_VARIABLE]: WITH_SEPARATORS });
});
afterEach(() => jest.restoreAllMocks());

/** @param cluster - The address of a cluster in another program, or the arguments of a cluster in this program. */
async function deploy(
  tag: string,
  last?: Recording,
  cluster: typeof ACCESS | Partial<SwarmClusterArgs> = ACCESS,
) {
  const world = await startRecording({ answers: last && after(last) });
  jest.spyOn(mocked, "hasEngine").mockReturnValue(last !== undefined);
  new SwarmStack("shop", {
    cluster: "host" in cluster ? cluster : new SwarmCluster("demo", { ...CLUSTER, ...cluster }).access,
    compose: `services:\n  web: { image: "web:${tag}" }\n`,
  });
  await quiet();
  return world;
}

const uploadOf = (world: Recording) => world.get("shop-stack-scripts").inputs.triggers;
const attemptOf = (world: Recording) => (world.get("shop-stack-deploy").inputs.triggers as string[]).at(-1);

/** Returns `world` with other outputs for the resources whose URN contains `part`. */
function withOutputs(world: Recording, part: string, outputs: object): Recording {
  const resources = Object.entries(world.state).map(([urn, resource]) =>
    urn.includes(part)
      ? [urn, { ...resource, outputs: { ...resource.outputs, ...outputs } }]
      : [urn, resource],
  );
  return { ...world, state: Object.fromEntries(resources) as Recording["state"] };
}

describe("the scripts", () => {
  test("are not uploaded again, and the next run neither logs in nor changes anything", async () => {
    const first = await deploy("1");
    const second = await deploy("2", first);
    expect(attemptOf(second)).not.toBe(attemptOf(first));
    expect(uploadOf(second)).toEqual(uploadOf(first));
    expect(close).toHaveBeenCalledTimes(1);

    const third = await deploy("2", second);
    expect([attemptOf(third), uploadOf(third)]).toEqual([attemptOf(second), uploadOf(second)]);
    expect(third.get("shop-stack-mounts").inputs).toEqual(second.get("shop-stack-mounts").inputs);
    expect(logins).toHaveBeenCalledTimes(1);
  });

  test.each<[string, () => void]>([
    ["are missing", () => response.mockResolvedValue({ hash: "" })],
    ["are of another version", () => response.mockResolvedValue({ hash: "0".repeat(64) })],
    ["cannot be checked", () => response.mockRejectedValue(LOST)],
    ["are deployed by `pulumi up`", () => Reflect.deleteProperty(process.env, MESSAGES_VARIABLE)],
  ])("are uploaded if they %s, even for a reverted change", async (_, arrange) => {
    const last = await deploy("2", await deploy("1"));
    arrange();
    for (const tag of ["1", "3"]) {
      const next = await deploy(tag, last);
      expect(uploadOf(next)).not.toEqual(uploadOf(last));
      expect(next.warnings).toEqual([]);
    }
  });

  test("are uploaded to another address", async () => {
    const first = await deploy("1");
    expect(uploadOf(await deploy("2", first, { ...ACCESS, host: "127.0.0.2" }))).not.toEqual(uploadOf(first));
  });

  test("are not uploaded again to a cluster without a reserved IP", async () => {
    const args = { ...ONE_NODE, controlEndpoint: "firstManager" } as const;
    const first = await deploy("1", undefined, args);
    expect(uploadOf(await deploy("2", first, args))).toEqual(uploadOf(first));
  });

  test("are uploaded if the update moves the address to another manager", async () => {
    const first = await deploy("1", undefined, ONE_NODE);
    expect(uploadOf(await deploy("2", first, ONE_NODE))).toEqual(uploadOf(first));

    const elsewhere = withOutputs(first, ":ReservedIpAssignment::", { dropletId: 999_999 });
    expect(uploadOf(await deploy("2", elsewhere, ONE_NODE))).not.toEqual(uploadOf(first));
  });
});

test("each failed attempt counts without an upload, so that a reverted change is deployed again", async () => {
  const first = await deploy("1");
  // After a failure, Pulumi may keep the last successful Command in the state.
  const failed = (world: Recording) =>
    withOutputs(world, "-stack-deploy", { triggers: first.get("shop-stack-deploy").inputs.triggers });

  const second = await deploy("2", first);
  const third = await deploy("2", failed(second));
  const reverted = await deploy("1", failed(third));
  expect([first, second, third, reverted].map(world => attemptOf(world)?.split("#")[1])).toEqual([
    "1",
    "1",
    "2",
    "3",
  ]);
  expect(uploadOf(reverted)).toEqual(uploadOf(first));
});

describe("an early login to the store", () => {
  const IMAGE = `${STORE_PREFIX}shop:1`;

  test("asks again, because the store may have lost an image while Pulumi updated the cluster", async () => {
    response.mockResolvedValueOnce({ missing: [] }).mockResolvedValueOnce({ missing: ["shop:1"] });
    expect((await Store.openEarly(ACCESS, [IMAGE]).resume())?.missing).toEqual([IMAGE]);
    expect(logins).toHaveBeenCalledTimes(1);
  });

  test.each([0, 1])("is closed and not used if its connection is lost after %i responses", async count => {
    response.mockRejectedValue(LOST);
    if (count > 0) response.mockResolvedValueOnce({ missing: [] });
    expect(await Store.openEarly(ACCESS, [IMAGE]).resume()).toBeUndefined();
    expect(close).toHaveBeenCalled();
  });
});
