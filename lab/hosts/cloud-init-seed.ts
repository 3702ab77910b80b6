/** Renders the files of cloud-init's NoCloud data source, which cloud-init reads at a droplet's first boot. */
import type { HostSpec } from "./hosts";

/** The files of the NoCloud seed: their content by name. */
export interface CloudInitSeed {
  readonly "meta-data": string;
  readonly "user-data": string;
  readonly "vendor-data": string;
}

/**
 * Renders a droplet's NoCloud files. As on DigitalOcean, the SSH keys are passed in the metadata, so keys in the user data
 * are added to them instead of replacing them.
 */
export function renderSeed(spec: Pick<HostSpec, "id" | "hostname" | "userData" | "sshKeys">): CloudInitSeed {
  // cloud-init expects YAML. JSON is valid YAML, and JSON.stringify takes care of quoting.
  const metadata = {
    "instance-id": `${spec.id}`,
    "local-hostname": spec.hostname,
    "public-keys": spec.sshKeys,
  };
  return {
    "meta-data": `${JSON.stringify(metadata)}\n`,
    "user-data": spec.userData,
    "vendor-data": `#cloud-config\n${JSON.stringify({ disable_root: false, locale: false })}\n`,
  };
}
