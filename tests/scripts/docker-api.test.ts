import { rmSync, statSync } from "node:fs";
import * as path from "node:path";

import { DROP_IN, dropIn, manager, port, restarts, serve, UNIT } from "./helpers/docker-api-host";
import type { FakeHost } from "./helpers/fake-host";
import type { Fate } from "./helpers/fake-services";

test("the API is added to the unit's own sockets, and only root can read its files", async () => {
  const host = manager();
  expect(await serve(host)).toEqual({
    code: 0,
    stdout: "",
    stderr: `manager-0: serves the Docker API on ${port}\n`,
  });
  const api = path.join(host.directory, "api");
  expect(dropIn(host)).toBe(
    `[Service]\nExecStart=\nExecStart=/usr/sbin/dockerd -H fd:// $DOCKER_OPTS -H tcp://0.0.0.0:${port} --tlsverify --tlscacert=${api}/ca.pem --tlscert=${api}/cert.pem --tlskey=${api}/key.pem\n`,
  );
  expect(host.read("api/key.pem")).toBe("the key\n");
  expect(statSync(path.join(api, "key.pem")).mode & 0o777).toBe(0o600);
  expect(statSync(api).mode & 0o777).toBe(0o700);
  expect(restarts(host)).toBe(1);
});

test("a second run restarts the engine only if a certificate or the key has changed", async () => {
  const host = manager();
  await serve(host);
  // systemd now shows our drop-in, too.
  expect(await serve(host)).toEqual({ code: 0, stdout: "", stderr: "" });
  expect(restarts(host)).toBe(1);
  const renewed: Record<string, string> = {};
  for (const [i, file] of ["CA", "CERTIFICATE", "KEY"].entries()) {
    renewed[file] = "renewed";
    expect((await serve(host, renewed)).code).toBe(0);
    expect(restarts(host)).toBe(2 + i);
  }
  expect(dropIn(host).match(/tcp:/g)).toHaveLength(1);
});

test("if the command line of docker.service has changed, the API is served with the new one", async () => {
  const host = manager();
  await serve(host);
  host.write("unit", UNIT.replace("$DOCKER_OPTS", "--debug"));
  expect((await serve(host)).code).toBe(0);
  expect(restarts(host)).toBe(2);
  expect(dropIn(host)).toContain("dockerd -H fd:// --debug -H tcp://0.0.0.0:");
});

describe("a run that was interrupted before the engine had restarted", () => {
  const cut = async (host: FakeHost, wanted: Parameters<typeof serve>[1]) => {
    expect((await serve(host.write("cut", ""), wanted)).code).not.toBe(0);
    rmSync(host.path("cut"));
    return restarts(host);
  };

  test.each([undefined, { CERTIFICATE: "renewed" }])("with %j is completed by the next run", async wanted => {
    const host = manager();
    if (wanted) await serve(host);
    const before = await cut(host, wanted);
    expect((await serve(host, wanted)).code).toBe(0);
    expect(restarts(host)).toBe(before + 1);
    expect((await serve(host, wanted)).code).toBe(0);
    expect(restarts(host)).toBe(before + 1);
  });

  test("is repaired even if the next run wants the earlier certificate", async () => {
    const host = manager();
    await serve(host);
    await cut(host, { CERTIFICATE: "renewed" });
    expect((await serve(host)).code).toBe(0);
    expect(host.read("api/cert.pem")).toBe("the certificate\n");
  });

  test("and was to turn the API off is completed by the next run", async () => {
    const host = manager();
    await serve(host);
    const before = await cut(host, { WANTED: "off" });
    expect(await serve(host, { WANTED: "off" })).toMatchObject({
      code: 0,
      stderr: `manager-0: no longer serves the Docker API on ${port}\n`,
    });
    expect(restarts(host)).toBe(before + 1);
    expect([dropIn(host), host.read("api/key.pem")]).toEqual(["", ""]);
  });
});

