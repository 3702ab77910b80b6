/** Makes self-signed certificates. A client trusts one only if it has been given that certificate. */
import { access, appendFile, rm } from "node:fs/promises";

import execa from "execa";

import { ensurePrerequisites, NEEDS, searchPath } from "../engine/prerequisites";

const PATIENCE_MS = 30_000;

/** Writes a certificate for these DNS names and its key to a file, unless the file exists. */
export async function ensureCertificate(file: string, names: readonly string[]): Promise<void> {
  const isThere = await access(file).then(
    () => true,
    () => false,
  );
  if (isThere) return;
  await ensurePrerequisites(NEEDS.certificates, () => undefined);
  const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-noenc", "-keyout", file];
  const subject = [
    "-subj",
    "/CN=lab",
    "-addext",
    `subjectAltName=${names.map(name => `DNS:${name}`).join(",")}`,
  ];
  const options = { env: { PATH: searchPath() }, timeout: PATIENCE_MS };
  try {
    const { stdout } = await execa("openssl", ["req", "-x509", "-days", "90", ...key, ...subject], options);
    await appendFile(file, `${stdout}\n`);
  } catch (error) {
    await rm(file, { force: true });
    throw error;
  }
}
