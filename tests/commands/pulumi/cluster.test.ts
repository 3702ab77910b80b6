import { nodeOf, readCluster, secretsIn } from "../../../commands/pulumi/cluster";
import { KEY, OUTPUTS } from "../helpers/fixtures";

const API = { host: "tcp://198.51.100.1:2376", ca: "CA", certificate: "CERT", key: KEY };
const BASTION = { host: "203.0.113.9", port: 2222, user: "jump", privateKey: KEY };

test("the outputs of this package's own program have all that is needed", () => {
  expect(readCluster({ ...OUTPUTS, dockerApi: API, sshProxy: BASTION })).toEqual({
    nodes: [...OUTPUTS.managers, ...OUTPUTS.workers],
    controlEndpoint: "198.51.100.1",
    user: "root",
    joinTokens: { worker: OUTPUTS.workerToken, manager: OUTPUTS.managerToken },
    port: 22,
    privateKey: KEY,
    bastion: BASTION,
    dockerApi: API,
    clusterId: "the-swarm",
    unlockKey: OUTPUTS.unlockKey,
  });
});

const ACCESS = { host: "198.51.100.1", port: 22, user: "root", privateKey: KEY };
test.each([
  ["`access` is no bastion", { access: ACCESS }, undefined],
  ["the bastion is in `access`", { access: { ...ACCESS, proxy: BASTION } }, BASTION],
  ["the bastion has another name", { access: ACCESS, jump: BASTION }, BASTION],
  ["the control endpoint is the bastion", { sshProxy: ACCESS }, ACCESS],
])("%s", (_, more, bastion) => {
  expect(readCluster({ ...OUTPUTS, ...more }).bastion).toEqual(bastion);
});

test("if a program exports the key only in `access`, that key is used to log in", () => {
  expect(readCluster({ ...OUTPUTS, sshPrivateKey: undefined, access: ACCESS }).privateKey).toBe(KEY);
});

test("an output with another name is found by its shape, also deeper down and in Python's spelling", () => {
  const python = (node: object) =>
    Object.fromEntries(
      Object.entries(node).map(([key, value]) => [
        key.replace(/[A-Z]/g, letter => `_${letter.toLowerCase()}`),
        value,
      ]),
    );
  const outputs = {
    docker: "ssh://ops@198.51.100.1:2222",
    cluster: { leaders: OUTPUTS.managers.map(python), others: OUTPUTS.workers.map(python) },
    api: API,
    login: KEY,
  };
  expect(readCluster(outputs)).toMatchObject({
    nodes: [...OUTPUTS.managers, ...OUTPUTS.workers],
    controlEndpoint: "198.51.100.1",
    user: "ops",
    port: 2222,
    privateKey: KEY,
  });
});

test("everything that is missing is named, in one error", () => {
  expect(() => readCluster({ url: "https://example.com" })).toThrow(
    /missing: managers, dockerHost, sshPrivateKey\. Export/,
  );
  // The key of the Docker API is not taken for an SSH key.
  expect(() => readCluster({ ...OUTPUTS, sshPrivateKey: undefined, dockerApi: API })).toThrow(
    /missing: sshPrivateKey\./,
  );
});

test("outputs of two clusters, and outputs without their secrets, are refused", () => {
  const other = { managers: OUTPUTS.managers.map(node => ({ ...node, nodeId: `other-${node.nodeId}` })) };
  expect(() => readCluster({ fra1: OUTPUTS, nyc3: other })).toThrow(
    /several clusters: two nodes are named "manager-0"/,
  );
  expect(() => readCluster({ ...OUTPUTS, sshPrivateKey: "[secret]" })).toThrow(/--show-secrets/);
});

test("a node is found by its name or its hostname", () => {
  const cluster = readCluster(OUTPUTS);
  expect(nodeOf(cluster, "web-1")).toBe(nodeOf(cluster, "swarm-web-1-0a1b2c3"));
  expect(() => nodeOf(cluster, "web-9")).toThrow(
    /no node "web-9"; the nodes are manager-0, manager-1, manager-2, web-0, web-1/,
  );
});

test("a program's other outputs count as secrets, too", () => {
  const { sshPrivateKey, workerToken, managerToken, unlockKey } = OUTPUTS;
  const found = secretsIn({
    ...OUTPUTS,
    dockerApi: API,
    database: { password: "correct horse" },
    pins: ["0123456"],
    tags: { production: "production" },
  });
  expect(found.sort()).toEqual(
    [sshPrivateKey, workerToken, managerToken, unlockKey, KEY, "correct horse", "0123456"].sort(),
  );
});

test.each<[string, unknown]>([
  ["dockerHost", ""],
  ["dockerHost", "ssh://"],
  ["managers", []],
])("an empty output counts as missing: %s is %j", (name, value) => {
  const outputs = { ...OUTPUTS, controlEndpoint: undefined, [name]: value };
  expect(() => readCluster(outputs)).toThrow(`are missing: ${name}.`);
});
