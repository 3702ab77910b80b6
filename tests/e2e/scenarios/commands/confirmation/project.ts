/** The project of the scenario "confirmation:", which is a clone with two stacks. */
import * as assert from "node:assert/strict";
import { stripVTControlCharacters } from "node:util";

import { ownAddress, type Reader } from "../../../clients/reader";
import { inside } from "../../../fixtures/prepared-droplet";
import { say } from "../../../runner/make-world";
import type { World } from "../../../runner/world";

const COMPOSE = `services:
  web:
    build: .
    environment: { GREETING: "\${GREETING}" }
`;
const DOCKERFILE = `FROM lab/workload:1
COPY VERSION /
STOPSIGNAL SIGKILL
ENTRYPOINT ["httpd", "-f", "-p", "8000"]
`;

export interface Project {
  readonly world: World;
  readonly reader: Reader;
}

export async function setUp(project: Project): Promise<void> {
  const { world, reader } = project;
  await reader.run(`printf '#!/bin/sh\\necho "$1" >>%s/runs\\nexec %s "$@"\\n' "$PWD" "$(command -v pulumi)" >../wrapper
    install ../wrapper ../bin/pulumi
    ln -s "$DOCKER_CONFIG/docker" ../bin/docker
    mkdir app; pulumi login --local; pulumi stack init dev`);
  await reader.save("app/compose.yaml", COMPOSE);
  await reader.save("app/Dockerfile", DOCKERFILE);
  await reader.configure({
    managers: {
      count: 1,
      size: "s-1vcpu-2gb",
      image: "ubuntu-24-04-x64",
    },
    workers: {},
    "firewall.sshFrom": [`${await ownAddress(world)}/32`],
    deletionProtection: true,
    "stacks.shop.compose": "app/compose.yaml",
    "stacks.shop.build.repository": "cluster",
    "stacks.blog.compose": "app/compose.yaml",
    "stacks.blog.build.repository": "cluster",
  });
  await edit(project);
  await reader.run("bin/digitalocean-swarm deploy --yes");
}

/** Changes the source and a variable of both stacks. */
export async function edit({ reader }: Project): Promise<string> {
  const version = `v${Date.now()}`;
  await reader.save("app/VERSION", version);
  await reader.configure({
    "stacks.shop.variables.GREETING": version,
    "stacks.blog.variables.GREETING": version,
  });
  return version;
}

/** Returns the commands of Pulumi that have run the program during the last `deploy`. */
export async function lastRuns({ reader }: Project): Promise<string[]> {
  return (await reader.run("cat runs")).match(/^(up|preview)$/gm) ?? [];
}

/** Runs `deploy`, asserts which commands of Pulumi have run the program, and returns the screen. */
export async function deploy(project: Project, answer: string, runs?: readonly string[]): Promise<string> {
  const { reader } = project;
  await reader.save("runs", "");
  const screen = stripVTControlCharacters(
    await reader.paste('bin/digitalocean-swarm deploy || echo "exit $?"', [[/\(yes\/no\) /, answer]]),
  );
  say(screen);
  if (runs) assert.deepEqual(await lastRuns(project), runs);
  assert.doesNotMatch(screen, /locked|pending operations|non-zero exit code/);
  return screen;
}

export async function managerOf(world: World): Promise<string> {
  return (await world.lab.droplets()).find(({ hostname }) => hostname.includes("manager"))?.hostname ?? "";
}

export async function onManager({ world }: Project, command: string): Promise<string> {
  const { code, stdout, stderr } = await inside(world, await managerOf(world), command);
  assert.equal(code, 0, stderr);
  return stdout;
}

/** Returns the variable GREETING and the file VERSION of a stack's running container. */
export async function liveVersion(project: Project, stack: string): Promise<string> {
  const command = `docker exec $(docker ps -qlf name=${stack}_web) sh -c 'echo $GREETING $(cat /VERSION)'`;
  return (await onManager(project, command)).trim();
}

/** Runs `act` while a file has an edit. */
export async function withEdit(
  { reader }: Project,
  file: string,
  command: string,
  act: () => Promise<void>,
): Promise<void> {
  // Edits of different files may be nested.
  const original = `../original-${file.replaceAll("/", "-")}`;
  await reader.run(`cp ${file} ${original}; ${command}`);
  await act().finally(() => reader.run(`cp ${original} ${file}`));
}
