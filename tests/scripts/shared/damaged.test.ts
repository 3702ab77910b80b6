/** An engine whose Raft log is damaged may keep the swarm's port open without responding. */
import { bootstrap, broken, clusterIn, STATE, stranded } from "../helpers/generation-hosts";
import { listen, nobody } from "../helpers/machine";

/** Makes a manager on which a request to the address `silent` times out at once. */
function manager(silent: string, host = broken("irreparable WAL error: walpb: crc mismatch")) {
  return host.write(
    "bin/curl",
    `#!/bin/bash\n[[ $* != *https://${silent} ]] || exit 28\nexec "$FAKE/bin/real-curl" "$@"`,
  );
}

test("the only manager does not take its own open port for another swarm", async () => {
  const [own, endpoint] = [await listen(), await listen()];
  const host = manager(endpoint.address).write("state/recorded", "/srv\n");
  host.engine.when(/^docker info/, () => {
    if (host.calls().includes("systemctl stop docker.service")) void endpoint.close();
  });
  const outcome = await bootstrap(host, { ADVERTISE: own.address, OTHERS: `- ${endpoint.address}` });
  expect(outcome).toMatchObject({ code: 0 });
  expect(clusterIn(outcome.stdout)).toBe("born-cluster");
  expect(host.read("state/recorded.old")).toBe("/srv\n");
  // Files outside volumes are saved first, because Docker may delete its containers when it stops.
  expect(host.calls().join("\n")).toMatch(/label=com\.docker\.stack\.namespace[^]*systemctl stop docker/);
});

test.each([
  { name: "-", isSilent: false, isOwnOpen: true, says: /points to a running swarm/ },
  { name: "-", isSilent: true, isOwnOpen: false, says: /does not respond.* systemctl restart docker/ },
  {
    name: "manager-1",
    isSilent: true,
    isOwnOpen: true,
    says: /does not respond.*docker cp.* systemctl restart docker/,
  },
  { name: "manager-1", isSilent: false, isOwnOpen: true, says: /manager-1 still runs a swarm/ },
])("another host's open port prevents a new swarm: %j", async ({ name, isSilent, isOwnOpen, says }) => {
  const { address } = await listen();
  const host = manager(isSilent ? address : "none");
  const ADVERTISE = isOwnOpen ? (await listen()).address : await nobody();
  const { code, stderr } = await bootstrap(host, { ADVERTISE, OTHERS: `${name} ${address}` });
  expect(code).toBe(1);
  expect(stderr).toMatch(says);
  expect(host.read(STATE)).toBe("{}");
});

test("an intact manager is not told that silent ones can run the swarm", async () => {
  const { address } = await listen();
  const host = manager(address, stranded());
  host.node("m0", { Role: "manager", Reachability: "reachable", Address: "10.110.0.10" });
  for (const id of ["m1", "m2"]) {
    host.node(id, { Role: "manager" });
    Object.assign(host.engine.node(id), { ManagerStatus: { Addr: address } });
  }
  expect((await bootstrap(host, {}, 1)).stderr).toContain(
    `${address} has its port open, but does not respond`,
  );
  expect(host.engine.changes).toEqual([]);
});
