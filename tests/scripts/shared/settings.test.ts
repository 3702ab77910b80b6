import { refuse } from "../helpers/engine-objects";
import { FakeHost } from "../helpers/fake-host";
import { ROLE_REPORT, variables } from "../helpers/pool-input";

describe("the swarm's settings", () => {
  const reconcile = (host: FakeHost, settings: object, role: "manager" | "worker" = "manager") =>
    host.run("reconcile-pool", { ...variables(role), ...settings });
  const ca = (URL: string) => ({ Protocol: "cfssl", URL });

  test("that already match are left alone, and so are external CAs that the program did not configure", async () => {
    const host = new FakeHost().manager();
    host.engine.swarm.Spec.CAConfig.ExternalCAs = [ca("https://by-hand/sign")];
    expect((await reconcile(host, {})).code).toBe(0);
    expect(host.engine.changes).toEqual([]);
  });

  test("that differ are changed in one call, which leaves the rest as it is, and shows no unlock key", async () => {
    const host = new FakeHost().manager();
    host.engine.swarm.Spec.Labels = { mine: "1" };
    const wanted = { CERT_HOURS: 24, AUTOLOCK: "true", EXTERNAL_CAS: "https://a/sign https://b/sign" };
    expect(await reconcile(host, wanted)).toEqual({
      code: 0,
      stdout: ROLE_REPORT,
      stderr: "web-0: changed the swarm's settings\n",
    });
    expect(host.engine.changes).toEqual(["update swarm CAConfig EncryptionConfig"]);
    expect(host.engine.swarm.Spec).toEqual({
      Name: "default",
      Labels: { mine: "1" },
      CAConfig: {
        NodeCertExpiry: 24 * 3600 * 1e9,
        ExternalCAs: [ca("https://a/sign"), ca("https://b/sign")],
      },
      EncryptionConfig: { AutoLockManagers: true },
    });
  });

  test("of an existing swarm stay as they are if the program does not set them", async () => {
    const host = new FakeHost().manager();
    const { swarm } = host.engine;
    swarm.Spec.CAConfig.NodeCertExpiry = 1;
    swarm.Spec.EncryptionConfig.AutoLockManagers = true;
    expect((await reconcile(host, { CERT_HOURS: 0, AUTOLOCK: "" })).code).toBe(0);
    expect(host.engine.changes).toEqual([]);
  });

  test.each([
    [{ LISTEN_PORT: 2400 }, "swarm.listenPort is 2400, but the swarm uses 2377, "],
    [{ DATA_PATH_PORT: 4800 }, "swarm.dataPathPort is 4800, but the swarm uses 4789, "],
  ])("are refused with another port, which no running swarm can change: %j", async (ports, said) => {
    const host = new FakeHost().manager().node("m0", { Role: "manager", Reachability: "reachable" });
    const { code, stderr } = await reconcile(host, { ...ports, CERT_HOURS: 24 });
    expect([code, stderr]).toEqual([1, expect.stringContaining(`web-0: error: ${said}`)]);
    expect(host.engine.changes).toEqual([]);
  });

  test("are changed again when another writer was faster", async () => {
    const host = new FakeHost().manager();
    host.engine.when(/^POST \/swarm\/update/, times => {
      if (times === 1) host.engine.swarm.Version.Index = 7;
    });
    expect((await reconcile(host, { CERT_HOURS: 24 })).code).toBe(0);
    expect(host.engine.swarm.Version.Index).toBe(8);
  });

  test("are applied with the managers' pool, not with a pool of workers", async () => {
    const host = new FakeHost().manager();
    expect((await reconcile(host, { CERT_HOURS: 24 }, "worker")).code).toBe(0);
    expect(host.engine.changes).toEqual([]);
  });

  test("that are refused are an error with the engine's message", async () => {
    const host = new FakeHost().manager();
    host.engine.when(/^POST \/swarm/, () => refuse("invalid expiry"));
    const { code, stderr } = await reconcile(host, { CERT_HOURS: 1 });
    expect(code).toBe(1);
    expect(stderr).toBe("web-0: error: the swarm's settings could not be changed: invalid expiry\n");
  });
});
