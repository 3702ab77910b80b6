/** When `deploy` asks during its update, and when it runs a preview first. The project is a clone with two stacks. */
import * as assert from "node:assert/strict";
import { stripVTControlCharacters } from "node:util";

import { ask } from "../account-api";
import { provideProxy, PROXY } from "../https";
import { awaiting } from "../images/images";
import { say } from "../make-world";
import { Outside } from "../outside";
import { inside } from "../prepared-droplet";
import { ownAddress, PASSPHRASE, Reader } from "../reader";
import type { Scenario } from "../scenario";
import { CTRL_C } from "../terminal";
import { workerScreens } from "../workers/screens";
import type { World } from "../world";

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

interface Project {
  readonly world: World;
  readonly reader: Reader;
  readonly outside: Outside;
}

export const ONE_RUN: Scenario = {
  name: "one run: `deploy` asks during an ordinary release, and previews in every doubtful case",
  async run(world) {
    await world.destroy();
    await provideProxy(world, /manager/);
    await world.selection.once("domain", () => ask(world, "POST", "domains", { name: "example.org" }));

    await Outside.with(world, outside => {
      const follow = async (reader: Reader) => {
        const project = { world, reader, outside };
        await world.selection.once("project", () => setUp(project));
        await world.selection.runSteps(
          { declined, release, mistake, settings, state, failure, workers, droplet },
          step => step(project),
        );
      };
      return Reader.begin(world, follow, {
        ...outside.env,
        PULUMI_CONFIG_PASSPHRASE: PASSPHRASE,
        DIGITALOCEAN_TOKEN: world.lab.token,
      });
    });
    await ask(world, "DELETE", "domains/example.org");
  },
};

