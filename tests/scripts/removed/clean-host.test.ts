import { existsSync, readdirSync } from "node:fs";

import { cleanHost } from "../../../components/swarm/membership/clean-host";
import { FakeHost, where } from "../helpers/fake-host";

const OURS = [
  "etc/systemd/system/digitalocean-swarm-minute.timer",
  "etc/systemd/system/timers.target.wants/digitalocean-swarm-minute.timer",
  "etc/digitalocean-swarm/backup.json",
  "var/lib/digitalocean-swarm/membership",
  "root/digitalocean-swarm-reserve",
  "swarm-stacks/app/scripts.tar",
];
const THEIRS = [
  "etc/systemd/system/timers.target.wants/their.timer",
  "root/volumes/olddata/_data/file",
  "var/lib/digitalocean-swarm/abandoned",
];
const API = [
  "etc/docker/digitalocean-swarm-api/key.pem",
  "etc/systemd/system/docker.service.d/50-digitalocean-swarm-api.conf",
];

const { PATH } = process.env;
afterEach(() => void (process.env.PATH = PATH));

/** Returns a host that has been a node, and puts an `ssh` on the PATH that runs its command inside that host's folder. */
function formerNode(nodeId: string, files = [...OURS, ...THEIRS]): FakeHost {
  const host = new FakeHost();
  for (const file of files) host.write(file, "text\n");
  host.write(
    "bin/docker",
    `#!/bin/bash
    echo "docker $*" >>"$FAKE/calls"
    case $* in
      *NodeID*) echo ${nodeId} ;;
      *DockerRootDir*) echo "$FAKE/root" ;;
      ps*) [[ ! -e $FAKE/containers ]] || echo own ;;
    esac`,
  );
  const machine = new FakeHost().write(
    "bin/ssh",
    `#!/bin/bash
    ! grep -q "HostName off" "$2" || { echo "ssh: connect to host off port 22: Connection refused" >&2; exit 255; }
    cd ${host.directory}
    command=$(sed -E 's#([ =])/(etc|var|usr)/#\\1${host.directory}/\\2/#g' <<<"$4")
    ! grep -E '(^|[^[:alnum:]])/(etc|var|usr)/' <<<"$command" >&2 || exit 1
    exec env -i FAKE="$PWD" PATH="$PWD/bin" ${where("bash")} -c "$command"`,
  );
  process.env.PATH = machine.bin;
  return host;
}

const clean = (address = "192.0.2.2") => cleanHost("b", "the-node", { host: address });
const present = (host: FakeHost, files: string[]) => files.filter(file => existsSync(host.path(file)));

test("a removed host leaves swarm mode and loses the package's files, and nothing else", async () => {
  const host = formerNode("the-node");
  expect(await clean()).toMatchObject({ level: "info", text: expect.stringMatching(/has left/) as string });
  expect(present(host, [...OURS, ...THEIRS])).toEqual(THEIRS);
  expect(host.calls()).toContain("docker swarm leave --force");
  expect(host.calls().join()).not.toContain("restart");
});

test.each(["another-node", ""])("a host with the node ID '%s' is not changed", async nodeId => {
  const host = formerNode(nodeId);
  expect((await clean()).text).toMatch(/no longer has the node ID the-node/);
  expect(present(host, OURS)).toEqual(OURS);
  expect(host.calls()).toHaveLength(1);
});

test.each([
  [[], "info", true],
  [["containers"], "warn", false],
])("Docker is restarted to close its API only if no container runs: %j", async (more, level, restarts) => {
  const host = formerNode("the-node", [...API, ...more]);
  expect(await clean()).toMatchObject({ level });
  expect(present(host, API)).toEqual([]);
  expect(host.calls().includes("systemctl restart docker.service")).toBe(restarts);
});

test("an unreachable host is only a warning, with the command for that host", async () => {
  const host = formerNode("the-node");
  const { level, text } = await clean("off");
  expect(level).toBe("warn");
  expect(text).toMatch(
    /Connection refused[^]*root@off[^]*\nbash -c '[^']*swarm leave[^']*' clean-host the-node$/,
  );
  expect(readdirSync(host.directory)).not.toContain("calls");
});
