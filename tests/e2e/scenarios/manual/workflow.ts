/** Runs the shell steps of examples/github-actions/deploy.yaml as runners do: each job in a new checkout, from its own address. */
import * as assert from "node:assert/strict";
import * as fs from "node:fs";
import * as path from "node:path";

import { execa } from "execa";
import { parse, stringify } from "yaml";

import { QUICK_IMAGE } from "../../../../lab/drivers";
import { messageOf } from "../../../../lab/engine/errors";
import { pack } from "../../../package/consumer";
import { ask, limitDroplets } from "../../clients/account-api";
import { ownAddress } from "../../clients/reader";
import { pageAt } from "../../clients/traffic";
import { Outside } from "../../fixtures/outside";
import { ofItsOwnCluster } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { fromAddress, isSshOpen } from "./other-address";

const ROOT = path.resolve(__dirname, "../../../..");
/** What the lab has in place of the repository's secrets. */
const SECRETS: Readonly<Record<string, string>> = { GITHUB_TOKEN: "lab", PULUMI_CONFIG_PASSPHRASE: "ci" };

type Env = Readonly<Record<string, string>>;
interface Step {
  readonly if?: string;
  readonly run?: string;
  readonly env?: Env;
}
const {
  defaults: DEFAULTS,
  env: ENV,
  jobs: JOBS,
} = parse(fs.readFileSync(path.join(ROOT, "examples/github-actions/deploy.yaml"), "utf8")) as {
  defaults: { run: { "working-directory": string } };
  env: Env;
  jobs: Record<"preview" | "up", { steps: readonly Step[] }>;
};

/** Each migration adds the files of its image to a log, which the web service shows below its own version. */
const APP = {
  Dockerfile: "FROM lab/workload:1\nCOPY . /app\nSTOPSIGNAL SIGKILL\n",
  version: "one",
  "conf/settings": "a file that is uploaded",
  "compose.yaml": stringify({
    services: {
      migrate: {
        build: ".",
        command: ["sh", "-c", "echo migrated $$(cat /app/version) >>/data/log"],
        volumes: ["./data:/data"],
      },
      web: {
        build: ".",
        command: ["sh", "-c", "cat /app/version /data/log >/index.html && exec httpd -f -p 80 -h /"],
        // The routing mesh needs a kernel with IPVS.
        ports: [{ published: 80, target: 80, mode: "host" }],
        volumes: ["./data:/data:ro", "./conf:/conf:ro"],
        depends_on: { migrate: { condition: "service_completed_successfully" } },
      },
    },
  }),
};

export const WORKFLOW = ofItsOwnCluster(
  "workflow: runners deploy from other addresses and paths, lose their access, and go back by a revert",
  world =>
    Outside.with(world, async outside => {
      await limitDroplets(world, 3);
      const team = new Team(world, outside);
      await team.createRepository();
      try {
        await team.shell("pulumi up --yes");
        await deployFromRunners(team, outside);
      } finally {
        await team.shell("pulumi destroy --yes");
      }
      fs.rmSync(team.dir, { recursive: true });
    }),
);

async function deployFromRunners(team: Team, outside: Outside): Promise<void> {
  const host = await team.shell("pulumi stack output controlEndpoint");
  const page = () => pageAt(`http://${host}/`);
  const builds = async () => (await outside.calls()).filter(call => call === "buildx build").length;
  assert.equal(await builds(), 1);

  await team.shell("printf two >../app/version && git commit --quiet --all --message two");
  assert.match(await team.job("preview", "192.0.2.10", host), /~ image: .* => /);
  await team.job("up", "192.0.2.11", host);
  assert.deepEqual([await page(), await builds()], ["twomigrated one\nmigrated two\n", 1]);

  assert.match(await team.job("up", "192.0.2.12", host), /^Resources:\n +\d+ unchanged$/m);
  assert.equal(await builds(), 0);

  await team.shell("git revert --no-edit HEAD && pulumi up --yes");
  assert.deepEqual([await page(), await builds()], ["onemigrated one\nmigrated two\nmigrated one\n", 0]);

  const firewalls = async () =>
    (await ask<{ firewalls: unknown[] }>(team.world, "GET", "firewalls")).firewalls;
  const before = await firewalls();
  const outdated = await team.outdatedJob("192.0.2.13", async () =>
    assert.deepEqual(await firewalls(), before),
  );
  assert.match(outdated, /^::error::Nothing was deployed, because \w{7} is no longer the tip of main/m);
}

/** A repository with a Pulumi project and an application, its author's machine, and its runners. */
class Team {
  public readonly dir: string;

  public constructor(
    public readonly world: World,
    private readonly outside: Outside,
  ) {
    this.dir = fs.mkdtempSync(path.join(world.dir, "team-"));
  }