async function setUp(project: Project): Promise<void> {
  const { world, reader, outside } = project;
  // The clone has links to the repository's files, which must not be edited.
  await reader.run(`for file in index.ts package-lock.json; do cp --remove-destination "$(realpath $file)" $file; done
    printf '#!/bin/sh\\necho "$1" >>%s/runs\\nexec %s "$@"\\n' "$PWD" "$(command -v pulumi)" >../wrapper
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
      cloudInit: awaiting(...PROXY),
    },
    workers: {},
    "firewall.sshFrom": [`${await ownAddress(world)}/32`],
    deletionProtection: true,
    ingress: {
      domain: "example.org",
      records: ["shop"],
      loadBalancer: false,
      letsEncrypt: outside.letsEncrypt,
    },
    "stacks.shop.compose": "app/compose.yaml",
    "stacks.shop.build.repository": "cluster",
    "stacks.blog.compose": "app/compose.yaml",
    "stacks.blog.build.repository": "cluster",
  });
  await edit(project);
  await reader.run("bin/digitalocean-swarm deploy --yes");
}

/** Changes the source and a variable of both stacks. */
async function edit({ reader }: Project): Promise<string> {
  const version = `v${Date.now()}`;
  await reader.save("app/VERSION", version);
  await reader.configure({
    "stacks.shop.variables.GREETING": version,
    "stacks.blog.variables.GREETING": version,
  });
  return version;
}

/** Runs `deploy`, asserts which commands of Pulumi have run the program, and returns the screen. */
async function deploy({ reader }: Project, answer: string, runs: readonly string[]): Promise<string> {
  await reader.save("runs", "");
  const screen = stripVTControlCharacters(
    await reader.paste('bin/digitalocean-swarm deploy || echo "exit $?"', [[/\(yes\/no\) /, answer]]),
  );
  say(screen);
  assert.deepEqual((await reader.run("cat runs")).match(/^(up|preview)$/gm), runs);
  assert.doesNotMatch(screen, /locked|pending operations|non-zero exit/);
  return screen;
}

async function managerOf(world: World): Promise<string> {
  return (await world.lab.droplets()).find(({ hostname }) => hostname.includes("manager"))?.hostname ?? "";
}

async function onManager({ world }: Project, command: string): Promise<string> {
  const { code, stdout, stderr } = await inside(world, await managerOf(world), command);
  assert.equal(code, 0, stderr);
  return stdout;
}

async function snapshot(project: Project): Promise<unknown> {
  const { deployment } = JSON.parse(await project.reader.run("pulumi stack export --show-secrets")) as {
    deployment: { resources: { urn: string; outputs?: object }[] };
  };
  return {
    outputs: Object.fromEntries(deployment.resources.map(({ urn, outputs }) => [urn, outputs])),
    services: await onManager(project, "docker service inspect --format '{{json .Spec}}' shop_web blog_web"),
  };
}

async function declined(project: Project): Promise<void> {
  const before = await snapshot(project);
  await edit(project);

  for (const answer of ["no", CTRL_C]) {
    await project.outside.calls();
    const screen = await deploy(project, answer, ["up"]);
    assert.match(screen, /GREETING[^]*yes\/no[^]*Nothing was changed\.\s+exit 1/);
    assert.doesNotMatch(screen, /error|failed|sent/);
    assert.ok((await project.outside.calls()).includes("buildx build"), "no build began before the answer");
    assert.deepEqual(await snapshot(project), before);
  }
}

async function release(project: Project): Promise<void> {
  const version = await edit(project);
  const [before = "", after = "", ...more] = (await deploy(project, "yes", ["up"])).split("(yes/no)");

  assert.deepEqual(more, []);
  assert.doesNotMatch(before, /No resource changes/);
  for (const stack of ["shop", "blog"]) {
    assert.ok(before.includes(`${stack}: this release`));
    assert.match(after, new RegExp(`${stack}: Release \\d+ is live`));
    const live = await onManager(
      project,
      `docker exec $(docker ps -qlf name=${stack}_web) sh -c 'echo $GREETING $(cat /VERSION)'`,
    );
    assert.equal(live.trim(), `${version} ${version}`);
  }
  assert.doesNotMatch(after, /exit \d/);
  await project.reader.run("pulumi preview --expect-no-changes");
}

/** Runs `act` while a file has an edit. */
async function withEdit(
  { reader }: Project,
  file: string,
  command: string,
  act: () => Promise<void>,
): Promise<void> {
  await reader.run(`cp ${file} ../original; ${command}`);
  await act().finally(() => reader.run(`cp ../original ${file}`));
}

/** The valid stack must not wait for a question that never comes. */
function mistake(project: Project): Promise<void> {
  return withEdit(
    project,
    "Pulumi.dev.yaml",
    "pulumi config set --path stacks.blog.compose typo.yaml",
    async () => {
      const screen = await deploy(project, "yes", ["up"]);
      assert.match(screen, /error: [^]*typo\.yaml[^]*exit \d/);
      assert.doesNotMatch(screen, /yes\/no/);
    },
  );
}

async function settings(project: Project): Promise<void> {
  await edit(project);
  const configure = "pulumi config set --path";
  const tag = `echo 'new (require("@pulumi/digitalocean").Tag)("mine");' >>index.ts`;

  for (const [file, command, change] of [
    ["Pulumi.dev.yaml", `${configure} 'firewall.publish[0]' 81/tcp`, "changes Firewall"],
    ["Pulumi.dev.yaml", `${configure} 'ingress.records[1]' blog`, "creates DnsRecord"],
    ["Pulumi.dev.yaml", `${configure} digitalocean:httpRetryMax 7`, "this release"],
    ["package-lock.json", "echo >>package-lock.json", "this release"],
    ["index.ts", tag, "creates Tag mine"],
  ] as const)
    await withEdit(project, file, command, async () =>
      assert.match(await deploy(project, "no", ["preview"]), new RegExp(`${change}[^]*yes/no`)),
    );
}

/** Another checkout has changed the cluster, so the files of this checkout give no hint. */
async function state(project: Project): Promise<void> {
  await withEdit(
    project,
    "Pulumi.dev.yaml",
    "pulumi config set --path 'firewall.publish[0]' 81/tcp",
    async () => {
      await project.reader.run("pulumi up --yes --skip-preview --target '**Firewall::swarm'");
    },
  );
  assert.match(await deploy(project, "yes", ["up", "preview", "up"]), /changes Firewall[^]*yes\/no/);
}

async function failure(project: Project): Promise<void> {
  const { reader } = project;
  await withEdit(project, "app/compose.yaml", `echo '    entrypoint: ["false"]' >>app/compose.yaml`, () =>
    assert.rejects(reader.run("pulumi up --yes --skip-preview")),
  );
  assert.match(
    await deploy(project, "yes", ["up", "preview", "up"]),
    /the last deployment failed[^]*yes\/no/,
  );

  await edit(project);
  const interrupted = await reader.paste("bin/digitalocean-swarm deploy || true", [
    [/deploys web/, CTRL_C, "once"],
  ]);
  assert.match(interrupted, /continues on the manager/);
  // Pulumi may still have finished the running deployments, so the preview need not show a release.
  assert.match(await deploy(project, "no", ["preview"]), /yes\/no/);
}

function workers({ reader }: Project): Promise<void> {
  return workerScreens(reader);
}

async function droplet(project: Project): Promise<void> {
  const { world, reader } = project;
  await reader.configure({ deletionProtection: false });
  await reader.run("bin/digitalocean-swarm deploy --yes");

  const tag = await reader.run("pulumi stack output tag");
  const list = () => ask<{ droplets: { id: number }[] }>(world, "GET", `droplets?tag_name=${tag}`);
  await world.lab.deleteDroplet(await managerOf(world));
  await world.eventually(120, "the manager to be deleted", async () =>
    assert.deepEqual((await list()).droplets, []),
  );

  const screen = await deploy(project, "no", ["up", "preview"]);
  assert.match(screen, /no\s+manager\s+of\s+the\s+swarm\s+is\s+running[^]*exit \d/);
  assert.doesNotMatch(screen, /yes\/no/);
}
