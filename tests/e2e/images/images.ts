/**
 * Stand-ins for public images, for machines that reach no registry. They are built from Debian packages, named as in the
 * examples, and loaded into the droplets' engines.
 */
import { createReadStream } from "node:fs";
import { access, mkdir, rename, rm } from "node:fs/promises";
import * as path from "node:path";

import execa from "execa";

import { findEngine } from "../../../lab/engine/engine";
import { enginePaths } from "../../../lab/engine/paths";
import { ensurePrerequisites, NEEDS } from "../../../lab/engine/prerequisites";
import { runBuild } from "../../../lab/image/build";
import { hostMirror, hostProxyOptions } from "../../../lab/image/mirror";
import { recipeHash } from "../../../lab/image/recipe";
import { poll } from "../clients/poller";
import { needs } from "../runner/scenario";
import type { OutputNode, World } from "../runner/world";

const BUILD_MS = 10 * 60_000;
/** The mesh scenarios may run in an emulated machine, where loading an image can take over ten minutes. */
const LOAD_MS = 30 * 60_000;

/** The parts of an image. */
interface Recipe {
  readonly packages: readonly string[];
  /** An earlier release of Debian, for packages that the current one no longer has. @default none */
  readonly earlierRelease?: string;
  /** Programs that Debian does not package. They are copied from this machine's PATH. @default none */
  readonly programs?: readonly string[];
  /** A folder beside this file, whose files are copied over those of the packages. @default none */
  readonly files?: string;
  /** Whether it is a whole Debian with apt, for a Dockerfile to build on. @default false */
  readonly isSystem?: boolean;
  readonly entrypoint: string;
  /** The command of a service that has none of its own. */
  readonly command?: string;
  /** @default SIGTERM */
  readonly stopSignal?: string;
}

/** The recipes, by the part of an image's name before the colon. */
const IMAGES = {
  postgres: {
    packages: ["bash", "postgresql-17", "tzdata", "util-linux"],
    files: "postgres",
    entrypoint: "/entrypoint.sh",
    command: "postgres",
    stopSignal: "SIGINT",
  },
  "postgres-upgrade": {
    packages: ["postgresql-15", "postgresql-17", "tzdata", "util-linux"],
    earlierRelease: "bookworm",
    files: "postgres-upgrade",
    entrypoint: "/entrypoint.sh",
    command: "postgres",
  },
  databases: {
    packages: ["mariadb-server-core", "mariadb-client-core", "sqlite3"],
    entrypoint: "/usr/bin/env",
  },
  redis: { packages: ["redis-server"], entrypoint: "/usr/bin/env" },
  celery: {
    packages: ["celery", "python3-redis", "python-is-python3", "tzdata"],
    entrypoint: "/usr/bin/env",
  },
  nginx: { packages: ["nginx"], files: "nginx", entrypoint: "/usr/sbin/nginx" },
  shop: { packages: ["python3", "python3-psycopg2"], files: "shop", entrypoint: "/shop.py" },
  registry: { packages: ["docker-registry"], files: "registry", entrypoint: "/entrypoint.sh" },
  "prom/prometheus": { packages: ["prometheus"], entrypoint: "/usr/bin/prometheus" },
  "prom/node-exporter": {
    packages: ["prometheus-node-exporter"],
    entrypoint: "/usr/bin/prometheus-node-exporter",
  },
  debian: { packages: [], isSystem: true, entrypoint: "/usr/bin/env" },
  caddy: { packages: ["caddy"], entrypoint: "/usr/bin/env" },
  haproxy: { packages: ["haproxy"], entrypoint: "/usr/sbin/haproxy" },
  pebble: { packages: ["pebble"], entrypoint: "/usr/bin/pebble" },
  traefik: { packages: ["tzdata"], programs: ["traefik"], entrypoint: "/usr/bin/traefik" },
} as const satisfies Record<string, Recipe>;

/** The builds by image. Two labs that need one at the same time must not both build it in the one engine. */
const builds = new Map<string, Promise<string>>();

/** An image without its version. */
export type ImageName = keyof typeof IMAGES;

/**
 * Loads an image into each droplet's engine as soon as that runs, until the scenario ends.
 * @param tag - The version that the example asks for.
 * @param only - The hostnames of the droplets that get it. @default all
 * @throws Skipped if this machine lacks one of its programs. A build that fails or times out fails the scenario.
 */
export async function provide(world: World, name: ImageName, tag: string, only = /^/): Promise<void> {
  const archive = await archiveOf(world, name, tag);
  const isKept = world.selection.skipsSetup;
  onEachDroplet(world, async hostname => {
    if (!only.test(hostname)) return;
    if (isKept) await loadImage(world, name, tag, [{ hostname }]);
    else await load(world, hostname, archive);
  });
}

/** Loads an image into the engines of some nodes that run, unless they have it. @throws Skipped as {@link provide} does. */
export async function loadImage(
  world: World,
  name: ImageName,
  tag: string,
  nodes: readonly Pick<OutputNode, "hostname">[] = world.nodes,
): Promise<void> {
  const archive = await archiveOf(world, name, tag);
  for (const node of nodes) {
    const { code } = await world.inside(node, `docker image inspect ${name}:${tag}`);
    if (code !== 0) await load(world, node.hostname, archive);
  }
}

function archiveOf(world: World, name: ImageName, tag: string): Promise<string> {
  const building = builds.get(`${name}:${tag}`) ?? build(world, name, tag);
  builds.set(`${name}:${tag}`, building);
  return building;
}

