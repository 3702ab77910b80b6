/** `digitalocean-swarm deploy` in a terminal of 80 columns, in the folder of the README's example. */
import * as assert from "node:assert/strict";
import { stripVTControlCharacters } from "node:util";

import { pageOf } from "../../clients/https";
import { PASSPHRASE, type Reader } from "../../clients/reader";
import { type Answers, CTRL_C } from "../../clients/terminal";
import { type Example, FIRST_PASSWORD, withFirstExample } from "../../fixtures/first-example";
import { say } from "../../runner/make-world";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { assertScreenOfReadme, drawExample } from "./deploy-readme";
import { showResults } from "./deploy-results";
import { showScreens } from "./deploy-screens";

const COLUMNS = 80;
const DECLINE: Answers = [[/\(yes\/no\) /, "no"]];

export const DEPLOY: Scenario = {
  name: "deploy: a release fits on a screen, warns before it asks, and fails as `pulumi up` does",
  run: world =>
    withFirstExample(world, { deploy: reader => firstDeployment(world, reader) }, example =>
      world.selection.runSteps(
        { release, warnings, failures, statuses, interruption, results, screens },
        async step => {
          await example.reader.save("../compose.yaml", example.compose);
          await step(example);
        },
      ),
    ),
};

/** Returns what stays on the screen, and prints it for a person to judge. */
async function deploy(
  { world, reader }: Pick<Example, "world" | "reader">,
  outcome: "succeeds" | "fails",
  flags = "",
  answers: Answers = [],
): Promise<string> {
  const raw = await reader.paste(
    `stty cols ${COLUMNS}; digitalocean-swarm deploy ${flags} || echo "exit $?"`,
    answers,
  );
  for (const secret of [FIRST_PASSWORD, PASSPHRASE, world.lab.token, "PRIVATE KEY", "SWMTKN"])
    assert.ok(!raw.includes(secret), `the screen shows ${secret}`);

  const lines = raw
    .split(/\r*\n/)
    .map(line => stripVTControlCharacters(line.slice(line.lastIndexOf("\r") + 1)));
  const screen = lines
    .slice(
      lines.findIndex(line => line.includes("Passphrase")),
      -1,
    )
    .join("\n");
  say(`$ digitalocean-swarm deploy ${flags}\n${screen}\n`);
  assert.equal(screen.match(/Passphrase/g)?.length, 1, raw);
  assert.equal(/^exit \d+$/m.test(screen), outcome === "fails");
  return screen;
}

async function firstDeployment(world: World, reader: Reader): Promise<void> {
  await assert.rejects(
    reader.run("DOCKER_HOST=unix://$PWD/stopped.sock digitalocean-swarm deploy --yes"),
    /Docker does not respond on this machine/,
  );
  assert.doesNotMatch(await reader.run("pulumi stack export"), /droplet:Droplet/);

  const screen = await deploy({ world, reader }, "succeeds");
  assert.match(screen, /creates Droplet[^]*yes\/no[^]*Release 1 is live: https:\/\/shop.example.org/);
  assert.match(
    screen,
    /\nDone in \d+ s: created the cluster with the node manager-0; added the\s+ingress\.$/,
  );
  // The lab's domain has no registrar.
  assert.doesNotMatch(screen, /warning: (?!ingress: example.org has no name servers)/);
}

async function release(example: Example): Promise<void> {
  const name = `cart-${Date.now()}`;
  await example.reader.save(`../${name}`, "");
  const screen = await deploy(example, "succeeds");
  assert.match(screen, /changes web: image[^]*yes\/no[^]*built[^]*is live[^]*https:\/\/shop.example.org/);
  assert.doesNotMatch(screen, /warning/);
  assert.ok(screen.split("\n").reduce((rows, line) => rows + Math.ceil(line.length / COLUMNS), 0) <= 15);
  assert.ok((await pageOf(example.site)).includes(name));

  await drawExample(example);
  assertScreenOfReadme(example, screen);
}

async function warnings(example: Example): Promise<void> {
  const edited = example.compose
    .replace("deploy: { replicas: 2 }", "volumes: [./uploads:/uploads]")
    .replace("env_file: db.env", "environment: { POSTGRES_PASSWORD: another }");
  await example.reader.save("../compose.yaml", edited);
  const screen = await deploy(example, "fails", "", DECLINE);
  assert.match(
    screen,
    /warning: POSTGRES_PASSWORD changes[^]*warning: .*web interrupts[^]*yes\/no[^]*Nothing was changed/,
  );
}

async function failures(example: Example): Promise<void> {
  const { reader, compose } = example;
  await reader.run("echo 'RUN echo a typo && false' >>../Dockerfile");
  const build = await deploy(example, "fails", "--yes").finally(() =>
    reader.run("sed -i '$d' ../Dockerfile"),
  );
  assert.match(build, /changes web: image[^]*error: [^]*a typo/);

  await reader.save("../compose.yaml", compose.replace(/8000, interval: [^}]*/, "8001, interval: 1s "));
  assert.match(await deploy(example, "fails", "--yes"), /rolls back[^]*error: [^]*health\s+check[^]*8001/);
}

async function statuses({ reader, swarm }: Example): Promise<void> {
  const compare = async (cause: RegExp, setUp: string) => {
    const run = (command: string) => reader.run(`set +e; ${setUp}; ${command} --yes 2>&1; echo "exit $?"`);
    const own = await run("digitalocean-swarm deploy");
    say(own);
    assert.match(own, cause);
    assert.equal(own.split("\n").at(-1), (await run("pulumi up")).split("\n").at(-1));
  };

  assert.match(await swarm("deploy", 2), /add `--yes`/);
  await compare(/incorrect passphrase/, "PULUMI_CONFIG_PASSPHRASE=wrong");
  await compare(
    /currently locked/,
    `lock=$(dirname $(find ~ -path '*/stacks/*/prod.json') | sed s,/stacks/,/locks/organization/,)/prod
    mkdir -p $lock; echo '{"pid":1}' >$lock/other.json; trap "rm $lock/other.json" EXIT`,
  );
  await compare(/replicas/, "sed -i 's/replicas: 2/replicas: two/' ../compose.yaml");
}

async function interruption(example: Example): Promise<void> {
  await example.reader.save("../interrupted", String(Date.now()));
  const screen = await deploy(example, "fails", "--yes", [[/deploys web/, CTRL_C]]);
  assert.match(screen, /The deployment continues on the manager/);
  await deploy(example, "succeeds", "--yes");
  assert.match(await pageOf(example.site), /interrupted/);
}

function screens(example: Example): Promise<void> {
  return showScreens(example, outcome => deploy(example, outcome, "--yes"));
}

function results(example: Example): Promise<void> {
  return showResults(example, flags => deploy(example, "succeeds", flags));
}
