import * as assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import * as path from "node:path";

import { quote } from "../../../../components/common/quote";
import { hasMesh } from "../../../../lab/engine/mesh";
import { inside } from "../../fixtures/prepared-droplet";
import { onEachDroplet } from "../../fixtures/public-images/images";
import type { World } from "../../runner/world";

/** The script fails until the node is a manager, and exits when the engine stops. */
const UNIT = `[Unit]
After=docker.service
StartLimitIntervalSec=0
[Service]
ExecCondition=systemctl is-active --quiet docker
ExecStart=python3 /opt/virtual-ips.py
Restart=always
RestartSec=2
CPUWeight=1000
[Install]
WantedBy=docker.service`;

/**
 * Makes the virtual IPs of a one-droplet cluster work on a kernel without IPVS, also after a reboot or a replacement.
 * There is no balancing between replicas, and no routing mesh.
 */
export async function provideVirtualIps(world: World): Promise<void> {
  if (await hasMesh()) return;
  const script = await readFile(path.join(__dirname, "virtual-ips.py"), "utf8");
  const install = `printf %s ${quote(script)} >/opt/virtual-ips.py &&
    echo '${UNIT}' >/etc/systemd/system/virtual-ips.service && systemctl enable --now virtual-ips`;
  onEachDroplet(world, async hostname => {
    if (!hostname.includes("manager")) return;
    const { code, stderr } = await inside(world, hostname, install);
    assert.equal(code, 0, stderr);
  });
}
