/** Sets up the README's first example, in an application's folder. Only the domain differs from the printed text. */
import * as assert from "node:assert/strict";
import { readFile, rm, writeFile } from "node:fs/promises";
import * as path from "node:path";

import { pack } from "../package/consumer";
import { ask, limitDroplets } from "./account-api";
import { labAuthority, pageOf, provideProxy, PROXY, type Site } from "./https";
import { awaitingOnStock, provide } from "./images/images";
import { Outside } from "./outside";
import { versions } from "./prepared-droplet";
import { blockOf, Reader } from "./reader";
import type { Storage } from "./storage";
import type { Answers } from "./terminal";
import type { World } from "./world";

/** An application whose page lists the files of its image. Requests through the proxy get a 500 while /broken exists. */
const DOCKERFILE = `FROM debian:trixie-slim
RUN apt-get update && apt-get install --yes --no-install-recommends busybox curl
WORKDIR /app
COPY . .
RUN mkdir cgi-bin && install page.sh cgi-bin/index.cgi
STOPSIGNAL SIGKILL
CMD ["busybox", "httpd", "-f", "-p", "8000"]
`;
const PAGE = `#!/bin/sh
[ -e /broken ] && [ "$HTTP_HOST" = shop.example.org ] && printf 'Status: 500 Error\\r\\n'
printf 'Content-Type: text/plain\\r\\n\\r\\n'
ls /app
`;

/** The password in db.env. `init` would offer to replace one that looks like a sample. */
export const FIRST_PASSWORD = "Vt8qLm2Xw9Rk4ZpN";

export interface Example {
  readonly world: World;
  readonly reader: Reader;
  readonly outside: Outside;
  readonly site: Site;
  readonly compose: string;
  /** Runs a command of `digitalocean-swarm`, asserts its exit status, and returns what it has printed. */
  readonly swarm: (line: string, status?: number) => Promise<string>;
}

export interface Choices {
  /** What the package is installed from. @default a tarball */
  readonly source?: string;
  /** The version of `source`, if that is a released commit. */
  readonly version?: string;
  /**
   * A registry that the reader is logged in to, and that the droplet trusts. Only a `chosen` one is named to `init`.
   * @default none
   */
  readonly registry?: "available" | "chosen";
  readonly hasBalancer?: boolean;
  /** A storage that the droplet trusts. */
  readonly storage?: Storage;
  /** The answers about backups and alerts. @default none of them */
  readonly protection?: Answers;
  /** Replaces the README's first `deploy`. */
  readonly deploy?: (reader: Reader) => Promise<void>;
}

/** Returns whether a version is older than another one. */
export const isOlder = (version: string, other: string): boolean =>
  version.localeCompare(other, "en", { numeric: true }) < 0;

const textOf = (name: string) => blockOf("README.md", `# ${name}\n`).replaceAll("example.com", "example.org");

export async function withFirstExample(
  world: World,
  choices: Choices,
  act: (example: Example) => Promise<void>,
): Promise<void> {
  await world.destroy();
  await provideProxy(world, /manager/);
  await provide(world, "postgres", "17", /manager/);
  await world.selection.once("domain", () => ask(world, "POST", "domains", { name: "example.org" }));
  await Outside.with(world, async outside => {
    await world.selection.once("limit", () => limitDroplets(world, 3));
    if (!choices.registry) await world.selection.once("no registry", () => removeRegistry(outside));
    const env = await outside.visitorEnvironment();
    const ca = choices.hasBalancer ? await labAuthority(world) : await outside.root();
    const follow = async (reader: Reader) => {
      await world.selection.once("README", () => followReadme(world, reader, outside, choices));
      const site = {
        name: "shop.example.org",
        address: await reader.run("pulumi stack output ingressAddress"),
        ca,
      };
      const swarm = (line: string, status?: number) => reader.swarm(line, status);
      await world.selection.once("first checks", async () => {
        await world.eventually(120, "the site's certificate", () => pageOf(site));
        const { newest } = await versions(world);
        const engine = await swarm("ssh manager-0 dockerd --version");
        assert.ok(engine.includes(newest), `the droplet has installed ${engine}, not ${newest}`);
      });
      await act({ world, reader, outside, site, swarm, compose: textOf("compose.yaml") });
    };
    await Reader.begin(world, follow, await trusting(world, ca, env));
  });
  await ask(world, "DELETE", "domains/example.org");
}

