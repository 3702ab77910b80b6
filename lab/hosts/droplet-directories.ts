/** Manages a directory on this machine for each droplet. It is mounted read-only at `/opt/lab` in the droplet. */
import { chmod, copyFile, mkdir, rename, rm, writeFile } from "node:fs/promises";
import * as path from "node:path";

import { certificateFile, renderBalancer } from "./balancer-config";
import { ensureCertificate } from "./certificate";
import { renderSeed } from "./cloud-init-seed";
import { renderRuleset } from "./firewall-ruleset";
import type { HostBalancer, HostFirewall, HostSpec, MetadataEndpoint } from "./hosts";
import { renderMetadataRuleset } from "./metadata-ruleset";

/** The script that makes a load balancer load its new configuration. */
const RELOAD = "reload-balancer.py";

/** The directories of one lab's droplets. */
export class DropletDirectories {
  /** @param lab - The lab's own directory. */
  public constructor(
    private readonly lab: string,
    private readonly metadata: MetadataEndpoint,
  ) {}

  /** Returns the directory of a droplet. */
  public of(id: number): string {
    return path.join(this.lab, "droplets", `${id}`);
  }

  /** Creates the directory of a new droplet, with the files that cloud-init reads. */
  public async create(spec: HostSpec): Promise<void> {
    const directory = this.of(spec.id);
    await mkdir(path.join(directory, "seed"), { recursive: true, mode: 0o700 });
    await chmod(directory, 0o700);
    for (const [name, content] of Object.entries(renderSeed(spec))) {
      await writeFile(path.join(directory, "seed", name), content as string, { mode: 0o600 });
    }
  }

  /**
   * Writes the firewall's rules. The file is written under another name and then renamed, so that a droplet that starts
   * at this moment reads either the old rules or the new ones.
   */
  public async writeFirewall(id: number, firewall: HostFirewall): Promise<void> {
    const file = path.join(this.of(id), "firewall.nft");
    const rules = `${renderRuleset(firewall)}${renderMetadataRuleset(this.metadata)}`;
    await writeFile(`${file}.new`, rules, { mode: 0o600 });
    await rename(`${file}.new`, file);
  }

  /** Writes all files that the machine of a load balancer reads. An existing certificate for the same DNS names is kept. */
  public async writeBalancer(id: number, balancer: HostBalancer): Promise<void> {
    const directory = this.of(id);
    await copyFile(path.join(__dirname, RELOAD), path.join(directory, RELOAD));
    for (const { tlsFor } of balancer.forwarding)
      if (tlsFor !== undefined)
        await ensureCertificate(path.join(directory, certificateFile(tlsFor)), tlsFor, this.lab);
    await writeFile(path.join(directory, "haproxy.cfg"), renderBalancer(balancer), { mode: 0o600 });
  }

  public async remove(id: number): Promise<void> {
    await rm(this.of(id), { recursive: true, force: true });
  }
}
