/** Writes the configuration, private keys and known_hosts file that the system's `ssh` needs to connect to a cluster. */
import { appendFileSync, chmodSync, mkdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import { loginAddress } from "../../components/nodes/node";
import { type Bastion, type Cluster, hostsOf } from "../pulumi/cluster";

/** The SSH alias of the manager behind the control endpoint. It is accepted wherever SSH accepts a node's name. */
export const CONTROL = "control-endpoint";
const BASTION = "bastion";
/** A socket's path may have 103 bytes on macOS, and ssh adds 17 while it creates the socket. */
const LONGEST_SOCKET_PATH = 86;

interface Host {
  readonly alias: string;
  readonly address: string;
  readonly port: number;
  readonly user: string;
  /** The accepted public host keys. SSH refuses a host that presents any other key. */
  readonly hostKeys: readonly string[];
  readonly through?: string;
  /** The path of the private key. */
  readonly key: string;
}

/**
 * Writes `config`, `known_hosts` and the private keys into a directory that only this user can read.
 *
 * @param dir - The directory, which is created if it is missing.
 * @param prefix - A prefix for each host's alias, which keeps the hosts of several clusters apart in one SSH configuration.
 * @returns the path of the configuration, for `ssh -F`.
 */
export function writeSshFiles(dir: string, cluster: Cluster, prefix = ""): string {
  const { nodes, controlEndpoint, port, user, privateKey, bastion } = cluster;
  mkdirSync(dir, { recursive: true, mode: 0o700 });
  chmodSync(dir, 0o700);
  const write = (name: string, text: string) => {
    const file = path.join(dir, name);
    writeFileSync(file, text, { mode: 0o600 });
    return file;
  };
  // ssh rejects a private key that does not end with a newline.
  const writeKey = (name: string, text: string) => write(name, `${text.trimEnd()}\n`);
  const key = writeKey("key", privateKey);
  const common = { port, user, key, ...(bastion ? { through: prefix + BASTION } : {}) };
  const keysOf = (some: Cluster["nodes"]) => some.flatMap(({ sshHostKey }) => sshHostKey ?? []);
  const managers = nodes.filter(({ role }) => role === "manager");
  const hosts: Host[] = [
    ...(bastion ? [bastionHost(bastion, prefix, writeKey("bastion-key", bastion.privateKey))] : []),
    {
      ...common,
      alias: prefix + CONTROL,
      address: controlEndpoint,
      hostKeys: [...new Set(keysOf(managers))],
    },
    ...hostsOf(cluster).map(node => ({
      ...common,
      alias: prefix + node.name,
      address: loginAddress(node),
      hostKeys: keysOf([node]),
    })),
  ];
  const knownHosts = write(
    "known_hosts",
    hosts.flatMap(({ alias, hostKeys }) => hostKeys.map(hostKey => `${alias} ${hostKey}\n`)).join(""),
  );
  return write("config", hosts.map(host => block(host, knownHosts)).join("\n"));
}

/** Adds to a configuration that the connection to one host stays open for two seconds after each command. */
export function shareConnection(config: string, alias: string): void {
  const socket = path.join(path.dirname(config), "s");
  if (process.platform === "win32" || Buffer.byteLength(socket) > LONGEST_SOCKET_PATH) return;
  appendFileSync(
    config,
    `Host ${alias}\n  ControlMaster auto\n  ControlPath ${quoted(socket)}\n  ControlPersist 2\n`,
  );
}

function bastionHost({ host, port, user, hostKey }: Bastion, prefix: string, key: string): Host {
  return {
    alias: prefix + BASTION,
    address: host,
    port,
    user,
    hostKeys: hostKey === undefined ? [] : [hostKey],
    key,
  };
}

function block({ alias, address, port, user, hostKeys, through, key }: Host, knownHosts: string): string {
  // If the stack's outputs contain no host key for this host, verify the host against the user's own known_hosts, without
  // writing to that file.
  const files = hostKeys.length > 0 ? quoted(knownHosts) : "~/.ssh/known_hosts";
  return [
    `Host ${alias}`,
    `  HostName ${address}`,
    `  Port ${port}`,
    `  User ${user}`,
    `  IdentityFile ${quoted(key)}`,
    "  IdentitiesOnly yes",
    "  IdentityAgent none",
    ...(hostKeys.length > 0 ? [`  HostKeyAlias ${alias}`] : []),
    `  UserKnownHostsFile ${files}`,
    "  StrictHostKeyChecking yes",
    "  UpdateHostKeys no",
    "  BatchMode yes",
    "  ConnectTimeout 10",
    "  ServerAliveInterval 10",
    "  LogLevel ERROR",
    ...(through === undefined ? [] : [`  ProxyJump ${through}`]),
    "",
  ].join("\n");
}

/** Quotes a path for ssh's configuration, where `%` begins a placeholder. */
function quoted(file: string): string {
  return `"${file.replaceAll("\\", "/").replaceAll("%", "%%")}"`;
}
