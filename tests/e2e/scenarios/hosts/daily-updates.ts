/** What the real unattended-upgrades installs on a stock Debian node, for each value of `securityUpdates`. */
import * as assert from "node:assert/strict";

import { type DirectStack, sideBySide } from "../../clients/direct-stack";
import { must } from "../../faults/fault";
import type { World } from "../../runner/world";

const SECURITY_FIX = "lab-security-fix";
const POINT_RELEASE = "lab-point-release";
const DOCKER_FIX = "docker-lab-fix";
const PACKAGES = [DOCKER_FIX, POINT_RELEASE, SECURITY_FIX];

/**
 * The lab has no security archive, and its images are up to date. So this script makes two archives that are labelled like
 * Debian's, with version 2 of the packages.
 */
const ADD_ARCHIVES = `set -e
. /etc/os-release
build() {
  mkdir -p /srv/build/DEBIAN /srv/$1
  printf '%s\\n' "Package: $2" "Version: $3" 'Architecture: all' 'Maintainer: lab' 'Description: test' >/srv/build/DEBIAN/control
  dpkg-deb --build /srv/build /srv/$1/$2.deb
}
archive() {
  for name in "\${@:4}"; do
    build old $name 1
    build $1 $name 2
    cd /srv/$1
    { dpkg-deb --field $name.deb; echo "Filename: ./$name.deb"; echo "Size: $(stat -c %s $name.deb)"
      echo "SHA256: $(sha256sum <$name.deb | cut -c -64)"; echo; } >>Packages
  done
  printf '%s\\n' 'Origin: Debian' "Label: $2" "Codename: $3" "Date: $(date -Ru)" SHA256: \\
    " $(sha256sum <Packages | cut -c -64) $(stat -c %s Packages) Packages" >Release
  echo "deb [trusted=yes] copy:/srv/$1 ./" >/etc/apt/sources.list.d/lab-$1.list
}
archive security Debian-Security $VERSION_CODENAME-security ${SECURITY_FIX} ${DOCKER_FIX}
archive point Debian $VERSION_CODENAME ${POINT_RELEASE}`;

/** Removes what an earlier first boot has set, which leaves the settings of the image and its packages. */
const FORGET_FIRST_BOOT =
  "rm -rf /etc/apt/apt.conf.d/52digitalocean-swarm* /etc/systemd/system/apt-daily-upgrade.service.d";

/** @param maintain - Runs `up` with a new value of `maintenance`. */
export async function updatesItself(
  world: World,
  maintain: (value: string) => Promise<unknown>,
): Promise<void> {
  await world.selection.once("archives", () => must(world, world.node("manager-0"), ADD_ARCHIVES));
  await sideBySide(world, { "daily-updates": node => eachValue(node, maintain) });
}

async function eachValue(node: DirectStack, maintain: (value: string) => Promise<unknown>): Promise<void> {
  // The default. The first daily job installs unattended-upgrades.
  const enginePids = "systemctl show --property MainPID docker.service containerd.service";
  const before = await node.onHost(enginePids);
  assert.deepEqual(await dailyUpdate(node), [SECURITY_FIX]);
  assert.equal(await node.onHost(enginePids), before);

  // `maintenance` also installs the point release.
  await maintain("spring");
  assert.deepEqual(await updatedPackages(node), [POINT_RELEASE, SECURITY_FIX]);

  // The node now has the package with its daily updates on, as Debian's cloud image does.
  await node.onHost("grep 'Unattended-Upgrade \"1\"' /etc/apt/apt.conf.d/20auto-upgrades");
  for (const [value, expected] of Object.entries({ on: [SECURITY_FIX], image: [SECURITY_FIX], off: [] })) {
    await repeatFirstBoot(node, value);
    assert.deepEqual(await dailyUpdate(node), expected, `securityUpdates: ${value}`);
  }

  // An image without the package gets no daily updates, even after `maintenance` has installed the package.
  await node.onHost("DEBIAN_FRONTEND=noninteractive apt-get -qy purge unattended-upgrades");
  await repeatFirstBoot(node, "image");
  await maintain("summer");
  assert.deepEqual(await updatedPackages(node), [POINT_RELEASE, SECURITY_FIX]);
  assert.deepEqual(await dailyUpdate(node), []);
}

/** Prepares the node again, with the environment of its first boot and another value of `securityUpdates`. */
async function repeatFirstBoot(node: DirectStack, value: string): Promise<void> {
  const unit = "digitalocean-swarm-prepare.service";
  await node.onHost(
    `${FORGET_FIRST_BOOT} && sed -i -E 's/SECURITY_UPDATES=[a-z]+/SECURITY_UPDATES=${value}/' /etc/systemd/system/${unit}` +
      ` && systemctl daemon-reload && systemctl restart ${unit}`,
  );
}

/** Installs the old packages, runs apt's daily jobs, whose timers the lab masks, and returns what they have updated. */
async function dailyUpdate(node: DirectStack): Promise<string[]> {
  const log = "/var/log/unattended-upgrades/unattended-upgrades.log";
  await node.onHost(`dpkg --install /srv/old/*.deb && rm -f /var/lib/apt/periodic/* ${log}`);
  for (const unit of ["apt-daily.service", "apt-daily-upgrade.service"]) {
    await node.onHost(`systemctl start --no-block ${unit}`);
    await node.world.eventually(300, `${unit} to finish`, () =>
      node.onHost("! systemctl list-jobs | grep apt-daily"),
    );
    assert.equal(await node.onHost(`systemctl show --property Result --value ${unit}`), "success");
  }

  node.world.report(`${await node.onHost(`grep -s 'Allowed origins' ${log} | tail -n 1`)}\n`);
  return updatedPackages(node);
}

async function updatedPackages(node: DirectStack): Promise<string[]> {
  const versions = await node.onHost(`dpkg-query --show ${PACKAGES.join(" ")}`);
  return PACKAGES.filter(name => versions.includes(`${name}\t2`));
}
