/** Several services in one repository, which machines without a build cache deploy. */
import * as assert from "node:assert/strict";
import { rmSync } from "node:fs";
import * as path from "node:path";

import { execa } from "execa";

import { commitAll, gitIn } from "../../../checkout";
import { type Contents, save } from "../../../unit/helpers/compose/folder";
import { releasedProgram } from "../../../upgrade/released-program";
import { command } from "../../clients/commands";
import { inContainer } from "../../fixtures/data";
import { Outside } from "../../fixtures/outside";
import { needsRelease, ofItsOwnCluster } from "../../runner/scenario";
import { failing, type World } from "../../runner/world";
import { managers } from "../cluster/configs";

const HOLDS = /keeps the rollback of shop/;

const dockerfileOf = (steps: string, base = "lab/workload:1") =>
  `FROM ${base}\n${steps}\nRUN date >/built\nSTOPSIGNAL SIGKILL\nCMD ["httpd", "-f", "-h", "/app"]\n`;
const serviceOf = (name: string, more: object = {}) => ({
  build: { context: ".", dockerfile: `apps/${name}/Dockerfile`, ...more },
  restart: "always",
});
const migrated = { depends_on: { migrate: { condition: "service_completed_successfully" } } };
const SERVICES = {
  migrate: { ...serviceOf("api"), command: "true", restart: "no" },
  api: { ...serviceOf("api"), ...migrated },
  worker: { ...serviceOf("worker"), ...migrated },
  web: serviceOf("web"),
};
const FILES = {
  "compose.yaml": JSON.stringify({ services: SERVICES }),
  "README.md": "Shop",
  "packages/db/index": "1",
  "apps/api/Dockerfile": dockerfileOf("COPY packages/db /db\nCOPY apps/api /app"),
  "apps/api/code": "1",
  "apps/worker/Dockerfile": dockerfileOf("COPY packages/db /db\nCOPY apps/worker /app"),
  "apps/web/Dockerfile": `FROM lab/workload:1 AS build\nCOPY apps/web /src\n${dockerfileOf("COPY --from=build /src /app")}`,
  "apps/web/code": "1",
};

/** What a deployment has done. */
interface Release {
  readonly log: string;
  readonly builds: number;
  /** The services that have got a new task. */
  readonly started: readonly string[];
}

class Monorepo {
  public readonly folder: string;
  /** The entry file of another version's program. */
  public program?: string;
  public redeploy?: string;

  public constructor(
    public readonly world: World,
    public readonly outside: Outside,
  ) {
    this.folder = save(path.join(world.dir, "monorepo"), FILES);
    gitIn(this.folder, "init");
  }

  /** Commits files, and deploys them without a build cache. */
  public async release(subject: string, files: Contents = {}): Promise<Release> {
    const { world, outside } = this;
    commitAll(save(this.folder, files), subject);
    await outside.run("docker builder prune --all --force");
    rmSync(String(outside.env.XDG_CACHE_HOME), { recursive: true, force: true });
    await outside.calls();
    const before = world.hasRun ? await this.tasks() : [];

    const compose = path.join(this.folder, "compose.yaml");
    const shop = { compose, build: { repository: "cluster" }, redeploy: this.redeploy };
    const config = { managers: managers(1), workers: {}, stacks: { shop } };
    const options = { env: outside.env };
    const { log } = await (this.program
      ? world.upgrade(this.program, config, options)
      : world.up(config, options));

    const added = (await this.tasks()).filter(task => !before.includes(task));
    const started = [...new Set(added.map(task => task.replace(/^shop_|\..*/g, "")))].sort();
    return { log, started, builds: (await outside.calls()).filter(call => call === "buildx build").length };
  }

  public read(service: string, file: string): Promise<string> {
    return inContainer(this.world, `shop_${service}`, `cat ${file}`);
  }

  /** Builds an image on the machine that deploys. */
  public async buildLocally(image: string, dockerfile: string): Promise<void> {
    await this.docker(["buildx", "build", "--load", `--tag=${image}`, "-"], dockerfile);
  }

  public async docker(args: readonly string[], input = ""): Promise<void> {
    await execa("docker", args, { env: this.outside.env, input, timeout: 300_000 });
  }

