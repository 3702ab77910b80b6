/** The first boot of a node with the default image, with the troubles that real droplets are reported to have. */
import * as assert from "node:assert/strict";

import { must } from "../../faults/fault";
import { inside, versions } from "../../fixtures/prepared-droplet";
import { ofItsOwnCluster } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { updatesItself } from "./daily-updates";

const TEXT = "swap — 1 GB, café’s 😀";
/** A name that no name server knows. */
const MIRROR = "mirror.invalid";
const VENDOR_SCRIPTS = "/var/lib/cloud/instance/scripts/vendor";

/** Its `bootcmd` does what an image may do: it brings a script that fails, and resets the machine ID of a persistent journal. */
const CLOUD_INIT = `#cloud-config
write_files: [{ path: /etc/note, content: "${TEXT}" }]
runcmd: ["echo ${TEXT} >>/etc/note"]
bootcmd:
  - mkdir -p ${VENDOR_SCRIPTS} && install /bin/false ${VENDOR_SCRIPTS}/agent
  - mkdir -p /var/log/journal && systemctl restart systemd-journald && journalctl --flush
  - systemd-id128 new >/run/new-id && mount --bind /run/new-id /etc/machine-id
  - journalctl --quiet --lines 1 >/run/journal-at-boot || true
`;

export const FIRST_BOOT = ofItsOwnCluster(
  "stock: a default node reports what it waits for, keeps any text, survives its image's faults, and updates itself",
  async world => {
    await versions(world);
    const log = await world.selection.once("first boot", () => createWithUnknownMirror(world));
    assert.match(log, /warning: cloud-init's module scripts.vendor failed at the first boot/);

    const node = world.node("manager-0");
    assert.equal(await must(world, node, "cat /etc/note"), TEXT + TEXT);
    assert.equal(await must(world, node, "cat /run/journal-at-boot"), "");
    assert.match(
      await must(world, node, "journalctl --unit docker.service"),
      /Daemon has completed initialization/,
    );
    await updatesItself(world, maintenance => world.up({ ...configOf(world), maintenance }));
  },
);

const configOf = ({ lab }: World) => ({
  managers: { count: 1, image: undefined },
  workers: {},
  cloudInit: CLOUD_INIT,
  dockerMirror: lab.dockerMirror.replace(new URL(lab.dockerMirror).hostname, MIRROR),
});

/** Creates a cluster whose node finds Docker's repository only after `up` has reported the error. Returns the log. */
async function createWithUnknownMirror(world: World): Promise<string> {
  const mirror = new URL(world.lab.dockerMirror);

  let output = "";
  const onOutput = (text: string) => {
    output += text;
    world.report(text);
  };
  const addName = async () => {
    await world.eventually(300, "`up` to relay the node's error", () => {
      assert.match(output, /the first boot is still .*Could not resolve host: mirror\.invalid/);
      return Promise.resolve();
    });
    for (const { hostname } of await world.lab.droplets())
      await inside(world, hostname, `echo ${mirror.hostname} ${MIRROR} >>/etc/hosts`);
  };

  const [{ log }] = await Promise.all([world.up(configOf(world), { onOutput }), addName()]);
  return log;
}