  public async createRepository(): Promise<void> {
    const { world, outside } = this;
    const registry = { server: outside.server, username: "you", password: "other" };
    const settings = {
      region: "fra1",
      managers: { count: 1, image: QUICK_IMAGE },
      firewall: { sshFrom: [await ownAddress(world)], publish: ["80/tcp"] },
      cloudInit: `#!/bin/sh\n${outside.trust}`,
      stacks: {
        app: {
          compose: "../app/compose.yaml",
          build: { repository: outside.repository },
          registries: [registry],
        },
      },
    };
    const config = Object.fromEntries(
      Object.entries(settings).map(([key, value]) => [`digitalocean-swarm:${key}`, value]),
    );
    fs.mkdirSync(path.join(this.dir, "own/app/conf"), { recursive: true });
    await this.shell(
      `pulumi new ${ROOT}/template --generate-only --yes --name digitalocean-swarm --dir deploy`,
      path.join(this.dir, "own"),
    );
    await pack(path.join(this.dir, "own/deploy"));
    for (const [name, text] of Object.entries(APP))
      fs.writeFileSync(path.join(this.dir, "own/app", name), text);
    fs.writeFileSync(path.join(this.dir, "own/deploy/Pulumi.prod.yaml"), stringify({ config }));
    await this
      .shell(`git init --quiet --initial-branch main .. && git config user.name me && git config user.email me@example.org
      npm install ./*.tgz && pulumi stack init prod && echo lab | pulumi config set --secret digitalocean:token
      git add --all && git commit --quiet --message one`);
  }

  /** Runs a script, by default in the author's checkout. */
  public async shell(
    script: string,
    cwd = path.join(this.dir, "own/deploy"),
    env: Env = {},
  ): Promise<string> {
    const { stdout, all } = await execa("bash", ["-e", "-c", script], {
      cwd,
      env: {
        ...this.outside.env,
        PULUMI_BACKEND_URL: `file://${this.dir}`,
        PULUMI_CONFIG_PASSPHRASE: SECRETS.PULUMI_CONFIG_PASSPHRASE,
        npm_config_ignore_scripts: "true",
        PULUMI_SKIP_UPDATE_CHECK: "true",
        DIGITALOCEAN_API_URL: this.world.lab.endpoint,
        ...env,
      },
      all: true,
      stdin: "ignore",
      killDescendants: true,
      timeout: 20 * 60_000 * this.world.patience,
    });
    this.world.report(all);
    return stdout;
  }

  /** Runs a job from an address that reaches SSH on `host` neither before nor after it. Returns the output of its steps. */
  public async job(name: keyof typeof JOBS, address: string, host: string): Promise<string> {
    let output = "";
    await this.withRunner(address, "HEAD", runStep =>
      fromAddress(address, [host], async () => {
        assert.equal(await isSshOpen(host), false, "SSH is open before the job");
        for (const step of JOBS[name].steps) output += await runStep(step);
        await this.world.eventually(60, "SSH to be closed", async () =>
          assert.equal(await isSshOpen(host), false),
        );
      }),
    );
    return output;
  }

  /**
   * Runs the job `up` of the previous commit again. Returns the error of its failed step.
   * @param check - Runs after each step.
   */
  public async outdatedJob(address: string, check: () => Promise<void>): Promise<string> {
    let failure = "";
    await this.withRunner(address, "HEAD~", async runStep => {
      for (const step of JOBS.up.steps) {
        if (step.if === "always()") await runStep(step);
        else if (!failure) failure = await runStep(step).then(() => "", messageOf);
        await check();
      }
    });
    return failure;
  }

  /** Checks out a commit of main on a new runner. `act` gets a function that runs a step, and returns its output. */
  private async withRunner(
    address: string,
    revision: string,
    act: (runStep: (step: Step) => Promise<string>) => Promise<unknown>,
  ): Promise<void> {
    const runner = path.join(this.dir, address);
    const checkout = path.join(runner, "checkout");
    const paths = path.join(runner, "paths");
    const commit = await this.shell(`git rev-parse ${revision}`);
    // Like actions/checkout, this moves origin/main to the job's commit.
    await this.shell(`umask 002 && git clone --quiet .. '${checkout}' && echo '${runner}' >'${paths}'
      cd '${checkout}' && git update-ref refs/remotes/origin/main ${commit} && git reset --quiet --hard ${commit}`);
    // This stands in for api.ipify.org.
    fs.writeFileSync(path.join(runner, "curl"), `#!/bin/sh\nprintf ${address}\n`, { mode: 0o755 });
    // Only the workflow's own login lets it push.
    await this.outside.logIn("wrong");

    await act(async ({ run, env }) => {
      if (!run) return "";
      return this.shell(run, path.join(checkout, DEFAULTS.run["working-directory"]), {
        ...withSecrets({ ...ENV, ...env }),
        REGISTRY: this.outside.server,
        CI: "true",
        GITHUB_ACTOR: "me",
        GITHUB_PATH: paths,
        GITHUB_REF: "refs/heads/main",
        GITHUB_REF_NAME: "main",
        GITHUB_SHA: commit,
        PATH: [...fs.readFileSync(paths, "utf8").trim().split("\n"), this.outside.env.PATH].join(":"),
      });
    });
    fs.rmSync(runner, { recursive: true });
  }
}

function withSecrets(env: Env): Env {
  const filled = (text: string) =>
    text.replace(/\$\{\{ secrets\.(\w+) \}\}/, (_, name: string) => SECRETS[name] ?? "");
  return Object.fromEntries(Object.entries(env).map(([key, value]) => [key, filled(value)]));
}
