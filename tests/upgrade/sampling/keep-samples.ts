/** Works with a released commit on one droplet, and keeps samples of what that commit stores outside Pulumi's state. */
import * as assert from "node:assert/strict";
import { readFile, rm } from "node:fs/promises";
import * as path from "node:path";
import { inflateSync } from "node:zlib";

import { execa } from "execa";

import { commitAll, gitIn } from "../../checkout";
import { Outside } from "../../e2e/fixtures/outside";
import { say } from "../../e2e/runner/make-world";
import type { World } from "../../e2e/runner/world";
import { managers } from "../../e2e/scenarios/cluster/configs";
import { save } from "../../unit/helpers/compose/folder";
import { scriptsFolderOf } from "../released-program";
import { type ConfigSpec, type RecordSample, SAMPLE_STACK, SAMPLES } from "../samples";
import { applicationFiles, dockerfileFrom, ENV_FILE, LICENCE } from "./application";
import { ReleasedProject } from "./released-project";

const CONFIG = {
  managers: managers(1),
  workers: {},
  logRetention: { days: 14 },
  stacks: { shop: { compose: "shop/compose.yaml", build: { repository: "cluster" }, readinessCheck: true } },
};
const KEEPER = "digitalocean-swarm-logs.service";
const KEPT_LOGS = "/var/lib/docker/digitalocean-swarm-logs";

/** The texts of files, by their paths in the commit's folder of samples. */
type Samples = Record<string, string>;

