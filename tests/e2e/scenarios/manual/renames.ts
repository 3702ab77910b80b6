/** Renames and moves the components of the program in docs/swarm.md, as docs/program.md describes. */
import * as assert from "node:assert/strict";

import { ask } from "../../clients/account-api";
import { blockOf, type Reader } from "../../clients/reader";
import { loadImage } from "../../fixtures/public-images/images";
import { needs } from "../../runner/scenario";
import type { World } from "../../runner/world";

const DOMAIN = "example.org";
const COMPOSE = JSON.stringify({ services: { web: { image: "lab/workload:1", command: "sleep 86400" } } });
/** Docker with the certificates that the reader has saved before the first rename. */
const DOCKER =
  "DOCKER_HOST=$(pulumi stack output --json --show-secrets | jq -r .dockerApi.host) DOCKER_TLS_VERIFY=1 DOCKER_CERT_PATH=~/.my-swarm docker";

/** The parts of a program that the steps change. */
interface Program {
  /** The expression that constructs the cluster. */
  readonly cluster: string;
  /** A statement that changes `args`. */
  readonly edit?: string;
  /** The statements that construct the ingress and the stack. */
  readonly applications?: string;
}

const APPLICATIONS = `const ingress = new SwarmIngress("ingress", ingressArgs);
new SwarmStack("shop", { cluster: ingress.access, compose });`;

const renamedApplications = (proxyName: string) =>
  `const ingress = new SwarmIngress("edge", { ...ingressArgs, name: ${proxyName} }, { aliases: [{ name: "ingress" }] });
new SwarmStack("store", { cluster: ingress.access, compose, name: "shop" }, { aliases: [{ name: "shop" }] });`;

export async function renames(reader: Reader, world: World): Promise<void> {
  const save = await prepare(reader, world);
  const refuses = async (program: Program, reason: RegExp) => {
    await save(program);
    assert.match(await reader.run("! pulumi up --yes 2>&1"), reason);
  };
  const running = () =>
    reader.run(
      `${DOCKER} service ps --quiet $(${DOCKER} service ls --quiet) | sort; ${DOCKER} node ls --quiet`,
    );

  await save({ cluster: 'new SwarmCluster("swarm", args)' });
  await reader.run("pulumi up --yes --skip-preview");
  const before = await running();
  const keepsEverything = async (program: Program) => {
    await save(program);
    assert.deepEqual(await replacedByUp(reader), []);
    assert.equal(await running(), before);
  };

  for (const option of ['aliases: [{ name: "swarm" }]', "pulumi.rootStackResource"]) {
    const cluster = blockOf("docs/program.md", option);
    await refuses(
      { cluster, edit: 'args.region = "ams3";' },
      /region: is ams3, and the running cluster has fra1/,
    );
    await refuses({ cluster, edit: "delete args.workers.db;" }, /deleteData: \["db-0-data"\]/);
    await keepsEverything({ cluster });
  }

  const cluster = 'new SwarmCluster("main", args, { parent })';
  await refuses(
    { cluster, applications: renamedApplications("undefined") },
    /name: is not set.*Set it to "ingress"/,
  );
  await keepsEverything({ cluster, applications: renamedApplications('"ingress"') });
  await reader.run("pulumi preview --expect-no-changes");
  assert.match(await reader.run("npx digitalocean-swarm orphans"), /The stack knows every droplet/);

  // The next step of the page expects an account without the domain.
  await save({ cluster, applications: "" });
  await reader.run("pulumi up --yes --skip-preview");
  assert.equal(await reader.run(`${DOCKER} service ls --quiet`), "");
  await ask(world, "DELETE", `domains/${DOMAIN}`);
}

/** Returns a function that saves the page's program with a volume, an ingress and a stack. */
async function prepare(reader: Reader, world: World): Promise<(program: Program) => Promise<void>> {
  needs("traefik");
  const managers = (await world.lab.droplets()).filter(({ hostname }) => hostname.includes("-manager-"));
  await loadImage(world, "traefik", "v3.7", managers);
  await loadImage(world, "haproxy", "3.0-alpine", managers);
  await ask(world, "POST", "domains", { name: DOMAIN });

  const [, address, args] =
    /(const myAddress.*?;).*?"swarm", (\{.*\})\);/s.exec(await reader.run("cat index.ts")) ?? [];
  assert.ok(address && args);
  return ({ cluster, edit = "", applications = APPLICATIONS }) =>
    reader.save(
      "index.ts",
      `import * as pulumi from "@pulumi/pulumi";
import { outputsOf, SwarmCluster, SwarmIngress, SwarmStack } from "digitalocean-swarm";

${address}
const args: any = ${args};
args.workers.db = { ...args.workers.web, count: 1, volumes: { data: { size: 1 } } };
${edit}
const parent = new pulumi.ComponentResource("team:index:Platform", "platform");
const cluster = ${cluster};
const ingressArgs = { cluster: cluster.access, domain: "${DOMAIN}" };
const compose = ${JSON.stringify(COMPOSE)};
${applications}
export = outputsOf(cluster);
`,
    );
}

/** Runs `pulumi up`, and returns the steps that create, replace or delete anything but a stack's deployment. */
async function replacedByUp(reader: Reader): Promise<string[]> {
  const events = await reader.run("pulumi up --yes --skip-preview --json");
  const steps = [...events.matchAll(/"resourcePreEvent":\{"metadata":\{"op":"([\w-]+)","urn":"([^"]+)"/g)];
  assert.ok(steps.length > 0);
  return steps
    .filter(
      ([, op = "", urn = ""]) => !["same", "update"].includes(op) && !/-stack-(deploy|scripts)$/.test(urn),
    )
    .map(([, op, urn]) => `${op} ${urn}`);
}
