import { FakeHost } from "./helpers/fake-host";
import { bounds, CLUSTER, LABEL, rotateAll, seen } from "./helpers/rotations-input";

describe("a rotation of the root CA", () => {
  /** Runs the script, and returns its outcome without the tokens. */
  const rotate = async (host: FakeHost, CA_ROTATION = 1) => {
    const { code, stdout, stderr } = await rotateAll(host, { CA_ROTATION });
    expect(stdout === "").toBe(code !== 0);
    return { code, stderr };
  };
  /** Lets the rotation end at the fourth time that the script reads the swarm. */
  function ends(host: FakeHost): FakeHost {
    let looks = 0;
    host.engine.when(/^GET \/swarm$/, () => {
      if (host.engine.swarm.RootRotationInProgress && ++looks === 4)
        host.engine.swarm.RootRotationInProgress = false;
    });
    return host;
  }

  test("continues one that an earlier run began", async () => {
    const host = ends(seen({ "root-ca": 1 }));
    host.engine.swarm.RootRotationInProgress = true;
    expect(await rotate(host)).toMatchObject({ code: 0, stderr: "web-0: the swarm has a new root CA\n" });
    expect(host.engine.changes).toEqual([]);
  });

  test("continues one that was begun by hand, and notes the new number", async () => {
    const host = ends(seen({ "root-ca": 1 }));
    host.engine.swarm.RootRotationInProgress = true;
    expect(await rotate(host, 2)).toMatchObject({ code: 0 });
    expect(host.engine.changes).toEqual(["locked update swarm Labels"]);
    expect(host.engine.swarm.Spec.Labels).toMatchObject({ [`${LABEL}.root-ca`]: "2" });
  });

  test("that nobody has requested is awaited, because its end replaces the tokens", async () => {
    const host = ends(seen());
    host.engine.swarm.RootRotationInProgress = true;
    expect(await rotateAll(host, { AWAITS_CA: false })).toMatchObject({ code: 0, stderr: "" });
    expect([host.engine.swarm.RootRotationInProgress, host.engine.changes]).toEqual([false, []]);
  });

  test("that nobody has requested does not fail the update if it waits for a node that is down", async () => {
    const host = seen().node("b", { Hostname: "web-1", State: "down" });
    Object.assign(host.engine.swarm, {
      RootRotationInProgress: true,
      TLSInfo: { CertIssuerPublicKey: "new" },
    });
    const { code, stderr } = await rotateAll(host, { AWAITS_CA: false });
    expect(code).toBe(0);
    expect(stderr).toMatch(/^web-0: warning: a rotation of the root CA waits for these nodes: web-1\./);
  });

  test("names the nodes that it waits for in vain", async () => {
    const host = seen().node("a", { Hostname: "web-0" });
    host.engine.swarm.TLSInfo = { CertIssuerPublicKey: "new" };
    host.node("b", { Hostname: "web-1" }).node("c", { Hostname: "web-2", State: "down", Role: "manager" });
    host.engine.node("b").Description.TLSInfo = { CertIssuerPublicKey: "old" };
    host.engine.node("c").Description.TLSInfo = {};
    // Nodes trust different CAs while one replaces the other.
    host.engine.node("a").Description.TLSInfo = { CertIssuerPublicKey: "new", TrustRoot: "both" };
    const { code, stderr } = await rotate(host);
    expect(code).toBe(1);
    expect(stderr).toMatch(
      /error: the root CA's rotation waits for nodes .*: web-1, which is ready \('docker node rm --force b'\), web-2, which is down \('docker node demote c && docker node rm --force c'\)\. Start the nodes/,
    );
  });

  test("waits less long for nodes that are down than for those that are up", async () => {
    const host = seen().node("a", { Hostname: "web-0" }).node("b", { Hostname: "web-1", State: "down" });
    host.engine.swarm.TLSInfo = { CertIssuerPublicKey: "new" };
    host.engine.node("a").Description.TLSInfo = { CertIssuerPublicKey: "new" };
    host.engine.node("b").Description.TLSInfo = { CertIssuerPublicKey: "old" };
    const { code, stderr } = await rotate(host);
    expect(code).toBe(1);
    expect(stderr).not.toMatch(/waited 15 s/);
    expect(stderr).toMatch(/rotation waits for nodes that have not renewed their certificates: web-1,/);
  });
});

describe("the unlock key", () => {
  const read = (host: FakeHost, ROTATION: number) =>
    host.run("unlock-key", { CLUSTER, ROTATION }, { bounds });

  test("is rotated once, under the lock", async () => {
    const host = seen();
    for (let run = 0; run < 2; run++)
      expect(await read(host, 2)).toEqual({ code: 0, stdout: "SWMKEY-rotated\n", stderr: "" });
    expect(host.engine.changes).toEqual(["locked update swarm Labels rotateManagerUnlockKey"]);
  });

  test("cannot go back to an earlier rotation", async () => {
    const { code, stdout, stderr } = await read(seen({ "unlock-key": 2 }), 1);
    expect({ code, stdout }).toEqual({ code: 1, stdout: "" });
    expect(stderr).toMatch(/error: the unlock key was rotated, and a rotation cannot be undone/);
  });

  test("is missing in a swarm that is not locked, which is an error", async () => {
    const { code, stdout, stderr } = await read(seen().is({ unlockKey: "" }), 0);
    expect({ code, stdout }).toEqual({ code: 1, stdout: "" });
    expect(stderr).toMatch(/error: the swarm has no unlock key: it is not locked/);
  });

  test("of another swarm is not read", async () => {
    expect(await read(new FakeHost().manager("theirs"), 0)).toMatchObject({ code: 1, stdout: "" });
  });
});
