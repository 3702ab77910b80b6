/** Tests the removal of a VPC's network against the responses of a Docker engine. */
import type Docker from "dockerode";

import { Networks } from "../../hosts/networks";

const VPC = { id: "1", range: "10.0.0.0/24" };

/** Returns an engine that fails each removal with the next of `statuses`, and then removes the network. */
function engine(statuses: number[], containers: object) {
  const remove = jest.fn(() => {
    const statusCode = statuses.shift();
    return statusCode === undefined
      ? Promise.resolve()
      : Promise.reject(Object.assign(new Error("refused"), { statusCode }));
  });
  const docker = {
    listNetworks: () => Promise.resolve([{ Id: "n", Name: "lab-vpc-1" }]),
    getNetwork: () => ({ remove, inspect: () => Promise.resolve({ Containers: containers }) }),
  };
  return { remove, networks: new Networks(docker as unknown as Docker, "lab", false) };
}

test("the removal waits while a droplet is attached to the network", async () => {
  const { networks, remove } = engine([403, 403], { droplet: {} });
  await networks.removeVpc(VPC);
  expect(remove).toHaveBeenCalledTimes(3);
});

test("an empty network that Docker refuses to remove does not block the removal of its VPC", async () => {
  const { networks, remove } = engine([403, 403], {});
  await networks.removeVpc(VPC);
  expect(remove).toHaveBeenCalledTimes(1);
});

test("any other error names the network", async () => {
  await expect(engine([500], {}).networks.removeVpc(VPC)).rejects.toThrow("lab-vpc-1 could not be removed");
});