  private async tasks(): Promise<string[]> {
    const list = "docker service ls --quiet | xargs -r docker service ps --format '{{.Name}} {{.ID}}'";
    return (await this.world.onControl(list)).split("\n").filter(task => task.startsWith("shop_"));
  }
}

const hasChangedNothing = ({ builds, started }: Release) =>
  assert.deepEqual({ builds, started }, { builds: 0, started: [] });

async function upgradedWithHold(repository: Monorepo): Promise<void> {
  const { world } = repository;
  repository.program = releasedProgram("0.13.0", path.join(world.dir, "released"));
  await repository.release("Start");
  await repository.release("Break the page", { "apps/web/code": "faulty" });
  await command(world, "rollback --yes");
  repository.program = undefined;

  hasChangedNothing(await repository.release("Upgrade", { "CHANGELOG.md": "Upgraded" }));
  hasChangedNothing(await repository.release("Explain", { "README.md": "A shop" }));

  const scaled = { ...SERVICES, worker: { ...SERVICES.worker, deploy: { replicas: 2 } } };
  const { log, builds, started } = await repository.release("Scale", {
    "compose.yaml": JSON.stringify({ services: scaled }),
  });
  assert.match(log, HOLDS);
  assert.deepEqual([builds, started, await repository.read("web", "/app/code")], [0, ["worker"], "1"]);
}

async function releasedBySources(repository: Monorepo): Promise<void> {
  await repository.release("Mend the page", { "apps/web/code": "2", "compose.yaml": FILES["compose.yaml"] });
  assert.equal(await repository.read("web", "/app/code"), "2");

  const shared = await repository.release("Change the package", { "packages/db/index": "2" });
  assert.deepEqual(shared.started, ["api", "migrate", "worker"]);
  const page = await repository.release("Break the page again", { "apps/web/code": "faulty" });
  assert.deepEqual([page.builds, page.started], [1, ["web"]]);
}

async function releasedDuringHold(repository: Monorepo): Promise<void> {
  const { world } = repository;
  await command(world, "rollback --yes");
  hasChangedNothing(await repository.release("Explain more", { "README.md": "A small shop" }));

  const { log, started } = await repository.release("Extend the API", { "apps/api/code": "2" });
  assert.match(log, HOLDS);
  assert.deepEqual(started, ["api", "migrate"]);
  assert.equal(await repository.read("web", "/app/code"), "2");
  assert.match(await command(world, "releases"), /\(live\).*Extend the API/);
}

async function readsMoreThanItsDockerfile(repository: Monorepo): Promise<void> {
  await repository.buildLocally("shop-onbuild", "FROM lab/workload:1\nONBUILD COPY README.md /");
  const described = "COPY .git /history\nRUN ls /history/refs/tags >/tags && rm -r /history";
  await repository.release("Read more", {
    "apps/web/Dockerfile": dockerfileOf("COPY apps/web /app", "shop-onbuild"),
    "apps/worker/Dockerfile": dockerfileOf(`COPY apps/worker /app\n${described}`),
  });

  gitIn(repository.folder, "tag", "v2");
  const { started } = await repository.release("Explain again", { "README.md": "In the image" });
  assert.deepEqual(started, ["web", "worker"]);
  assert.equal(await repository.read("web", "/README.md"), "In the image");
  assert.equal(await repository.read("worker", "/tags"), "v2");
}

async function patchedOnce(repository: Monorepo): Promise<void> {
  const { outside } = repository;
  const base = `${outside.server}/team/base:1`;
  const publish = async (version: string) => {
    await repository.buildLocally(base, `FROM lab/workload:1\nRUN echo ${version} >/base`);
    await repository.docker(["push", base]);
    // The machine that deploys keeps its copy of the first version.
    await outside.run(`docker tag ${base} ${version} && docker tag first ${base}`);
  };
  const composeOf = (services: object) => ({ "compose.yaml": JSON.stringify({ services }) });
  const web = serviceOf("web", { no_cache: true });

  await publish("first");
  const files = { "apps/web/Dockerfile": dockerfileOf("COPY apps/web /app", base), ...composeOf({ web }) };
  await repository.release("Use our base image", files);
  await publish("patched");
  const unchanged = await repository.release("Wait", { "README.md": "Not in the image" });
  hasChangedNothing(unchanged);
  assert.match(unchanged.log, /no build runs, despite `services.web.build.no_cache`.*`stacks.shop.redeploy`/);

  repository.redeploy = "patch";
  await repository.release("Patch");
  assert.equal(await repository.read("web", "/base"), "patched");
  await repository.release("Edit the page", {
    "apps/web/code": "3",
    ...composeOf({ web: serviceOf("web") }),
  });
  assert.equal(await repository.read("web", "/base"), "patched");
  // The base image of this service is in no registry.
  const added = await repository.release(
    "Add the API",
    composeOf({ web: serviceOf("web"), api: serviceOf("api") }),
  );
  assert.deepEqual(added.started, ["api"]);
  repository.redeploy = undefined;
  hasChangedNothing(await repository.release("Tidy up"));
}

