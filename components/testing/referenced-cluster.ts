import { joinTokens, nodeIdOf } from "./scripts";
import { digitsOf, publicKeyOf, uuidOf, type Values } from "./values";

/** Returns the state of a StackReference to a Pulumi stack that exports a cluster of one manager and one worker. */
export function referencedCluster(name: string): Values {
  const tokens = joinTokens(name);
  const sshHostKey = publicKeyOf(name);
  const nodeOf = (role: string, number: number): Values => ({
    name: `${role}-0`,
    role,
    pool: role,
    hostname: `swarm-${role}-0-${digitsOf(role, 7)}`,
    dropletId: String(300_000_000 + number),
    nodeId: nodeIdOf(`10.118.0.${number}`),
    publicAddress: `192.0.2.${number}`,
    privateAddress: `10.118.0.${number}`,
    sshHostKey,
  });

  const secrets = {
    workerToken: tokens.worker,
    managerToken: tokens.manager,
    sshPrivateKey: "PRIVATE-ssh\n",
  };
  const outputs = {
    ...secrets,
    clusterId: digitsOf(name, 25),
    managers: [nodeOf("manager", 10)],
    workers: [nodeOf("worker", 11)],
    controlEndpoint: "192.0.2.1",
    dockerHost: "ssh://root@192.0.2.1",
    sshUser: "root",
    sshPort: 22,
    sshHostKey,
    tag: "swarm-tag",
    tags: {},
    firewallId: uuidOf(`firewall ${name}`),
    openPorts: { toAll: ["1-65535/tcp", "1-65535/udp"], toSome: [] },
    vpcId: uuidOf(`VPC ${name}`),
    vpcRange: "10.118.0.0/20",
  };
  return { outputs, secretOutputNames: Object.keys(secrets) };
}
