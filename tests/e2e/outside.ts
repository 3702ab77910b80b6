/** What a user has outside the cluster, all on one droplet: an engine that builds, a registry, and an authority for certificates. */
import * as assert from "node:assert/strict";
import { mkdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import * as path from "node:path";

import execa from "execa";

import { provide } from "./images/images";
import { createDroplet } from "./plain-droplet";
import { inside, removeDroplets } from "./prepared-droplet";
import { needs } from "./scenario";
import type { World } from "./world";

const NAME = "outside";
const TLS = "/tls/certificate.pem";

/** The droplet, as this machine and the nodes reach it. */
export class Outside {
  public readonly hostname = NAME;

  private constructor(
    private readonly world: World,
    private readonly address: string,
    /** The certificate of its servers. */
    private readonly certificate: string,
    /** The variables with which `docker` on this machine uses its engine and its registry, and Node.js finds the lab's sites. */
    public readonly env: Readonly<Record<string, string>>,
  ) {}

  /** Calls `act` while the droplet is there. */
  public static async with(world: World, act: (outside: Outside) => Promise<void>): Promise<void> {
    const { address, certificate, env } = await world.selection.once("outside", () => Outside.create(world));
    await act(new Outside(world, address, certificate, env));
    await removeDroplets(world, [NAME]);
  }

  private static async create(
    world: World,
  ): Promise<{ address: string; certificate: string; env: Outside["env"] }> {
    const [docker, buildx = ""] = needs("docker", "docker-buildx");
    const only = new RegExp(`^${NAME}$`);
    for (const [image, tag] of [
      ["registry", "3"],
      ["pebble", "2"],
      ["debian", "lab"],
    ] as const)
      await provide(world, image, tag, only);
    await createDroplet(world, NAME, { size: "s-2vcpu-4gb" });
    const address =
      (await world.lab.droplets()).find(({ hostname }) => hostname === NAME)?.publicAddress ?? "";
    const { socket, container } = await world.lab.container(NAME);
    const { stdout: pid } = await execa("docker", [
      "--host",
      `unix://${socket}`,
      "inspect",
      "--format",
      "{{.State.Pid}}",
      container,
    ]);
    const dir = path.join(world.dir, NAME);
    await rm(dir, { recursive: true, force: true });
    await mkdir(path.join(dir, "cli-plugins"), { recursive: true });
    await symlink(buildx, path.join(dir, "cli-plugins/docker-buildx"));
    await writeFile(path.join(dir, "docker"), `#!/bin/sh\necho "$*" >>${dir}/calls\nexec ${docker} "$@"\n`, {
      mode: 0o755,
    });
    const subject = ["-subj", `/CN=${NAME}`, "-addext", `subjectAltName=IP:${address}`];
    const { stdout: both } = await execa("openssl", [
      "req",
      "-x509",
      "-newkey",
      "rsa:2048",
      "-noenc",
      "-keyout",
      "-",
      ...subject,
    ]);
    const certificate = `${both.slice(both.indexOf("-----BEGIN CERTIFICATE"))}\n`;
    await writeFile(path.join(dir, "ca.pem"), certificate);
    const outside = new Outside(world, address, certificate, {
      ...(await world.lab.visitorEnvironment()),
      PATH: `${dir}${path.delimiter}${process.env.PATH}`,
      DOCKER_HOST: `unix:///proc/${pid}/root/run/docker.sock`,
      DOCKER_CONFIG: dir,
      XDG_CACHE_HOME: path.join(dir, "cache"),
      SSL_CERT_FILE: path.join(dir, "ca.pem"),
    });
    await outside.logIn("lab");
    await outside.start(both);
    return { address, certificate, env: outside.env };
  }

  private async start(keyAndCertificate: string): Promise<void> {
    const { world } = this;
    const pebble = {
      listenAddress: ":14000",
      managementListenAddress: ":15000",
      certificate: TLS,
      privateKey: TLS,
      httpPort: 80,
      tlsPort: 443,
    };
    await world.eventually(600, "the images to be loaded", () =>
      this.run("docker image inspect registry:3 pebble:2 debian:lab"),
    );
    await this
      .run(`set -e; mkdir /tls; echo '${keyAndCertificate}' >${TLS}; echo '${JSON.stringify({ pebble })}' >/tls/pebble.json
      ${this.trust}
      run="docker run --detach --network host --volume /tls:/tls"
      $run --env REGISTRY_HTTP_TLS_CERTIFICATE=${TLS} --env REGISTRY_HTTP_TLS_KEY=${TLS} registry:3
      $run --env PEBBLE_VA_NOSLEEP=1 --env PEBBLE_WFE_NONCEREJECT=0 pebble:2 -config /tls/pebble.json
      # The public image of this name gets its packages from the internet, and this one from the lab.
      docker run --name base --volume /etc/apt:/lab:ro debian:lab sh -c 'rm -r /etc/apt && cp -R /lab /etc/apt'
      docker commit --change 'ENTRYPOINT []' --change 'CMD ["bash"]' base debian:trixie-slim`);
  }

  /** Returns `env` for a further engine on the droplet, which has this image store and the lab's busybox. */
  public async engineWith(store: "classic" | "containerd"): Promise<Record<string, string>> {
    const socket = `/run/${store}-engine.sock`;
    const settings = {
      hosts: [`unix://${socket}`],
      pidfile: `/run/${store}-engine.pid`,
      "exec-root": `/run/${store}-engine`,
      "data-root": `/var/lib/docker/${store}-engine`,
      containerd: `/run/${store}-runtime/socket`,
      iptables: false,
      features: { "containerd-snapshotter": store === "containerd" },
    };
    await this.run(`set -e; [ ! -S ${socket} ] || exit 0
      echo '${JSON.stringify(settings)}' >/run/${store}.json
      # Layers cannot be on the droplet's root, which is an overlay itself.
      systemd-run --service-type notify containerd --root /var/lib/docker/${store}-runtime --state /run/${store}-runtime --address ${settings.containerd}
      systemd-run --service-type notify dockerd --config-file /run/${store}.json
      docker save lab/workload:1 | docker --host unix://${socket} load`);
    return { ...this.env, DOCKER_HOST: String(this.env.DOCKER_HOST).replace("/run/docker.sock", socket) };
  }

  /** Runs a command on the droplet. It must succeed. */
  public async run(command: string): Promise<string> {
    const { code, stdout, stderr } = await inside(this.world, NAME, command);
    assert.equal(code, 0, stderr);
    return stdout;
  }

  /** The registry's address. */
  public get server(): string {
    return `${this.address}:5000`;
  }

  public get repository(): string {
    return `${this.server}/team/shop`;
  }

  /** The lines of a script that make a host's engine trust the registry. */
  public get trust(): string {
    const folder = `/etc/docker/certs.d/${this.address}:5000`;
    return `mkdir -p ${folder}; echo '${this.certificate}' >${folder}/ca.crt\n`;
  }

  /** Returns the text of a `config.json` with a login for the registry. */
  public dockerConfig(user = "you", password = "other"): string {
    return JSON.stringify({ auths: { [`${this.address}:5000`]: { auth: btoa(`${user}:${password}`) } } });
  }

  /** Does what `docker login` does on this machine. */
  public logIn(password: string, user = "me"): Promise<void> {
    return writeFile(
      path.join(String(this.env.DOCKER_CONFIG), "config.json"),
      this.dockerConfig(user, password),
    );
  }

  /** Returns the commands that `docker` was given on this machine since the last call, each by its first two words. */
  public async calls(): Promise<string[]> {
    const file = path.join(String(this.env.DOCKER_CONFIG), "calls");
    await writeFile(file, "", { flag: "a" });
    const calls = (await readFile(file, "utf8")).match(/^\S+ \S+/gm) ?? [];
    await rm(file);
    return calls;
  }

  /** The ingress's argument that names the authority. */
  public get letsEncrypt(): object {
    return {
      server: `https://${this.address}:14000/dir`,
      serverCertificate: this.certificate,
      retrySeconds: 10,
    };
  }

  /** Returns `env` for a program that trusts this authority in place of the lab's own. */
  public async visitorEnvironment(): Promise<Record<string, string>> {
    const file = path.join(String(this.env.DOCKER_CONFIG), "root.pem");
    await this.world.eventually(60, "the authority", async () => writeFile(file, await this.root()));
    return { ...this.env, NODE_EXTRA_CA_CERTS: file };
  }

  /** Returns the root of the certificates that the authority gives. */
  public async root(): Promise<string> {
    const url = `https://${this.address}:15000/roots/0`;
    return (await execa("curl", ["-fsS", "--noproxy", "*", "--cacert", String(this.env.SSL_CERT_FILE), url]))
      .stdout;
  }
}