/** Returns `env` for a Node.js that trusts this authority, the lab's registry, and whatever npm needs on this machine. */
export async function trusting(
  world: World,
  authority: string,
  env: Readonly<Record<string, string>>,
): Promise<Record<string, string>> {
  const files = [env.SSL_CERT_FILE, process.env.NODE_EXTRA_CA_CERTS].flatMap(file => file ?? []);
  const others = await Promise.all(files.map(file => readFile(file, "utf8")));

  const NODE_EXTRA_CA_CERTS = path.join(world.dir, "authorities.pem");
  await writeFile(NODE_EXTRA_CA_CERTS, [authority, ...others].join("\n"));
  return { ...env, NODE_EXTRA_CA_CERTS };
}

async function removeRegistry(outside: Outside): Promise<void> {
  await outside.run("docker rm --force $(docker ps --quiet --filter ancestor=registry:3)");
  await rm(path.join(String(outside.env.DOCKER_CONFIG), "config.json"));
}

async function followReadme(world: World, reader: Reader, outside: Outside, choices: Choices): Promise<void> {
  const { source = (await pack(world.dir)).file, hasBalancer, storage, protection, registry } = choices;
  // Before 0.9.0, `init` asked about a load balancer and had another summary, and there was no `deploy`.
  const hasOldCommands = choices.version !== undefined && isOlder(choices.version, "0.9.0");
  await reader.enter("../shop");
  for (const name of ["compose.yaml", ".dockerignore"]) await reader.save(name, textOf(name));
  await reader.save("db.env", `POSTGRES_PASSWORD=${FIRST_PASSWORD}\n`);
  await reader.save("Dockerfile", DOCKERFILE);
  await reader.save("page.sh", PAGE);
  const [install = "", init = "", deploy = ""] = blockOf("README.md", "digitalocean-swarm init").split("\n");
  await reader.paste(
    install.replace(/[\d.]+(?=\.tgz)/, own => choices.version ?? own).replace("SOURCE", source),
  );

  const flags = [
    ...(hasBalancer ? ["--load-balancer"] : []),
    ...(registry === "chosen" ? ["--repository", outside.repository] : []),
  ];
  const interview = await reader.paste([init, ...flags].join(" "), [
    [/API token: /, world.lab.token],
    [/(Apply these changes|Region|Droplet size|Where to store).*\]: /, ""],
    ...(hasOldCommands ? [[/Add a load balancer.*: /, ""] as const] : []),
    [/User at .*: /, "me"],
    [/Password or token: /, "lab"],
    [/Protect the cluster.*: /, "no"],
    ...(protection ?? [[/\(Enter for none\): /, ""] as const]),
  ]);
  assert.doesNotMatch(interview, /warning| 2\. /);
  if (!hasOldCommands) assert.match(interview, /Values +encrypted: a copy of db\.env\s+SSH/);
  if (registry !== "chosen") assert.doesNotMatch(interview, /User at |docker login/);
  reader.workIn("deploy");
  const script = awaitingOnStock(...PROXY, "postgres:17") + (registry ? outside.trust : "");
  await reader.configure(
    {
      dockerMirror: world.lab.dockerMirror,
      cloudInit: storage?.cloudInit(script) ?? script,
      ...(!hasBalancer && { "ingress.letsEncrypt": outside.letsEncrypt }),
    },
    "prod",
  );
  if (choices.deploy) return choices.deploy(reader);
  const release = hasOldCommands ? deploy.replace("digitalocean-swarm deploy", "pulumi up") : deploy;
  const lastScreen = (await reader.paste(release)).split("\n").slice(-24).join("\n");
  assert.match(lastScreen, /https:\/\/shop\.example\.org/);
}
