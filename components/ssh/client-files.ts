/** Writes the configuration, private keys and known_hosts file that the system's `ssh` needs. */
import { chmodSync, mkdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import type { BastionOutput } from "./access";

const BASTION = "bastion";

/** The settings that all hosts of a cluster share. */
export interface SshLogin {
  readonly port: number;
  readonly user: string;
  readonly privateKey: string;
  readonly bastion?: BastionOutput;
  /** Whether a host without known host keys is accepted unverified, as `@pulumi/command` accepts it. @default false */
  readonly trustsUnknownHosts?: boolean;
}

export interface SshHost {
  readonly alias: string;
  readonly address: string;
  /** The accepted public host keys. SSH refuses a host that presents any other key. */
  readonly hostKeys: readonly string[];
}

interface Host extends SshHost {
  readonly port: number;
  readonly user: string;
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
export function writeClientFiles(
  dir: string,
  login: SshLogin,
  targets: readonly SshHost[],
  prefix = "",
): string {
  const { port, user, privateKey, bastion } = login;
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
  const hosts: Host[] = [
    ...(bastion ? [bastionHost(bastion, prefix, writeKey("bastion-key", bastion.privateKey))] : []),
    ...targets.map(target => ({ ...common, ...target, alias: prefix + target.alias })),
  ];

  const knownHosts = write(
    "known_hosts",
    hosts.flatMap(({ alias, hostKeys }) => hostKeys.map(hostKey => `${alias} ${hostKey}\n`)).join(""),
  );
  return write("config", hosts.map(host => hostBlock(host, knownHosts, login.trustsUnknownHosts)).join("\n"));
}

/**
 * Returns the bastion's entry for the SSH configuration.
 * @param prefix - The prefix of the host's alias.
 * @param key - The path of the bastion's private key.
 */
function bastionHost({ host, port, user, hostKey }: BastionOutput, prefix: string, key: string): Host {
  return {
    alias: prefix + BASTION,
    address: host,
    port,
    user,
    hostKeys: hostKey === undefined ? [] : [hostKey],
    key,
  };
}

/** Returns a host's section of the SSH configuration. */
function hostBlock(
  { alias, address, port, user, hostKeys, through, key }: Host,
  knownHosts: string,
  trustsUnknown = false,
): string {
  const isVerified = hostKeys.length > 0 || !trustsUnknown;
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
    `  UserKnownHostsFile ${isVerified ? files : "/dev/null"}`,
    `  StrictHostKeyChecking ${isVerified ? "yes" : "no"}`,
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
export function quoted(file: string): string {
  return `"${file.replaceAll("\\", "/").replaceAll("%", "%%")}"`;
}
