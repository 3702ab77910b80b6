/** Writes the configuration, private keys and known_hosts file that the system's `ssh` needs to connect to a cluster. */
import { createHash } from "node:crypto";
import { appendFileSync } from "node:fs";
import * as path from "node:path";

import { loginAddress } from "../../components/nodes/node";
import { quoted, writeClientFiles } from "../../components/ssh/client-files";
import { type Cluster, hostsOf } from "../pulumi/cluster";

/** The SSH alias of the manager behind the control endpoint. It is accepted wherever SSH accepts a node's name. */
export const CONTROL = "control-endpoint";
/** A socket's path may have 103 bytes on macOS, and ssh adds 17 while it creates the socket. */
const LONGEST_SOCKET_PATH = 86;

/**
 * Writes the SSH configuration and keys for the control endpoint and all nodes. Returns the configuration's
 * path.
 */
export function writeSshFiles(dir: string, cluster: Cluster, prefix = ""): string {
  const keysOf = (nodes: Cluster["nodes"]) => [
    ...new Set(nodes.flatMap(({ sshHostKey }) => sshHostKey ?? [])),
  ];
  const managers = cluster.nodes.filter(({ role }) => role === "manager");
  const hosts = [
    { alias: CONTROL, address: cluster.controlEndpoint, hostKeys: keysOf(managers) },
    ...hostsOf(cluster)
      .filter(loginAddress)
      .map(node => ({
        alias: node.name,
        address: loginAddress(node),
        hostKeys: keysOf([node]),
      })),
  ];
  return writeClientFiles(dir, cluster, hosts, prefix);
}

/**
 * Turns on SSH multiplexing for one host in a configuration file. The connection stays open for two seconds
 * after each command.
 */
export function shareConnection(config: string, alias: string): void {
  const name = createHash("sha256").update(alias).digest("hex").slice(0, 12);
  const socket = path.join(path.dirname(config), name);
  if (process.platform === "win32" || Buffer.byteLength(socket) > LONGEST_SOCKET_PATH) return;
  appendFileSync(
    config,
    `Host ${alias}\n  ControlMaster auto\n  ControlPath ${quoted(socket)}\n  ControlPersist 2\n`,
  );
}
