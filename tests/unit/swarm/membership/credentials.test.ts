import { log } from "../../../../components/common/log";
import { makeCluster, sharedCluster } from "../../helpers/cluster";
import { programOf } from "../../helpers/edits";
import { FIRST_TOKENS, isSecret, type Recording, SECOND_TOKENS, valueOf } from "../../helpers/mocks";
import { outputsOfCluster } from "../../helpers/partial-updates";
import { sentTo, tokenOf as joinsWith } from "../../helpers/script-input";
import { keyOf, runUpdate } from "../../helpers/updates";

const tokenOf = (world: Recording, node: string) => joinsWith(world, `demo-${node}-join`);
const ROTATES = /timeout \d+ python3 -ES rotate\.py /;

test("without a rotation nothing is rotated: nodes join with the first tokens", async () => {
  const world = await sharedCluster();
  const { create, update } = world.get("demo-read-tokens").inputs;
  expect([create, update]).toEqual([undefined, undefined]);
  expect(tokenOf(world, "web-0")).toBe(FIRST_TOKENS.worker);
  // Managers join as workers and are promoted one by one. Only the first, which may be the only one, needs the manager token.
  expect(tokenOf(world, "manager-1")).toBe(FIRST_TOKENS.worker);
  expect(tokenOf(world, "manager-0")).toBe(FIRST_TOKENS.manager);
  expect(await valueOf(world.cluster.workerToken)).toBe(FIRST_TOKENS.worker);
});

test("a cluster that was initialised with rotations uses its first tokens, and no join waits for a rotation", async () => {
  const world = await makeCluster(
    { swarm: { workerTokenRotation: 3, managerTokenRotation: 4, caRotation: 5 } },
    { bootstrapped: { workerRotation: 3, managerRotation: 4, caRotation: 5 }, slow: ["demo-read-tokens"] },
  );
  expect(tokenOf(world, "web-0")).toBe(FIRST_TOKENS.worker);
  expect(tokenOf(world, "manager-0")).toBe(FIRST_TOKENS.manager);
  const rotated = world.get("demo-read-tokens").finished;
  for (const node of ["manager-0", "manager-1", "manager-2", "web-0", "web-1"]) {
    expect(world.get(`demo-${node}-join`).started).toBeLessThan(rotated);
    expect(world.get(`demo-${node}-join`).dependencies).not.toContain("Command demo-read-tokens");
  }
});

test.each(["workerTokenRotation", "managerTokenRotation", "caRotation"])(
  "another `%s` rotates after all repairs, changes the outputs, and runs no join",
  async rotation => {
    const last = await runUpdate(programOf({}));
    const world = await runUpdate(programOf({ swarm: { [rotation]: 2 } }), { last });
    const rotated = world.get("demo-read-tokens");
    expect(rotated.inputs.create).toMatch(ROTATES);
    expect([rotated.inputs.update, rotated.inputs.delete]).toEqual([undefined, undefined]);
    const none = { WORKER_TOKEN_ROTATION: "0", MANAGER_TOKEN_ROTATION: "0", CA_ROTATION: "0" };
    const key = rotation.replace(/[A-Z]/g, letter => `_${letter}`).toUpperCase();
    const AWAITS_CA = String(rotation === "caRotation");
    expect(sentTo(world, "demo-read-tokens")).toMatchObject({ ...none, [key]: "2", AWAITS_CA });

    expect(rotated.deleteBeforeReplace).toBe(true);
    expect(rotated.dependencies).toContain("Command demo-record-placement");
    expect([...world.operations].filter(([, operation]) => operation !== "same")).toEqual([
      [keyOf(rotated), "replace"],
    ]);
    expect(world.surveys).toEqual([]);
    expect(outputsOfCluster(world).workerToken).toBe(SECOND_TOKENS.worker);
  },
);

test("the tokens of a swarm that an earlier release initialised are read by the Command for rotations", async () => {
  const world = await makeCluster({}, { bootstrapped: { isOfEarlierRelease: true } });
  expect(world.get("demo-read-tokens").inputs.create).toMatch(ROTATES);
  expect(await valueOf(world.cluster.managerToken)).toBe(SECOND_TOKENS.manager);
  for (const output of [world.cluster.workerToken, world.cluster.managerToken])
    expect(await isSecret(output)).toBe(true);
});

test("a rotation that is taken back runs the script, which refuses the earlier number", async () => {
  const first = await runUpdate(programOf({}));
  const last = await runUpdate(programOf({ swarm: { caRotation: 1 } }), { last: first });
  const world = await runUpdate(programOf({}), { last });
  expect(world.operations.get(keyOf(world.get("demo-read-tokens")))).toBe("replace");
  expect(world.get("demo-read-tokens").inputs.create).toMatch(ROTATES);
});

test.each([
  [{}, []],
  [{ workerTokenRotation: 1 }, ["this update rotates the workers' join token"]],
  [
    { caRotation: 1, managerTokenRotation: 1 },
    ["this update rotates the root CA and the managers' join token"],
  ],
  [{ unlockKeyRotation: 1 }, ["this update rotates the unlock key"]],
])(
  "the preview of one more worker says whether the update also rotates something: %j",
  async (swarm, expected) => {
    const last = await runUpdate(programOf({ swarm: { autolock: true } }));
    const info = jest.spyOn(log, "info");
    const program = programOf({ workers: { web: { count: 3 } }, swarm: { autolock: true, ...swarm } });
    await runUpdate(program, { last, preview: true });

    const messages = info.mock.calls.map(([text]) => text);
    info.mockRestore();
    expect(messages.filter(text => text.includes("rotates"))).toEqual(expected);
  },
);
