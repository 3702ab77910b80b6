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