async function builtFromAnother(repository: Monorepo): Promise<void> {
  await repository.buildLocally("shop-base", "FROM lab/workload:1");
  const services = { api: { ...serviceOf("api"), image: "shop-base" }, web: serviceOf("web") };
  const refusal = await failing(
    "up",
    repository.release("Add a theme", {
      "compose.yaml": JSON.stringify({ services }),
      "apps/web/Dockerfile": dockerfileOf("COPY apps/web /theme", "shop-base"),
    }),
  );
  assert.match(refusal, /reads shop-base:latest, the image of the service api.*`build.target`/);

  const base = dockerfileOf("COPY apps/api /app", "lab/workload:1 AS base");
  const advised = { api: serviceOf("api", { target: "base" }), web: serviceOf("api", { target: "themed" }) };
  await repository.release("Use stages", {
    "compose.yaml": JSON.stringify({ services: advised }),
    "apps/api/Dockerfile": `${base}FROM base AS themed\nCOPY apps/web /theme\n`,
  });
  await repository.release("Change the base", { "apps/api/code": "3" });
  assert.equal(await repository.read("web", "/app/code"), "3");
}

async function builtWithKey(repository: Monorepo): Promise<void> {
  await execa("ssh-keygen", [
    "-q",
    "-t",
    "ed25519",
    "-N",
    "",
    "-f",
    path.join(repository.folder, "deploy-key"),
  ]);
  const services = { web: serviceOf("web", { ssh: ["deps=./deploy-key"] }) };
  const steps = "COPY apps/web /app\nRUN --mount=type=ssh,id=deps,required test -S $SSH_AUTH_SOCK";
  const { started } = await repository.release("Use a key", {
    ".gitignore": "deploy-key*",
    "compose.yaml": JSON.stringify({ services }),
    "apps/web/Dockerfile": dockerfileOf(steps),
  });
  assert.deepEqual(started, ["web"]);
}

async function checkedOutWithoutContents(repository: Monorepo): Promise<void> {
  const { folder, world } = repository;
  const theme = save(path.join(world.dir, "theme"), { "site.css": "blue" });
  gitIn(theme, "init");
  commitAll(theme, "Start");
  gitIn(folder, "-c", "protocol.file.allow=always", "submodule", "add", theme, "apps/web/theme");
  await repository.release("Add a logo", {
    ".gitattributes": "*.png filter=lfs",
    "apps/web/logo.png": "logo",
  });

  gitIn(folder, "submodule", "deinit", "--all");
  const pointer = `version https://git-lfs.github.com/spec/v1\noid sha256:${"0".repeat(64)}\nsize 4\n`;
  const refusal = await failing("up", repository.release("As in CI", { "apps/web/logo.png": pointer }));
  assert.match(refusal, /Git LFS pointers .*\(apps\/web\/logo.png\)[^]*submodules \(apps\/web\/theme\)/);

  gitIn(folder, "submodule", "update", "--init", "--recursive");
  hasChangedNothing(await repository.release("With the contents", { "apps/web/logo.png": "logo" }));
}

export const MONOREPO = ofItsOwnCluster(
  "monorepo: after an upgrade with a hold, each service is released by its own sources",
  world =>
    Outside.with(world, async outside => {
      needsRelease("0.13.0");
      const repository = new Monorepo(world, outside);
      await upgradedWithHold(repository);
      await releasedBySources(repository);
      await releasedDuringHold(repository);
      await readsMoreThanItsDockerfile(repository);
      await patchedOnce(repository);
      await builtFromAnother(repository);
      await builtWithKey(repository);
      await checkedOutWithoutContents(repository);
    }),
);
