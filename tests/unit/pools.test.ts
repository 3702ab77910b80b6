import { resolve } from "../../components/resolve";
import { CLUSTER, faultsOf } from "./cluster";

const ID = "1c2bb1a4-7f1c-4c1d-9d8c-0123456789ab";
const ssh = { proxy: { host: "192.0.2.9" } };
const large = `#!/bin/sh\n${"#".repeat(30_000)}`;

test.each<[string, object, object]>([
  ["publicAddress .* name a bastion", { publicAddress: false }, {}],
  ["publicAddress .* `reservedIps` needs", { publicAddress: false, reservedIps: true }, { ssh }],
  ["publicAddress .* `ipv6` needs", { publicAddress: false, nodes: { 0: { ipv6: true } } }, { ssh }],
  [
    "publicAddress .* `swarm.dataPath` needs",
    { publicAddress: false },
    { ssh, swarm: { dataPath: "public" } },
  ],
  ["data.existing fits one droplet", { count: 2, volumes: { data: { existing: ID } } }, {}],
  ["data.existing takes the volume as it is", { volumes: { data: { existing: ID, size: 3 } } }, {}],
  ['data.snapshot "monday" is not an id', { volumes: { data: { snapshot: "monday" } } }, {}],
  ['db.dockerVersion "latest" is none of', { dockerVersion: "latest" }, {}],
  ["db.daemon.raw.live-restore", { daemon: { raw: { "live-restore": true } } }, {}],
  ["db.cloudInit takes 60\\d+ bytes", { cloudInit: large }, { cloudInit: large }],
  ["reservedIp .* is not an IPv4 address", {}, { reservedIp: "mine" }],
  ["reservedIp is not used", {}, { reservedIp: "192.0.2.1", controlEndpoint: "firstManager" }],
  ["volumeSnapshots.keep is 0", {}, { volumeSnapshots: { token: "t", keep: 0 } }],
  ["imageCleanup .* turn it off by", {}, { imageCleanup: false }],
])("the one fault is: %s", (fault, pool, args) => {
  const faults = faultsOf("demo", { ...CLUSTER, ...args, workers: { db: { count: 1, ...pool } } });
  expect(faults.map(({ path, reason }) => `${path} ${reason}`)).toEqual([expect.stringMatching(fault)]);
});

test("a pool's lists follow the cluster's, and its other keys replace them", () => {
  const cloudInit = (name: string) => `#cloud-config\n{ packages: [${name}], timezone: ${name} }`;
  const { software, rollout } = resolve("demo", {
    ...CLUSTER,
    cloudInit: cloudInit("a"),
    daemon: { raw: { mtu: 1400 } },
    workers: { db: { count: 1, cloudInit: cloudInit("b"), daemon: { logDriver: "journald" } } },
  });
  expect(software.db?.cloudInit).toEqual({ config: { packages: ["a", "b"], timezone: "b" }, script: "" });
  expect(software.db?.daemon).toEqual({
    defaults: {},
    wanted: { mtu: 1400, "log-driver": "journald", "log-opts": {} },
  });
  expect(Object.keys(rollout.pools)).toEqual(["db"]);
});
