/** One error of each source, in each kind of program, with the runtime that users have. */
import * as assert from "node:assert/strict";
import { cp, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { execa } from "execa";
import { parse, stringify } from "yaml";

import { QUICK_IMAGE } from "../../../../lab/drivers";
import { CliDriver, CLUSTER } from "../../../../lab/drivers/cli";
import { install, pack, TYPESCRIPT } from "../../../package/consumer";
import { type Measured, measured } from "../../clients/measured";
import { inProject } from "../../fixtures/with-stacks";
import { sleeper } from "../../fixtures/workloads";
import { say } from "../../runner/make-world";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";

const ROOT = path.resolve(__dirname, "../../../..");
/** A failing run may use this multiple of the CPU time that a valid preview of the same program takes. */
const MOST_CPU_RATIO = 2;
/** Until Pulumi has cached the schema, it runs two copies of the plugin for a YAML program. Each takes about 500 MB. */
const MOST_MEGABYTES = 1500;
/** The time limit for a run that waits without using the CPU, on a machine with one lab. */
const HANG_SECONDS = 300;

/** What a program asks for, in the keys of the clone's configuration. */
type Wanted = Readonly<Record<string, unknown>> & {
  readonly ingress?: object;
  readonly stacks: { readonly shop: object };
};

const shop = (web: object, more: object = {}) => ({
  stacks: { shop: { compose: JSON.stringify({ services: { web } }), ...more } },
});
const VALID = {
  region: "fra1",
  managers: { count: 1, image: QUICK_IMAGE },
  workers: { worker: { count: 1, image: QUICK_IMAGE } },
  firewall: { sshFrom: ["198.18.0.0/15"] },
  ...shop(sleeper()),
};

interface Mistake {
  readonly source: string;
  readonly edit: Partial<Wanted>;
  readonly message: string;
  /** Whether it is tried only on a running cluster. */
  readonly needsCluster?: boolean;
}

const MISSING_BUILD: Mistake = {
  source: "a build",
  edit: shop({ build: "./nope" }, { build: { repository: "registry.example.org/shop" } }),
  message: "nope does not exist",
};
const OTHER_VPC: Mistake = {
  source: "a guard of a running cluster",
  edit: { vpc: { range: "10.120.0.0/20" } },
  message: "asks for a new VPC",
  needsCluster: true,
};
/** The mistakes that every program makes in an `up` of the running cluster, instead of a preview. */
const TRIED_WITH_UP = [MISSING_BUILD, OTHER_VPC];
const MISTAKES: readonly Mistake[] = [
  { source: "the arguments", edit: { managers: { count: 0 } }, message: "a swarm needs a manager" },
  {
    source: "a guard, after a warning",
    edit: { workers: { worker: { count: 2, size: "s-nope" } }, firewall: { sshFrom: ["0.0.0.0/0"] } },
    message: "has no droplets of the size s-nope",
  },
  OTHER_VPC,
  { source: "the compose reader", edit: shop(sleeper({ imagee: "web" })), message: "services.web.imagee" },
  MISSING_BUILD,
  { source: "DNS", edit: { ingress: { domain: "nope.example" } }, message: "is not in DigitalOcean's DNS" },
  {
    source: "the ingress's arguments",
    edit: { ingress: { domain: "example.org", dns: "elsewhere" } },
    message: "DigitalOcean issues certificates only for domains in its own DNS",
  },
  {
    source: "the ingress on its cluster",
    edit: {
      managers: { count: 1, availability: "drain" },
      ingress: { domain: "example.org", dns: "elsewhere", loadBalancer: false },
    },
    message: "the first manager, which is not active",
    // A preview in YAML does not know the `access` of a new cluster.
    needsCluster: true,
  },
];

/** A kind of program. All have the clone's project name, so each of them can run on the same state. */
interface Program {
  readonly name: string;
  readonly dir: string;
  /** Returns its files, and the keys of its configuration. */
  readonly asking: (wanted: Wanted) => { files: Record<string, string>; config?: object };
}

/** Returns the statements of a program in TypeScript or JavaScript. */
function statements({ ingress, stacks, ...cluster }: Wanted): string {
  const on = (name: string, args: object) => `{ cluster: ${name}.access, ${JSON.stringify(args).slice(1)}`;
  return [
    `const cluster = new SwarmCluster("swarm", ${JSON.stringify(cluster)});`,
    ingress ? `const ingress = new SwarmIngress("ingress", ${on("cluster", ingress)});` : "",
    `new SwarmStack("shop", ${on(ingress ? "ingress" : "cluster", stacks.shop)});`,
  ].join("\n");
}

function yamlResources({ ingress, stacks, ...cluster }: Wanted): object {
  const resource = (type: string, properties: object) => ({ type: `digitalocean-swarm:${type}`, properties });
  const access = ingress ? "${ingress.access}" : "${swarm.access}";
  return {
    swarm: resource("SwarmCluster", cluster),
    ...(ingress && { ingress: resource("SwarmIngress", { ...ingress, cluster: "${swarm.access}" }) }),
    shop: resource("SwarmStack", { ...stacks.shop, cluster: access }),
  };
}

const readYaml = async (...parts: string[]) => parse(await readFile(path.join(...parts), "utf8")) as object;

/** Prepares the programs in a folder outside the clone. */
async function programsIn(folder: string, env: Readonly<Record<string, string>>): Promise<Program[]> {
  const [clone = "", installed = "", yaml = ""] = ["clone", "installed", "yaml"].map(name =>
    path.join(folder, name),
  );
  for (const dir of [clone, yaml]) await mkdir(dir);
  const project = (more: object) => ({ "Pulumi.yaml": stringify({ ...more, name: CLUSTER.name }) });
  const cloned = project({ ...(await readYaml(ROOT, "Pulumi.yaml")), main: CLUSTER.main });

  const sdk = path.join(ROOT, "node_modules/@pulumi/pulumi");
  const { version } = (await readYaml(sdk, "package.json")) as { version: string };
  const dependencies = { "@pulumi/pulumi": version, ...TYPESCRIPT };
  const manifest = { name: "mine", dependencies };
  await install(await pack(folder), installed, manifest);
  await cp(path.join(ROOT, "tests/package/tsconfig.consumer.json"), path.join(installed, "tsconfig.json"));
  const library = (name: string, main: string, imports: string, exports = ""): Program => {
    const runtime = { name: "nodejs", options: { typescript: main.endsWith(".ts") } };
    const files = (wanted: Wanted) => ({
      ...project({ runtime, main }),
      [main]: [imports, statements(wanted), exports].join("\n"),
    });
    return { name, dir: installed, asking: wanted => ({ files: files(wanted) }) };
  };
  const classes = "{ SwarmCluster, SwarmIngress, SwarmStack }";
  // Pulumi's runner has one error handler for a program whose outputs are pending, and one for a program that has returned.
  const outputs = "module.exports = { clusterId: cluster.clusterId, managers: cluster.managers };";

  await writeFile(path.join(yaml, "Pulumi.yaml"), project({ runtime: "yaml" })["Pulumi.yaml"]);
  await execa("pulumi", ["package", "add", ROOT], { cwd: yaml, env, stdin: "ignore" });
  const added = await readYaml(yaml, "Pulumi.yaml");
  return [
    { name: "the clone", dir: clone, asking: wanted => ({ files: cloned, config: inProject(wanted) }) },
    library("TypeScript", "index.ts", `import ${classes} from "digitalocean-swarm";`),
    library("JavaScript", "program.js", `const ${classes} = require("digitalocean-swarm");`, outputs),
    {
      name: "YAML",
      dir: yaml,
      asking: wanted => ({ files: project({ ...added, resources: yamlResources(wanted) }) }),
    },
  ];
}

/** Runs programs with mistakes on the world's stack, and collects what is wrong with their runs. */
class Trials {
  public readonly problems: string[] = [];
  private readonly runs: Measured[] = [];
  private readonly validCpuSeconds = new Map<Program, number>();

  public constructor(
    private readonly world: World,
    private readonly env: Readonly<Record<string, string>>,
  ) {}

  public async previewValid(program: Program): Promise<void> {
    const run = await this.measure(program, VALID, "preview");
    assert.equal(run.exitCode, 0, `${figures([run])}\n${run.log}`);
    this.validCpuSeconds.set(program, run.cpuSeconds);
    say(`       ${program.name}, a valid preview: ${figures([run])}`);
  }

  public async run(program: Program, mistake: Mistake, command: string): Promise<void> {
    const { world } = this;
    const mostCpuSeconds = MOST_CPU_RATIO * (this.validCpuSeconds.get(program) ?? 0);
    const run = await this.measure(program, { ...VALID, ...mistake.edit }, command);
    this.runs.push(run);
    const title = `${program.name}, ${world.askedFor ? "running" : "new"}, ${command}, ${mistake.source}`;
    world.report(`${title}: ${figures([run])}\n${run.log}`);
    // The table of resources has the first line of an error, too.
    const diagnostics = run.log.slice(run.log.indexOf("\nDiagnostics:") + 1);
    const times = diagnostics.split(mistake.message).length - 1;
    const problems = [
      !run.exitCode && `exits with ${run.exitCode}`,
      times !== 1 && `prints its message ${times} times`,
      /^\s+at .*:\d+/m.test(diagnostics) && "prints a stack trace",
      (run.cpuSeconds > mostCpuSeconds || run.megabytes > MOST_MEGABYTES) &&
        `takes ${figures([run])}, but the limits are ${mostCpuSeconds.toFixed(1)} s of CPU time and ${MOST_MEGABYTES} MB`,
    ].filter(Boolean);
    if (problems.length > 0) this.problems.push(`${title}: ${problems.join(", ")}\n${diagnostics}`);
  }

  public get summary(): string {
    return `${this.runs.length} runs, at most ${figures(this.runs)}`;
  }

  private async measure({ dir, asking }: Program, wanted: Wanted, command: string): Promise<Measured> {
    const { world, env } = this;
    const { files, config } = asking(wanted);
    const provider = {
      "digitalocean:apiEndpoint": world.lab.endpoint,
      "digitalocean:token": world.lab.token,
    };
    // The driver's file has the salt of the state's passphrase.
    const settings = {
      ...(await readYaml(world.dir, "Pulumi.lab.yaml")),
      config: { ...provider, ...config },
    };
    for (const [file, text] of Object.entries({ ...files, "Pulumi.lab.yaml": stringify(settings) }))
      await writeFile(path.join(dir, file), text);
    return measured(
      `pulumi ${command} --stack lab --color never --non-interactive`.split(" "),
      // The runner of the scenarios makes Go collect less often than it does for users.
      { cwd: dir, env: { ...env, GOGC: "100" } },
      { seconds: HANG_SECONDS * world.patience, megabytes: MOST_MEGABYTES },
    );
  }
}

function figures(runs: readonly Measured[]): string {
  const most = (key: "seconds" | "cpuSeconds" | "megabytes") => Math.max(...runs.map(run => run[key]));
  return `${most("seconds").toFixed(1)} s, ${most("cpuSeconds").toFixed(1)} s of CPU time, ${most("megabytes").toFixed(0)} MB`;
}

async function tryAll(world: World, driver: CliDriver, programs: readonly Program[]): Promise<void> {
  const trials = new Trials(world, driver.place.env);
  for (const program of programs) await trials.previewValid(program);

  // Every program meets every mistake. Half of the programs meet a mistake before the cluster exists, and the others afterwards.
  const pairs = programs.flatMap((program, i) =>
    MISTAKES.map((mistake, j) => ({ program, mistake, isEarly: !mistake.needsCluster && (i + j) % 2 === 0 })),
  );
  for (const { program, mistake, isEarly } of pairs)
    if (isEarly) await trials.run(program, mistake, "preview");
  await world.up(VALID);
  for (const { program, mistake, isEarly } of pairs)
    if (!isEarly && !TRIED_WITH_UP.includes(mistake)) await trials.run(program, mistake, "preview");

  // These programs leave the resources of the stack or of the whole cluster unregistered.
  const state = await driver.exportState();
  const urnsOf = ({ deployment }: typeof state) =>
    (deployment as { resources: { urn: string }[] }).resources.map(({ urn }) => urn);
  for (const program of programs) {
    for (const mistake of TRIED_WITH_UP) await trials.run(program, mistake, "up --yes --skip-preview");
    const left = urnsOf(await driver.exportState());
    const deleted = urnsOf(state).filter(urn => !left.includes(urn));
    assert.deepEqual(deleted, [], `a failed program in ${program.name} has deleted resources`);
  }
  // YAML has left the plugin's provider in the state, which the clone's program cannot load.
  await driver.importState(state);
  assert.equal(await world.onControl("docker service ls --format '{{.Name}} {{.Replicas}}'"), "shop_web 1/1");
  say(`       Node.js ${(await execa("node", ["--version"])).stdout}: ${trials.summary}`);
  assert.equal(trials.problems.length, 0, trials.problems.join("\n\n"));
}

export const ERRORS: readonly Scenario[] = [
  {
    name: "errors: each is printed once, in bounded time and memory, and nothing is deleted",
    async run(world) {
      // This creates the stack and its settings file, which the programs share.
      await world.destroy();
      const { driver } = world;
      assert.ok(driver instanceof CliDriver);
      const folder = await mkdtemp(path.join(tmpdir(), "errors-"));
      try {
        await tryAll(world, driver, await programsIn(folder, driver.place.env));
      } finally {
        await rm(folder, { recursive: true, force: true });
      }
    },
  },
];
