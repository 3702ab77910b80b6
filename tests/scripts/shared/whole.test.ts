import { existsSync } from "node:fs";

import { FakeHost } from "../helpers/fake-host";
import { JOIN, joinedAs } from "../helpers/join-input";

const OURS = '#cloud-config\n{"write_files": [{"path": "/usr/local/sbin/digitalocean-swarm-prepare"}]}\n';
const START = "systemctl start --no-block digitalocean-swarm-prepare.service";

/** Makes a member of the swarm whose user data is the program's, and whose cloud-init is over. */
function ours(marker = ""): FakeHost {
  return new FakeHost()
    .is({ state: "active", manager: false, nodeId: "me" })
    .install("cloud-init")
    .install("nft")
    .write("cloud/user-data.txt", OURS)
    .write("cloud/boot-finished", "")
    .write("state/marker", marker);
}
const join = (host: FakeHost) => host.run("join", JOIN);
/** Returns the answer that `status` gets. */
const lacking = async (host: FakeHost) =>
  (await host.bash(["-c", `cd swarm-steps/* && . shared/whole.sh && what_is_lacking`])).stdout;

describe("a host is whole", () => {
  test("if its preparation has succeeded", async () => {
    const host = ours("ok\n");
    expect(await join(host)).toMatchObject({ code: 0, stdout: joinedAs("me") });
    expect(host.calls()).not.toContain(START);
    expect(await lacking(host)).toBe("");
  });

  test("if its user data is not the program's, and cloud-init has finished", async () => {
    const host = ours().write("cloud/user-data.txt", "#cloud-config\n");
    expect((await join(host)).code).toBe(0);
    expect(await lacking(host)).toBe("");
  });
});

describe("a host is not whole", () => {
  test("if its first boot was interrupted, though cloud-init has finished: its preparation continues", async () => {
    const host = ours().write("state/progress", "installing the Docker engine (any)");
    expect(await lacking(host)).toBe(
      "has not finished its first boot: its last step was installing the Docker engine (any)\n",
    );
    const { code, stderr } = await join(host);
    expect([code, stderr]).toEqual([
      1,
      expect.stringMatching(/did not finish in time; its last step was installing the Docker/),
    ]);
    expect(host.calls()).toContain(START);
  });

  test("if its preparation failed: that is reported once, and the next update continues it", async () => {
    const host = ours("while installing: no space left\n");
    expect(await lacking(host)).toBe("is not prepared: it failed while installing: no space left\n");
    expect((await join(host)).stderr).toMatch(/preparation failed: while installing: no space left/);
    expect(host.calls()).not.toContain(START);
    expect((await join(host)).stderr).toMatch(/did not finish in time/);
    expect(host.calls()).toContain(START);
    expect(existsSync(host.path("state/marker"))).toBe(false);
  });

  test("if nothing keeps its containers from the swarm's ports: the guard is started", async () => {
    const host = ours("ok\n").write("fail-nft", "");
    expect(await lacking(host)).toMatch(/^does not keep its containers from/);
    expect((await join(host)).code).toBe(0);
    expect(host.calls()).toContain("systemctl restart digitalocean-swarm-guard.service");
    host.write("fail-systemctl", "");
    expect((await join(host)).stderr).toMatch(/error: the firewall rules that keep containers from/);
  });
});

describe("the wait for the first boot", () => {
  const waitingFor = async (host: FakeHost) => {
    const logs = { PREPARATION_LOG: host.path("prepare.log"), CLOUD_OUTPUT: host.path("cloud.log") };
    const { stderr } = await host.run("join", JOIN, { env: { ...logs, RELAY_SECONDS: "0" } });
    return stderr.match(/(?<=the first boot is still ).*/g);
  };

  test("relays the error of a step that is being retried, once", async () => {
    const progress =
      "adding Docker's package repository, waiting: curl: (6) Could not resolve host: a.example";
    expect(await waitingFor(ours().write("state/progress", `${progress}\n`))).toEqual([progress]);
  });

  test("relays a network error of the running step, and nothing else of its output", async () => {
    const step = "running the commands of `cloudInit`";
    const earlier = `Could not resolve host: old.example\n2027-01-05T10:00:00Z ${step}\n`;
    const host = ours().write("state/progress", step).write("prepare.log", earlier);
    expect(await waitingFor(host)).toEqual([step]);
    host.write("prepare.log", `${earlier}SECRET curl: (7) Failed to connect to a.example SECRET\nSECRET\n`);
    expect(await waitingFor(host)).toEqual([`${step}: Failed to connect to a.example`]);
  });

  test("relays no word that curl has taken for a host, as in `curl -H Authorization: $TOKEN`", async () => {
    const step = "running the commands of `cloudInit`";
    const host = ours()
      .write("state/progress", step)
      .write("prepare.log", "curl: (6) Could not resolve host: SECRET\n");
    expect(await waitingFor(host)).toEqual([`${step}: Could not resolve host`]);
  });

  test("relays only the host of a URL, because a private repository has its token in the rest", async () => {
    const failure = (url: string) => `installing, waiting: E: Failed to fetch ${url}  503  Unavailable`;
    const host = ours().write("state/progress", failure("https://me:SECRET@a.example:8443/SECRET/InRelease"));
    expect(await waitingFor(host)).toEqual([failure("https://a.example:8443")]);
  });

  test("relays a network error of cloud-init", async () => {
    const host = ours().write(
      "cloud.log",
      "Err:1 http://a.example\n  Temporary failure resolving 'a.example'\n",
    );
    expect(await waitingFor(host)).toEqual([
      "waiting for cloud-init: Temporary failure resolving 'a.example'",
    ]);
  });

  test("relays the preparation's warnings, once", async () => {
    const host = ours("ok\n").write("state/marker.warnings", "a module failed\n");
    expect(await join(host)).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(/: warning: a module failed\n/) as string,
    });
    expect((await join(host)).stderr).not.toContain("a module failed");
  });
});
