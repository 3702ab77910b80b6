import { CUT, refuse } from "./helpers/engine-objects";
import { FakeHost } from "./helpers/fake-host";
import { LABEL, rotateAll, seen } from "./helpers/rotations-input";

describe("a rotation of a join token", () => {
  /** Runs the script, and returns its outcome with the workers' token as stdout. */
  const rotate = async (host: FakeHost, WORKER_TOKEN_ROTATION = 1, CA_ROTATION = 0) => {
    const outcome = await rotateAll(host, { WORKER_TOKEN_ROTATION, CA_ROTATION });
    const { worker = "" } = JSON.parse(outcome.stdout || "{}") as { worker?: string };
    return { ...outcome, stdout: worker };
  };

  test("only notes the number if the swarm has no note of its rotations", async () => {
    const host = new FakeHost().manager();
    const { code, stdout, stderr } = await rotate(host, 2, 1);
    expect({ code, stdout }).toEqual({ code: 0, stdout: "SWMTKN-worker" });
    expect(stderr).toMatch(
      /root CA was not rotated, .* swarm\.caRotation = 1 already.*\n.*worker token was not rotated, .* swarm\.workerTokenRotation = 2 already/,
    );
    expect(host.engine.swarm.Spec.Labels).toEqual({
      [`${LABEL}.root-ca`]: "1",
      [`${LABEL}.worker-token`]: "2",
      [`${LABEL}.manager-token`]: "0",
    });
    expect(await rotate(host, 3, 1)).toMatchObject({
      stdout: "SWMTKN-worker-rotated",
      stderr: "",
    });
  });

  test("changes nothing if the swarm has had these rotations", async () => {
    const host = seen({ "worker-token": 2, "root-ca": 1 });
    expect(await rotate(host, 2, 1)).toMatchObject({ code: 0, stdout: "SWMTKN-worker" });
    expect(host.engine.changes).toEqual([]);
  });

  test.each([
    [{ "worker-token": 2 }, 1, 0, "the worker token was", "swarm.workerTokenRotation back to 2,"],
    [{ "root-ca": 3 }, 0, 2, "the swarm's root CA was", "swarm.caRotation back to 3,"],
  ])("refuses to go back: %j", async (labels, rotation, caRotation, what, way) => {
    const host = seen(labels);
    const { code, stdout, stderr } = await rotate(host, rotation, caRotation);
    expect({ code, stdout }).toEqual({ code: 1, stdout: "" });
    expect(stderr).toBe(
      `web-0: error: ${what} rotated, and a rotation cannot be undone. Set ${way} or to a higher number\n`,
    );
    expect(host.engine.changes).toEqual([]);
  });

  test("tries again when the swarm was being changed", async () => {
    const host = seen();
    host.engine.when(/^POST/, times => times === 1 && host.engine.swarm.Version.Index++);
    expect(await rotate(host)).toEqual({ code: 0, stdout: "SWMTKN-worker-rotated", stderr: "" });
    // The same call stores the rotation's number.
    expect(host.engine.changes).toEqual(["locked update swarm Labels rotateWorkerToken"]);
  });

  test("rotates once if the response was lost", async () => {
    const host = seen();
    host.engine.when(/^POST/, () => {
      host.engine.swarm.Spec.Labels = { [`${LABEL}.worker-token`]: "1" };
      host.engine.swarm.JoinTokens.Worker = "SWMTKN-new";
      return refuse("rpc error: context deadline exceeded");
    });
    expect(await rotate(host)).toEqual({ code: 0, stdout: "SWMTKN-new", stderr: "" });
    expect(host.engine.count(/^POST/)).toBe(1);
  });

  test("gives up when conflicts do not end, or the engine does not respond, and reports no token", async () => {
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
