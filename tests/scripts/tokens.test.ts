import { CUT, refuse } from "./engine-objects";
import { FakeHost } from "./fake-host";
import { LABEL, rotateAll, seen } from "./rotations-input";

describe("a rotation of a join token", () => {
  /** Returns the token of the role in place of all that is reported. */
  const rotate = async (
    host: FakeHost,
    number = 1,
    role: "worker" | "manager" = "worker",
    CA_ROTATION = 0,
  ) => {
    const key = role === "worker" ? "WORKER_TOKEN_ROTATION" : "MANAGER_TOKEN_ROTATION";
    const outcome = await rotateAll(host, { [key]: number, CA_ROTATION });
    const tokens = JSON.parse(outcome.stdout || "{}") as Partial<Record<typeof role, string>>;
    return { ...outcome, stdout: tokens[role] ?? "" };
  };

  test.each([
    ["worker", "rotateWorkerToken"],
    ["manager", "rotateManagerToken"],
  ] as const)("replaces the %ss' token under the lock, and reports the new one", async (role, flag) => {
    const host = seen({ "worker-token": 0, mine: 7 });
    expect(await rotate(host, 1, role)).toEqual({
      code: 0,
      stdout: `SWMTKN-${role}-rotated`,
      stderr: "",
    });
    // The number is kept in the same call.
    expect(host.engine.changes).toEqual([`locked update swarm Labels ${flag}`]);
    expect(host.engine.swarm.Spec).toMatchObject({
      Name: "default",
      Labels: { [`${LABEL}.${role}-token`]: "1", [`${LABEL}.mine`]: "7" },
    });
  });

  test("run again it reports the token, and rotates nothing", async () => {
    const host = seen();
    const first = await rotate(host, 3);
    expect(await rotate(host, 3)).toEqual(first);
    expect(host.engine.changes).toHaveLength(1);
  });

  test("of a swarm that was initialised with it is none", async () => {
    const host = seen({ "worker-token": 2 });
    expect(await rotate(host, 2)).toEqual({ code: 0, stdout: "SWMTKN-worker", stderr: "" });
    expect(host.engine.changes).toEqual([]);
  });

  test("of a swarm that kept no note of its rotations is none: the first number is noted", async () => {
    const host = new FakeHost().manager();
    const { code, stdout, stderr } = await rotate(host, 2, "worker", 1);
    expect({ code, stdout }).toEqual({ code: 0, stdout: "SWMTKN-worker" });
    expect(stderr).toMatch(
      /swarm\.caRotation is 1, .*\n.*swarm\.workerTokenRotation is 2, .* stays as it is/,
    );
    expect(host.engine.swarm.Spec.Labels).toEqual({
      [`${LABEL}.root-ca`]: "1",
      [`${LABEL}.worker-token`]: "2",
      [`${LABEL}.manager-token`]: "0",
    });
    expect(await rotate(host, 3, "worker", 1)).toMatchObject({
      stdout: "SWMTKN-worker-rotated",
      stderr: "",
    });
  });

  test("after a rotation of the root CA it reports the new token, and rotates nothing", async () => {
    const host = seen({ "worker-token": 2, "root-ca": 1 });
    expect(await rotate(host, 2, "worker", 1)).toMatchObject({ code: 0, stdout: "SWMTKN-worker" });
    expect(host.engine.changes).toEqual([]);
  });

  test.each([
    [{ "worker-token": 2 }, 1, 0, "the worker token was", "swarm.workerTokenRotation its latest value, 2,"],
    [{ "root-ca": 3 }, 0, 2, "the swarm's root CA was", "swarm.caRotation its latest value, 3,"],
  ])("refuses to go back: %j", async (labels, rotation, caRotation, what, way) => {
    const host = seen(labels);
    const { code, stdout, stderr } = await rotate(host, rotation, "worker", caRotation);
    expect({ code, stdout }).toEqual({ code: 1, stdout: "" });
    expect(stderr).toBe(
      `web-0: error: ${what} rotated, which cannot be taken back: give ${way} again, or a higher one\n`,
    );
    expect(host.engine.changes).toEqual([]);
  });

  test("tries again when the swarm was being changed", async () => {
    const host = seen();
    host.engine.when(/^POST/, times => times === 1 && host.engine.swarm.Version.Index++);
    expect(await rotate(host)).toEqual({ code: 0, stdout: "SWMTKN-worker-rotated", stderr: "" });
    expect(host.engine.changes).toHaveLength(1);
  });

  test("rotates once if the answer was lost", async () => {
    const host = seen();
    host.engine.when(/^POST/, () => {
      host.engine.swarm.Spec.Labels = { [`${LABEL}.worker-token`]: "1" };
      host.engine.swarm.JoinTokens.Worker = "SWMTKN-new";
      return refuse("rpc error: context deadline exceeded");
    });
    expect(await rotate(host)).toEqual({ code: 0, stdout: "SWMTKN-new", stderr: "" });
    expect(host.engine.count(/^POST/)).toBe(1);
  });

  test("gives up when conflicts do not end, or the engine does not answer, and reports no token", async () => {
    const host = seen();
    host.engine.when(/^POST/, () => host.engine.swarm.Version.Index++);
    const { code, stdout, stderr } = await rotate(host);
    expect({ code, stdout }).toEqual({ code: 1, stdout: "" });
    expect(stderr).toMatch(
      /waited 60 s for the managers to agree\n.*error: the worker token could not be rotated: .*out of sequence\n/,
    );
    const cut = seen();
    cut.engine.when(/^POST/, () => CUT);
    expect(await rotate(cut)).toMatchObject({ code: 1, stdout: "" });
  });

  test("changes nothing in another swarm, or while the lock is held", async () => {
    const other = new FakeHost().manager("theirs");
    expect((await rotate(other)).code).toBe(1);
    const locked = await seen().heldLock();
    expect((await rotate(locked)).code).toBe(1);
    expect([...other.engine.changes, ...locked.engine.changes]).toEqual([]);
  });
});
