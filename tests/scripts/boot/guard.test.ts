import * as path from "node:path";

import { execa } from "execa";

import { needing } from "../../needs";
import { SCRIPTS } from "../helpers/fake-host";

const test = needing("firewall");

/**
 * A host in a network namespace, with a container behind a bridge that has a custom name. `ask` prints what happens to
 * connections from the container, and to one from the host: a closed port refuses them, unless the guard drops them.
 */
const HOST = `
set -euo pipefail
ip link set lo up
unshare --net sleep 60 & container=$!
trap 'kill $container' EXIT
until [[ $(</proc/$container/comm) == sleep ]]; do sleep 0.01; done
ip link add name mine type bridge
ip link add name port type veth peer name eth0 netns $container
ip link set port master mine up
ip address add 192.0.2.1/24 dev mine
ip link set mine up
inside() { nsenter --target $container --net "$@"; }
inside ip address add 192.0.2.2/24 dev eth0
inside ip link set eth0 up
connect() {
  local said
  said=$("\${@:2}" timeout 5 bash -c "exec 3<>/dev/tcp/192.0.2.1/$1" 2>&1) || true
  [[ $said == *refused* ]] && echo "$1 \${2:-host} refused" || echo "$1 \${2:-host} dropped"
}
ask() { for port in 2378 7946 7947 2379; do connect $port inside & done; connect 2378 & wait; }
`;
const guard = `sh ${path.join(SCRIPTS, "boot/guard.sh")} 2378 7789`;

async function run(script: string): Promise<string[]> {
  const { stdout } = await execa("unshare", ["--net", "bash", "-c", `${HOST}\n${script}`]);
  return stdout.split("\n");
}

test("the guard keeps containers from the swarm's ports, whatever their network is called", async () => {
  const refused = [
    "2378 host refused",
    "2378 inside refused",
    "2379 inside refused",
    "7946 inside refused",
    "7947 inside refused",
  ];
  expect(await run("ask | sort")).toEqual(refused);
  expect(await run(`${guard}; ${guard}; ask | sort`)).toEqual([
    "2378 host refused",
    "2378 inside dropped",
    "2379 inside refused",
    "7946 inside dropped",
    "7947 inside dropped",
  ]);
});

test("the guard has a rule for the metadata address, and one for the UDP ports of the data path and of gossip", async () => {
  const rules = (await run(`${guard}; nft list table inet digitalocean-swarm`)).map(line => line.trim());
  expect(rules).toContain("ip daddr 169.254.169.254 drop");
  expect(rules).toContain("ct direction original udp dport { 7789, 7946 } drop");
});
