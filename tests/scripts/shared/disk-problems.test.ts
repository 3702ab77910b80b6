import { FakeHost, SCRIPTS } from "../helpers/fake-host";

test("each full file system is reported once, and so is a block volume that is not mounted", async () => {
  const rows = [
    "head",
    "vda 9 96% 5% /",
    "vda 9 96% 5% /var/lib/docker",
    "vdb 9 52% 100% /files",
    "vdc 9 90% - /btrfs",
  ];
  const host = new FakeHost()
    .write("bin/df", `#!/bin/sh\necho '${rows.join("\n")}'`)
    .write("fstab", "/dev/disk/by-id/scsi-0DO_Volume_data /mnt/absent ext4\n");
  const script = `. ${SCRIPTS}/shared/disk-problems.sh; disk_problems web-0 /var/lib/docker | cut -f 3`;
  const { stdout } = await host.bash(["-c", script], "", { FSTAB: host.path("fstab") });
  expect(stdout).toMatch(
    /^\/mnt\/absent of web-0 is not mounted.*\nthe disk \/ of web-0 is 96 % full\nthe disk \/files .* 100 % of its inodes.*\n$/,
  );
});

test("a problem that needs a restart has the key by which `status` finds it, and leads to `status`", async () => {
  const host = new FakeHost()
    .write("bin/df", "#!/bin/sh\necho 'head\nvda 9 100% 5% /'")
    .write("bin/docker", "#!/bin/sh\nexit 1")
    .write("fstab", "/dev/disk/by-id/scsi-0DO_Volume_data /mnt/absent ext4\n");
  const script = `. ${SCRIPTS}/shared/disk-problems.sh; disk_problems web-0 /var/lib/docker | cut -f 2,4`;
  const { stdout } = await host.bash(["-c", script], "", { FSTAB: host.path("fstab") });
  expect(stdout).toMatch(
    /^mount \/mnt\/absent\tRun `digitalocean-swarm status`.*\nstuck \/\tRun `digitalocean-swarm status`.*\n$/,
  );
});

describe("the advice for a full block volume with a file system of 0.95 GiB", () => {
  const RESIZE2FS = "`digitalocean-swarm ssh db-0 sudo resize2fs /dev/disk/by-id/scsi-0DO_Volume_rows`";
  const GROWFS = "`digitalocean-swarm ssh db-0 sudo /lib/systemd/systemd-growfs /mnt/data`";

  test.each([
    ["ext4", `echo ${2 ** 30}`, /rows must grow beyond 1 GiB.*`existing`.*doctl/, RESIZE2FS],
    ["xfs", `echo ${2 ** 30}`, /rows must grow beyond 1 GiB.*`existing`.*doctl/, GROWFS],
    ["ext4", `echo ${3 * 2 ** 30}`, /^The block volume rows already has 3 GiB/, RESIZE2FS],
    ["ext4", "exit 1", /rows must grow\. If/, RESIZE2FS],
  ])("fits %s, if blockdev does `%s`", async (type, blockdev, firstStep, lastStep) => {
    const host = new FakeHost()
      .write("bin/df", "#!/bin/sh\necho 'head\nvdb 9 95% 5% /mnt/data'")
      .write("bin/stat", `#!/bin/sh\n[ "$1" = --file-system ] && echo '249000 * 4096' || echo 7`)
      .write("bin/blockdev", `#!/bin/sh\n${blockdev}`)
      .write("fstab", `/dev/disk/by-id/scsi-0DO_Volume_rows /mnt/data ${type} noatime 0 2\n`);
    host.install("mountpoint");
    const script = `. ${SCRIPTS}/shared/disk-problems.sh; disk_problems db-0 /var/lib/docker | cut -f 4`;

    const { stdout } = await host.bash(["-c", script], "", { FSTAB: host.path("fstab") });

    expect(stdout).toMatch(firstStep);
    expect(stdout).toContain(`the file system: ${lastStep}\n`);
  });
});
