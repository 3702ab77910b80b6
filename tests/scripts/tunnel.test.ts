/** The failures of the tunnel's setup. The scenario "encrypted networks:" runs the tunnel on a real kernel. */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import * as path from "node:path";

import { TUNNEL_PORT } from "../../components/network/ports";
import { FakeHost } from "./helpers/fake-host";
import { JOIN } from "./helpers/join-input";

const TUNNEL = { TUNNEL_ADDRESS: "10.0.0.2", DATA_PATH_PORT: 4789 };
const UNIT = "units/digitalocean-swarm-tunnel.service";

/** Makes a host whose kernel has loaded these modules. */
function hostWith(...modules: string[]): FakeHost {
  const host = new FakeHost().install("modprobe").install("uname").install("nft").install("ip");
  for (const name of modules) host.write(`modules/${name}`, "");
  return host;
}
const options = (host: FakeHost) => ({ env: { MODULES: host.path("modules"), TUNNEL: host.path("tunnel") } });

test("the firewall, the tunnel and the deployments agree on the tunnel's port", () => {
  const cwd = path.join(__dirname, "../../nodes-program/src");
  const portFrom = (program: string, ...args: string[]) =>
    Number(execFileSync(program, args, { cwd, encoding: "utf8" }));

  expect(portFrom("sh", "boot/tunnel.sh", "port")).toBe(TUNNEL_PORT);
  expect(portFrom("python3", "-Bc", "from deploy.inspect.swarm import TUNNEL_PORT; print(TUNNEL_PORT)")).toBe(
    TUNNEL_PORT,
  );
});

test.each([
  ["fails", "fail-modprobe", " (FATAL: not found)"],
  ["succeeds without loading it", "unused", ""],
])("the error names the node and the module if modprobe %s", async (_, file, reason) => {
  const host = hostWith("xfrm_user").write(file, "FATAL: not found");
  const { code, stderr } = await host.run("tunnel", TUNNEL, options(host));

  expect(code).toBe(1);
  expect(stderr).toContain(`web-0: error: encryptedOverlays: the kernel module esp4 does not load${reason}.`);
  expect(existsSync(host.path(UNIT))).toBe(false);
});

test("a new node that cannot get the tunnel does not join", async () => {
  const host = hostWith().is({ state: "inactive" });
  const { stderr } = await host.run("join", { ...JOIN, ...TUNNEL }, options(host));

  expect(stderr).toMatch(/the kernel module xfrm_user does not load/);
  expect(host.engine.state).toBe("inactive");
});

test("a node that had the tunnel is not advised to remove the setting", async () => {
  const host = hostWith().write("tunnel", "");

  expect((await host.run("tunnel", TUNNEL, options(host))).stderr).toMatch(
    /blocks it, or replace the node\./,
  );
});

test("a join without the setting removes the tunnel that a failed join has left", async () => {
  const host = hostWith().is({ state: "inactive" }).write("tunnel", "").write(UNIT, "");
  await host.run("join", JOIN, options(host));

  expect([existsSync(host.path("tunnel")), existsSync(host.path(UNIT))]).toEqual([false, false]);
});

test("a first setup that fails halfway leaves nothing behind", async () => {
  const host = hostWith("xfrm_user", "esp4", "fou", "ipip").write(
    "bin/ip",
    '#!/bin/bash\n[[ $* != "fou add"* ]] || echo "Address already in use" >&2\nexit 1\n',
  );
  const { stderr } = await host.run("tunnel", TUNNEL, options(host));

  expect(stderr).toMatch(/could not be set up \(Address already in use\).* 7949\/udp/);
  expect(host.calls()).toContain("nft delete table ip digitalocean-swarm-tunnel");
  expect(existsSync(host.path(UNIT))).toBe(false);
});

test.each([
  ["20.10.24", 5789, /needs Docker 25 or later if dataPathPort is not 4789/],
  ["20.10.24", 4789, /kernel module/],
  ["26.1.5", 5789, /kernel module/],
])("the setup with Docker %s on port %d stops at %s", async (version, DATA_PATH_PORT, error) => {
  const host = hostWith().is({ version });

  expect((await host.run("tunnel", { ...TUNNEL, DATA_PATH_PORT }, options(host))).stderr).toMatch(error);
});
