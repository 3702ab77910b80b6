import * as pulumi from "@pulumi/pulumi";

import { integer, isPlain, type Reader, type Report } from "../common/reader";
import { DOCKER_API_PORT, GOSSIP_PORT } from "../network/ports";
import type { SshOptions, SshProxyOptions, SshProxyOutput } from "./args";
import { keyErrors, privateKeyError, publicKeyError } from "./keys";

/** The settings for SSH, without the key. */
export interface SshSettings {
  readonly port: number;
  readonly user: pulumi.Input<string>;
  readonly proxy?: ProxySettings;
}

/** The validated settings of a bastion, with defaults applied. */
export interface ProxySettings extends SshProxyOptions {
  readonly port: number;
  readonly user: pulumi.Input<string>;
}

const PORTS = [1, 65535] as const;

/** Checks that the SSH key arguments are set in a valid combination, and validates each key that is not an Output. */
export function checkSsh(reader: Reader, ssh: SshOptions = {}): void {
  const { publicKey, privateKey, existingKey } = ssh;
  const publicKeyCount = [publicKey, existingKey].filter(key => key !== undefined).length;
  if (publicKeyCount !== (privateKey === undefined ? 0 : 1))
    reader.addError(
      "ssh",
      "needs `privateKey` with `publicKey`, or `privateKey` with `existingKey`, or none of these arguments if you want a generated key pair",
    );

  const plainKeys = Object.entries({ publicKey, privateKey, existingKey }).filter(
    ([, key]) => key !== undefined && isPlain(key),
  );
  reader.errors.push(...keyErrors(Object.fromEntries(plainKeys)));
}

/** Reads the settings for SSH. `checkSsh` checks the keys. */
export function resolveSsh(
  reader: Reader,
  { port = 22, user = "root", proxy }: Pick<SshOptions, "port" | "user" | "proxy"> = {},
): SshSettings {
  integer(port, PORTS, reader.at("ssh.port"));
  if ([DOCKER_API_PORT, GOSSIP_PORT].includes(port))
    reader.addError("ssh.port", `is ${port}, which is in use on every node: choose another port`);
  integer(proxy?.port, PORTS, reader.at("ssh.proxy.port"));
  return {
    port,
    user: reader.read("ssh.user", user, checkUser),
    ...(proxy ? { proxy: resolveProxy(reader, proxy) } : {}),
  };
}

/** Validates the bastion's settings, and applies their defaults. */
function resolveProxy(
  reader: Reader,
  { host, port = 22, user = "root", privateKey, hostKey }: SshProxyOptions,
): ProxySettings {
  const readKey = (
    name: "privateKey" | "hostKey",
    value: pulumi.Input<string> | undefined,
    errorOf: (text: string, path: string) => string | undefined,
  ) => {
    if (value === undefined) return undefined;
    const path = `ssh.proxy.${name}`;
    return reader.read(path, value, (text, report) => {
      const error = errorOf(text, path);
      if (error !== undefined) report(error);
      return text;
    });
  };

  const checkedPrivateKey = readKey("privateKey", privateKey, privateKeyError);
  return {
    host: reader.read("ssh.proxy.host", host, (text, report) => {
      if (!/^[\w.:-]+$/.test(text)) report(`"${text}" is neither an address nor a hostname`);
      return text;
    }),
    port,
    user: reader.read("ssh.proxy.user", user, checkUser),
    privateKey: checkedPrivateKey === undefined ? undefined : pulumi.secret(checkedPrivateKey),
    hostKey: readKey("hostKey", hostKey, publicKeyError),
  };
}

/**
 * Returns the bastion's settings as an output of the stack.
 *
 * @param login - The private key for the nodes, which is also used for a bastion that has no key of its own.
 */
export function proxyOutput(
  { host, port, user, privateKey, hostKey }: ProxySettings,
  login: pulumi.Output<string>,
): SshProxyOutput {
  return {
    host: pulumi.output(host),
    port: pulumi.output(port),
    user: pulumi.output(user),
    privateKey: privateKey === undefined ? login : pulumi.secret(privateKey),
    ...(hostKey === undefined ? {} : { hostKey: pulumi.output(hostKey) }),
  };
}

/** Validates a user's name, which becomes part of command lines and URLs. */
function checkUser(user: string, report: Report): string {
  if (!/^[a-z_][a-z0-9_-]{0,31}$/.test(user))
    report(`"${user}" is not a valid user name: use at most 32 lower case letters, digits, "_" and "-"`);
  return user;
}
