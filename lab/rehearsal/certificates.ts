/** Implements the TLS provider's certificates, certificate requests and ECDSA keys with the local `openssl` command. */
import { createHash } from "node:crypto";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { execa } from "execa";

import { asString, type Created, type Handler, type Props, strings } from "./entry";

const EXTENDED_KEY_USAGES = new Map([
  ["server_auth", "serverAuth"],
  ["client_auth", "clientAuth"],
]);
const COMMON_REPLACE_ON = ["privateKeyPem", "subject", "allowedUses", "validityPeriodHours"];

/** Returns a new ECDSA key on the curve P-256, as PEM. */
export async function ecdsaKey(): Promise<string> {
  return openssl({}, ["ecparam", "-name", "prime256v1", "-genkey", "-noout"]);
}

export const certRequest: Handler = {
  replaceOn: [...COMMON_REPLACE_ON, "dnsNames", "ipAddresses"],
  async create(inputs) {
    const names = [
      ...strings(inputs.dnsNames).map(name => `DNS:${name}`),
      ...strings(inputs.ipAddresses).map(address => `IP:${address}`),
    ].join(",");
    const command = ["req", "-new", "-key", "key.pem", "-subj", subject(inputs)];
    if (names !== "") command.push("-addext", `subjectAltName=${names}`);
    return made("certRequestPem", await openssl({ "key.pem": asString(inputs.privateKeyPem) }, command));
  },
};

export const selfSignedCert: Handler = {
  replaceOn: [...COMMON_REPLACE_ON, "isCaCertificate"],
  async create(inputs) {
    const command = ["req", "-x509", "-new", "-key", "key.pem", "-subj", subject(inputs)];
    command.push("-days", days(inputs), "-addext", "keyUsage=critical,keyCertSign,cRLSign");
    return made("certPem", await openssl({ "key.pem": asString(inputs.privateKeyPem) }, command));
  },
};

export const locallySignedCert: Handler = {
  replaceOn: ["certRequestPem", "caCertPem", "caPrivateKeyPem", "allowedUses", "validityPeriodHours"],
  async create(inputs) {
    const uses = strings(inputs.allowedUses).flatMap(use => EXTENDED_KEY_USAGES.get(use) ?? []);
    const files = {
      "request.pem": asString(inputs.certRequestPem),
      "ca.pem": asString(inputs.caCertPem),
      "ca-key.pem": asString(inputs.caPrivateKeyPem),
      extensions: `basicConstraints=critical,CA:FALSE\nextendedKeyUsage=${uses.join(",")}\n`,
    };
    const command = ["x509", "-req", "-in", "request.pem", "-CA", "ca.pem", "-CAkey", "ca-key.pem"];
    command.push("-CAcreateserial", "-copy_extensions", "copy", "-extfile", "extensions");
    return made("certPem", await openssl(files, [...command, "-days", days(inputs)]));
  },
};

function made(output: string, pem: string): Created {
  return { id: createHash("sha1").update(pem).digest("hex"), outputs: { [output]: pem } };
}

function subject({ subject: given }: Props): string {
  const { commonName } = (given ?? {}) as { commonName?: string };
  return `/CN=${(commonName ?? "").replaceAll("/", "\\/")}`;
}

function days({ validityPeriodHours }: Props): string {
  return String(Math.ceil(Number(validityPeriodHours) / 24));
}

/** Runs openssl in a temporary directory that only this user can read, and returns its output. */
async function openssl(
  files: Readonly<Record<string, string | undefined>>,
  args: readonly string[],
): Promise<string> {
  const cwd = await mkdtemp(path.join(tmpdir(), "rehearsal-openssl-"));
  try {
    for (const [name, content] of Object.entries(files))
      await writeFile(path.join(cwd, name), content ?? "", { mode: 0o600 });
    const { stdout } = await execa("openssl", args, { cwd });
    return `${stdout}\n`;
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
}
