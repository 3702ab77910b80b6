/**
 * Issues TLS certificates for load balancers. Each lab has its own certificate authority, which clients must be configured
 * to trust.
 */
import { existsSync } from "node:fs";
import { appendFile, rm, writeFile } from "node:fs/promises";
import * as path from "node:path";

import { execa } from "execa";

import { ensurePrerequisites, NEEDS, searchPath } from "../engine/prerequisites";

const TIMEOUT_MS = 30_000;

/** Returns the path of the lab's CA certificate, and creates the CA if necessary. @param lab - The lab's directory. */
export async function ensureAuthority(lab: string): Promise<string> {
  const file = path.join(lab, "authority.pem");
  if (!existsSync(file)) await writeFile(file, await request(keyOf(file), ["-subj", "/CN=lab authority"]));
  return file;
}

/** Writes a certificate for these DNS names and its key to a file, unless the file exists. */
export async function ensureCertificate(file: string, names: readonly string[], lab: string): Promise<void> {
  if (existsSync(file)) return;
  const authority = await ensureAuthority(lab);
  const extensions = [
    `subjectAltName=${names.map(name => `DNS:${name}`).join(",")}`,
    "basicConstraints=CA:FALSE",
  ];
  const options = ["-subj", "/CN=lab", "-CA", authority, "-CAkey", keyOf(authority)];
  try {
    await appendFile(
      file,
      await request(file, [...options, ...extensions.flatMap(text => ["-addext", text])]),
    );
  } catch (error) {
    await rm(file, { force: true });
    throw error;
  }
}

const keyOf = (authority: string): string => `${authority}.key`;

/** Writes a new key to a file, and returns a certificate for it. */
async function request(keyFile: string, options: readonly string[]): Promise<string> {
  await ensurePrerequisites(NEEDS.certificates, () => undefined);
  const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-noenc", "-keyout", keyFile];
  const { stdout } = await execa("openssl", ["req", "-x509", "-days", "90", ...key, ...options], {
    env: { PATH: searchPath() },
    timeout: TIMEOUT_MS,
  });
  return `${stdout}\n`;
}