/** Returns a `cloudInit` with which a node joins only when it has these images, however long loading them takes. */
export function awaiting(...images: readonly string[]): string {
  return `#!/bin/sh\nuntil docker image inspect ${images.join(" ")}; do sleep 2; done\n`;
}

/** Does the same for a droplet that gets its engine only after that script: the engine counts as started when it has the images. */
export function awaitingOnStock(...images: readonly string[]): string {
  const folder = "/etc/systemd/system/docker.service.d";
  const wait = `ExecStartPost=/bin/sh -c "until docker image inspect ${images.join(" ")} >/dev/null; do sleep 2; done"`;
  return `#!/bin/sh\nmkdir -p ${folder}\nprintf '[Service]\\n%s\\n' '${wait}' >${folder}/images.conf\n`;
}

/** Gives the lab's busybox the name that it has on Docker Hub, on each droplet until the scenario ends. */
export function provideBusybox(world: World): void {
  onEachDroplet(world, async hostname => {
    const { code, stderr } = await world.lab.exec(hostname, [
      "docker",
      "tag",
      "lab/workload:1",
      "busybox:1.37",
    ]);
    if (code !== 0) throw new Error(stderr);
  });
}

/** Calls `act` for each active droplet, and again until it succeeds there. This goes on until the scenario ends. */
export function onEachDroplet(world: World, act: (hostname: string) => Promise<void>): void {
  const done = new Set<string>();
  world.pollers.push(
    poll(500, async () => {
      for (const { hostname, status } of await world.lab.droplets())
        if (status === "active" && !done.has(hostname)) {
          await act(hostname);
          done.add(hostname);
        }
    }),
  );
}

/** Loads an image archive into a droplet's engine. @throws If the engine does not run yet. */
async function load(world: World, hostname: string, archive: string): Promise<void> {
  const { socket, container } = await world.lab.container(hostname);
  const args = ["--host", `unix://${socket}`, "exec", "--interactive", container];
  // Installing the engine can take minutes, and waiting here costs much less CPU time than repeated attempts.
  const script =
    "timeout 10 sh -c 'until [ -S /run/docker.sock ]; do sleep 0.5; done' && docker load --quiet";
  await execa("docker", [...args, "sh", "-c", script], {
    input: createReadStream(archive),
    timeout: LOAD_MS,
  });
}

/** Returns the path of an image's archive for `docker load`. It is built once for each recipe. */
async function build(world: World, name: ImageName, tag: string): Promise<string> {
  const recipe: Recipe = IMAGES[name];
  const { packages, earlierRelease, programs = [], files, isSystem, entrypoint, command } = recipe;
  const directory = path.join(enginePaths().directory, "images");
  const archive = path.join(directory, `${path.basename(name)}-${tag}-${await recipeHash(__dirname)}.tar`);
  const there = await access(archive).then(
    () => true,
    () => false,
  );
  if (there) return archive;
  needs(...programs);
  const engine = await findEngine();
  if (engine === undefined) throw new Error("no container engine answers");
  await ensurePrerequisites(NEEDS.image, world.report);
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const partial = `${archive}.${process.pid}`;
  const image = `${name}:${tag}`;
  const docker = (...args: string[]) =>
    execa("docker", ["--host", `unix://${engine.socket}`, ...args], { timeout: 180_000 });
  try {
    const mirror = (await hostMirror()) ?? "";
    const options = (await hostProxyOptions()).split("\n").filter(option => option !== "");
    const sourceOf = (release: string) => `deb ${mirror || "http://deb.debian.org/debian"} ${release} main`;
    await runBuild({
      command: [
        "mmdebstrap",
        // Nothing in a container needs what the packages' scripts do.
        `--variant=${isSystem ? "apt" : "extract"}`,
        "--format=tar",
        "--mode=root",
        `--include=${["base-files", "coreutils", "dash", ...packages].join(",")}`,
        "--keyring=/usr/share/keyrings/debian-archive-keyring.gpg",
        ...options.map(option => `--aptopt=${option}`),
        ...(isSystem ? [] : [`--extract-hook=${path.join(__dirname, "root.sh")} "$1"`]),
        ...programs.map(program => `--extract-hook=cp "$(command -v ${program})" "$1/usr/bin/"`),
        ...(files === undefined
          ? []
          : [
              `--extract-hook=cp -R '${path.join(__dirname, files)}/.' "$1"`,
              '--extract-hook=if [ -x "$1/customize.sh" ]; then "$1/customize.sh" "$1"; fi',
            ]),
        "trixie",
        `${partial}.root`,
        ...(earlierRelease ? [earlierRelease, "trixie"].map(sourceOf) : mirror === "" ? [] : [mirror]),
      ],
      environment: { LAB_MIRROR: mirror },
      timeoutMs: BUILD_MS * world.labs,
      what: `the image ${name}`,
      report: world.report,
    });
    const changes = [`ENTRYPOINT ["${entrypoint}"]`, `CMD [${command ? `"${command}"` : ""}]`].flatMap(
      change => ["--change", change],
    );
    await docker("import", ...changes, `${partial}.root`, image);
    if (recipe.stopSignal) {
      // Before Docker 23, `--change` does not accept STOPSIGNAL.
      const { stdout: container } = await docker("create", "--stop-signal", recipe.stopSignal, image);
      await docker("commit", container, image).finally(() => docker("rm", container));
    }
    await docker("save", "--output", partial, image);
    await docker("rmi", image);
    await rename(partial, archive);
  } finally {
    for (const file of [partial, `${partial}.root`]) await rm(file, { force: true });
  }
  return archive;
}
