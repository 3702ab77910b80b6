/** Creates and removes Docker contexts, with which `docker --context NAME` connects to the cluster. */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import * as path from "node:path";

import { PrivateFolder } from "../../components/ssh/private-folder";
import { print } from "../common/print";
import { CommandFailed, run } from "../common/process";
import type { Source } from "../pulumi/cli";
import type { Cluster, DockerApi } from "../pulumi/cluster";
import { currentCluster } from "../pulumi/current-cluster";
import { CONTROL, writeSshFiles } from "../remote/ssh-files";

/** `context`: creates, updates or removes a Docker context. */
export async function main(
  source: Source,
  name: string,
  { tls, remove }: { readonly tls?: boolean; readonly remove?: boolean },
): Promise<void> {
  if (remove) await removeContext(name);
  else await (tls ? makeTlsContext : makeSshContext)(await currentCluster(source), name);
  print(
    remove
      ? `The context ${name} is removed.\n`
      : `The context ${name} is ready: docker --context ${name} node ls\n`,
  );
}

/** Manages the SSH keys and configuration files in `~/.ssh` that are used by Docker contexts. */
class SshHome {
  private readonly config: string;
  /** A directory with one subdirectory per context, which holds the private key, the host keys and an SSH configuration. */
  private readonly contexts: string;

  public constructor(home: string) {
    this.config = path.join(home, ".ssh", "config");
    this.contexts = path.join(home, ".ssh", "digitalocean-swarm");
  }

  /** Writes a context's SSH files, and includes them in `~/.ssh/config`. */
  public add(cluster: Cluster, name: string): void {
    writeSshFiles(path.join(this.contexts, name), cluster, `${name}-`);
    const text = existsSync(this.config) ? readFileSync(this.config, "utf8") : "";
    // Put the `Include` line first, because lines below a `Host` line apply to that host only.
    if (!text.includes(this.include)) this.write(this.include + text);
  }

  /**
   * Deletes a context's SSH files. After the last context, also removes the `Include` line from
   * `~/.ssh/config`.
   */
  public remove(name: string): void {
    rmSync(path.join(this.contexts, name), { recursive: true, force: true });
    if (!existsSync(this.contexts) || readdirSync(this.contexts).length > 0) return;
    rmSync(this.contexts, { recursive: true });
    this.write(readFileSync(this.config, "utf8").replace(this.include, ""));
  }

  /** The line in `~/.ssh/config` that includes the SSH configurations of all contexts. */
  private get include(): string {
    return `Include "${this.contexts}/*/config"\n`;
  }

  private write(text: string): void {
    writeFileSync(this.config, text, { mode: 0o600 });
  }
}

/**
 * Creates or updates a context that connects over SSH. Docker runs the system's `ssh`, so the private key has to stay on
 * this machine, and `~/.ssh/config` has to include the context's SSH configuration.
 *
 * @param home - The directory that has the user's `.ssh`.
 */
export async function makeSshContext(cluster: Cluster, name: string, home = homedir()): Promise<void> {
  checkName(name);
  // Docker may refuse the context, and needs the files only when the context is used.
  await setContext(name, `host=ssh://${name}-${CONTROL}`);
  new SshHome(home).add(cluster, name);
}

/** Creates or updates a Docker context that connects over TLS. Docker keeps its own copy of the certificates. */
export async function makeTlsContext({ dockerApi }: Cluster, name: string): Promise<void> {
  checkName(name);
  if (!dockerApi)
    throw new CommandFailed(
      "the stack has no output `dockerApi`: the Docker API is served over TLS only if `firewall.dockerApiFrom` is set. Add your address to that setting, or omit `--tls` to connect over SSH",
    );

  const { path: dir, remove } = new PrivateFolder();
  try {
    const files = Object.entries({ ca: "ca", cert: "certificate", key: "key" } as const).map(
      ([option, part]: [string, keyof DockerApi]) => {
        const file = path.join(dir, `${option}.pem`);
        writeFileSync(file, dockerApi[part], { mode: 0o600 });
        return `${option}=${file}`;
      },
    );
    await setContext(name, [`host=${dockerApi.host}`, ...files].join());
  } finally {
    remove();
  }
}

/** Removes a context and its files in `~/.ssh`. */
export async function removeContext(name: string, home = homedir()): Promise<void> {
  checkName(name);
  new SshHome(home).remove(name);
  await docker("rm", "--force", name);
}

async function setContext(name: string, endpoint: string): Promise<void> {
  const exists = (await run("docker", ["context", "inspect", name])).code === 0;
  await docker(exists ? "update" : "create", name, "--docker", endpoint);
}

async function docker(...args: readonly string[]): Promise<void> {
  const { code, stderr } = await run("docker", ["context", ...args]);
  if (code !== 0) throw new CommandFailed(`\`docker context ${args[0] ?? ""}\` failed: ${stderr.trim()}`);
}

/** Rejects a context name that is not valid in file paths and SSH host aliases, because the name is used in both. */
function checkName(name: string): void {
  if (!/^[a-z0-9][a-z0-9_.-]+$/i.test(name))
    throw new CommandFailed(
      `"${name}" cannot be a context's name: use only letters, digits, "-", "_" and ".". The name needs at least two characters, and must begin with a letter or a digit`,
    );
}
