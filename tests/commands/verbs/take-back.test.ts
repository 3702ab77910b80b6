import { cancelReplacements } from "../../../commands/verbs/take-back";

const resource = (kind: string, name: string, id: string, outputs: object = {}, more: object = {}) => {
  const type = `digitalocean:index/${kind[0]?.toLowerCase() ?? ""}${kind.slice(1)}:${kind}`;
  const urn = `urn:pulumi:dev::p::digitalocean-swarm:index:Network$${type}::${name}`;
  return { urn, type, id, inputs: { of: id }, outputs: { ...outputs }, ...more };
};
const TO_DELETE = { delete: true };

test("the address and the VPC that are in use stay, and those that were to replace them go", () => {
  const state = [
    resource("ReservedIp", "swarm-control", "192.0.2.3"),
    resource("Vpc", "swarm", "new"),
    resource("Droplet", "swarm-manager-0", "1", { vpcUuid: "old" }),
    resource("Droplet", "swarm-web-0", "2", { vpcUuid: "new" }),
    resource("ReservedIpAssignment", "swarm-control", "a", { ipAddress: "192.0.2.1" }),
    resource("ReservedIp", "swarm-control", "192.0.2.2", {}, TO_DELETE),
    resource("ReservedIp", "swarm-control", "192.0.2.1", {}, TO_DELETE),
    resource("Vpc", "swarm", "old", {}, TO_DELETE),
  ];
  expect(cancelReplacements(state)).toEqual([
    "The reserved IP 192.0.2.1 stays, and the next `pulumi up` deletes 192.0.2.3.",
    "The VPC old stays, and the next `pulumi up` deletes new.",
  ]);
  expect(state.map(({ inputs }) => inputs.of)).toEqual([
    "192.0.2.1",
    "old",
    "1",
    "2",
    "a",
    "192.0.2.2",
    "192.0.2.3",
    "new",
  ]);
  expect(cancelReplacements(state)).toEqual([]);
});