test("an engine that does not start with the API is started without it, and the error gives the reason", async () => {
  const host = manager().write("out-journalctl", "bad certificate\n");
  host.write("refused", host.path(DROP_IN));
  const { code, stderr } = await serve(host);
  expect(code).toBe(1);
  expect(stderr).toMatch(
    /error: the engine did not start with its API on \d+, and was restarted without the API: bad certificate/,
  );
  expect(dropIn(host)).toBe("");
  expect(host.read("api/key.pem")).toBe("");
});

test("an engine that was started three times within a minute, as on a new host, is started once more", async () => {
  const host = manager().write("starts", "xxx");
  expect(await serve(host)).toMatchObject({ code: 0 });
});

test("a locked engine is unlocked, with the key on stdin", async () => {
  const host = manager().is({ state: "locked" });
  expect((await serve(host, { UNLOCK_KEY: "SWMKEY-first" })).code).toBe(0);
  expect(host.engine.state).toBe("active");
  expect(host.calls().join()).not.toContain("SWMKEY");
  const other = manager().is({ state: "locked" });
  const { code, stderr } = await serve(other, { UNLOCK_KEY: "SWMKEY-old" });
  expect(code).toBe(1);
  expect(stderr).toMatch(/could not be unlocked with the swarm's unlock key/);
});

test.each<[string, () => FakeHost, RegExp]>([
  [
    "hosts in daemon.json",
    () => manager().write("daemon.json", '{"hosts": []}'),
    /daemon.json has "hosts", which conflicts/,
  ],
  ["no unit", () => manager(""), /docker.service has no single-line ExecStart/],
  [
    "a command line of several lines",
    () => manager("ExecStart=/usr/bin/dockerd \\\n  -H fd://\n"),
    /docker.service has no single-line ExecStart/,
  ],
])("%s: refused before anything is changed", async (_, prepare, message) => {
  const host = prepare();
  const { code, stderr } = await serve(host);
  expect(code).toBe(1);
  expect(stderr).toMatch(message);
  expect(restarts(host)).toBe(0);
  expect(dropIn(host)).toBe("");
});

test("the script waits for the managers to reach each other, and continues if one stays unreachable", async () => {
  const host = manager().node("ill", { Role: "manager", Reachability: "unreachable" });
  host.engine.when(/^docker node inspect/, times => {
    // The quorum is there, and is lost afterwards.
    host.engine.node("ill").ManagerStatus = {
      Reachability: times === 1 ? "reachable" : "unreachable",
      Addr: "",
    };
  });
  host.engine.when(/^docker node ls --format/, () => {
    host.engine.node("ill").ManagerStatus = { Reachability: "unreachable", Addr: "" };
  });
  const { code, stderr } = await serve(host);
  expect(code).toBe(0);
  expect(stderr).toMatch(/waited 1 s for the managers to reach each other, and the nodes to report\n/);
});

describe("a manager with tasks", () => {
  /** Its restart ends the task of `web`, whose successor has this fate. */
  function running(fate: Fate): FakeHost {
    const host = manager();
    const { specs } = host.engine;
    specs.add("web", { on: ["control-node"] });
    const [first] = specs.tasks;
    let looks = 0;
    host.engine.when(/^GET \/tasks/, () => {
      // The swarm notices the end of the container late.
      if (!first || restarts(host) === 0 || ++looks !== 3) return;
      specs.fateOf = () => fate;
      Object.assign(first, { DesiredState: "shutdown", Status: { State: "shutdown" } });
    });
    return host;
  }

  test("is done once its services run again", async () => {
    const host = running("runs");
    expect(await serve(host, {}, 60)).toMatchObject({ code: 0 });
    expect(host.engine.specs.events).toEqual(["web starts", "web starts"]);
  });

  test("fails if a service does not return, so that no further manager is restarted", async () => {
    const { code, stderr } = await serve(running("unhealthy"), {}, 2);
    expect(code).toBe(1);
    expect(stderr).toMatch(
      /error: its engine was restarted for the Docker API, and since then web lacks tasks/,
    );
  });
});
