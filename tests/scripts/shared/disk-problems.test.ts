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