const json = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`;

/** @param dir - The folder with the commit's program. */
export async function keepSamples(world: World, commit: string, dir: string): Promise<void> {
  await Outside.with(world, async outside => {
    const project = new ReleasedProject(world, dir, outside.env);
    await project.init(CONFIG);
    save(path.join(dir, "shop"), { Dockerfile: dockerfileFrom(await pushBaseImage(outside)) });
    await storeValues(project);
    await deployTwoVersions(project);
    world.adopt(await project.pulumi("stack output --json --show-secrets"));

    const samples = await projectSamples(world, project);
    // The attempt of a successful deployment has only the warnings to remember.
    samples["attempts/succeeded.json"] = await attemptSample(world);
    await rollBackAndKeepHold(project);
    Object.assign(samples, await interruptDeployment(world, project));
    Object.assign(
      samples,
      await recordSamples(world),
      await logSamples(world),
      await fieldsOf(path.join(dir, scriptsFolderOf(commit))),
    );

    const folder = path.join(SAMPLES, commit);
    // The other files have fixed names, and are overwritten.
    await rm(path.join(folder, "records"), { recursive: true, force: true });
    save(folder, samples);
    say(`The samples are kept in ${path.relative(process.cwd(), folder)}`);
    await project.pulumi("destroy --yes --skip-preview");
  });
}

/** `redeploy` pulls the base image, so that image must be in a registry. Returns its name there. */
async function pushBaseImage({ repository, env }: Outside): Promise<string> {
  const image = `${repository}:base`;
  const options = { env, timeout: 300_000 };
  await execa("docker", ["tag", "lab/workload:1", image], options);
  await execa("docker", ["push", image], options);
  return image;
}

/** Writes and commits a version of the application, and returns its folder. */
function checkOut(project: ReleasedProject, version: number, hangs = false): string {
  const folder = save(path.join(project.dir, "shop"), applicationFiles(version, hangs));
  gitIn(folder, "init");
  commitAll(folder, `Ship version ${version}`);
  return folder;
}

/** `env set` rewrites the whole env file name by name. */
async function storeValues(project: ReleasedProject): Promise<void> {
  checkOut(project, 1);
  const store = (key: string, value: string) =>
    project.pulumi(`config set --secret --raw --path stacks.shop.${key}`, value);
  await store('storedFiles["shop/app.env"]', ENV_FILE);
  await store('storedFiles["shop/licence"]', LICENCE);
  await store("variables.API_KEY", "made-up-api-key");
  await project.swarm("env set MAIL_KEY --service web", { input: "made-up 'mail' $key\n" });
  await project.swarm("env set DB_KEY --service db", { input: "made-up=db-key\n" });
}

async function deployTwoVersions(project: ReleasedProject): Promise<void> {
  await project.pulumi("up --yes --skip-preview");
  save(checkOut(project, 2), { "uncommitted.txt": "" });
  await project.pulumi("up --yes --skip-preview");
}

async function rollBackAndKeepHold(project: ReleasedProject): Promise<void> {
  // The status is that of a partial rollback.
  await project.swarm("rollback --yes", { status: 1 });
  await project.pulumi("config set --path stacks.shop.timeoutSeconds 700");
  await project.pulumi("up --yes --skip-preview");
}

/** Stops a deployment with `rollback`. Returns the open attempt during the deployment, and afterwards. */
async function interruptDeployment(world: World, project: ReleasedProject): Promise<Samples> {
  checkOut(project, 3, true);
  await project.pulumi("config set --path stacks.shop.redeploy again");

  let hasEnded = false;
  const deployment = assert
    .rejects(project.pulumi("up --yes --skip-preview"), /has stopped this deployment/)
    .finally(() => (hasEnded = true));
  const hanging = world.eventually(900, "the two tasks that hang", async () => {
    if (!hasEnded) assert.equal(await world.onControl("docker ps --no-trunc | grep -c 'sleep 9999'"), "2");
  });
  await Promise.race([deployment, hanging]);

  const running = await attemptSample(world);
  await project.swarm("rollback --yes", { status: 1 });
  await deployment;
  return { "attempts/running.json": running, "attempts/stopped.json": await attemptSample(world) };
}

async function configSpecs(world: World, filter: string): Promise<ConfigSpec[]> {
  const configs = await world.onControl(
    `docker config inspect $(docker config ls --quiet --filter ${filter})`,
  );
  return (JSON.parse(configs) as { Spec: ConfigSpec }[]).map(config => config.Spec);
}

/** `value` is a decoded copy of the spec's label. */
async function attemptSample(world: World): Promise<string> {
  const [spec = assert.fail()] = await configSpecs(world, "name=attempt-shop");
  return json({ spec, value: JSON.parse(spec.Labels["digitalocean-swarm.state"] ?? "") as unknown });
}

async function recordSamples(world: World): Promise<Samples> {
  const label = "digitalocean-swarm.release";
  const samples: Samples = {};
  for (const spec of await configSpecs(world, `label=${label}`))
    samples[`records/${spec.Name}.json`] = json({
      spec,
      label: JSON.parse(spec.Labels[label] ?? "") as RecordSample["label"],
      body: JSON.parse(inflateSync(Buffer.from(spec.Data, "base64")).toString()) as object,
    } satisfies RecordSample);
  return samples;
}

/** Returns the project's files, its decrypted configuration, and the variables that its services have got. */
async function projectSamples(world: World, project: ReleasedProject): Promise<Samples> {
  const samples: Samples = {};
  for (const file of ["Pulumi.yaml", `Pulumi.${SAMPLE_STACK}.yaml`, "shop/compose.yaml"])
    samples[`project/${file}`] = await readFile(path.join(project.dir, file), "utf8");
  samples["project/decrypted.json"] = `${await project.pulumi("config --json --show-secrets")}\n`;

  const environments: Record<string, unknown> = {};
  for (const service of ["db", "web"])
    environments[service] = JSON.parse(
      await world.onControl(
        `docker service inspect --format '{{json .Spec.TaskTemplate.ContainerSpec.Env}}' shop_${service}`,
      ),
    );
  samples["project/environments.json"] = json(environments);
  return samples;
}

/** Lets the keeper compress the logs of stopped containers, and expire one of them. */
async function logSamples(world: World): Promise<Samples> {
  const awaitKeeper = (what: string, command: string) =>
    world.eventually(120, what, () => world.onControl(`cd ${KEPT_LOGS} && ${command}`));

  await world.onControl("docker container prune --force");
  await awaitKeeper("the logs to be compressed", '[ -z "$(find linked plain -type f -links 1)" ]');
  await world.onControl(
    `touch --date '15 days ago' "$(ls -tr ${KEPT_LOGS}/compressed/shop,shop_migrate,* | head -n 1)" && systemctl restart ${KEEPER}`,
  );
  await awaitKeeper("the old log to expire", "ls trimmed | grep .");

  const script = await readFile(path.join(__dirname, "dump-logs.py"), "utf8");
  return { "logs.json": `${await world.onControl(`python3 - ${KEPT_LOGS}`, script)}\n` };
}

async function fieldsOf(scripts: string): Promise<Samples> {
  const { stdout } = await execa("python3", ["-B", path.join(__dirname, "list-fields.py")], {
    env: { PYTHONPATH: scripts },
  });
  return { "fields.json": `${stdout}\n` };
}
