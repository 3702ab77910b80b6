/** Two colleagues and a workflow release one application, each from their own checkout and address. */
import * as assert from "node:assert/strict";
import * as fs from "node:fs";
import * as path from "node:path";
import { stripVTControlCharacters } from "node:util";

import { execa } from "execa";
import { stringify } from "yaml";

import { quote } from "../../../../components/common/quote";
import { QUICK_IMAGE } from "../../../../lab/drivers";
import { commitAll, gitIn } from "../../../checkout";
import { save } from "../../../unit/helpers/compose/folder";
import { cli } from "../../clients/commands";
import { ownAddress } from "../../clients/reader";
import { pageAt } from "../../clients/traffic";
import { Outside } from "../../fixtures/outside";
import { ofItsOwnCluster, type Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { workers } from "../cluster/configs";
import { fromAddress, isSshOpen } from "./other-address";

const ROOT = path.resolve(__dirname, "../../../..");
const SCREEN_LINES = 40;
const ADDRESSES = { ann: "192.0.2.20", annLater: "192.0.2.21", bob: "192.0.2.22", ci: "192.0.2.23" };

const IDLE = { image: "lab/workload:1", command: "httpd -f", stop_signal: "SIGKILL", restart: "always" };
const SERVICES = {
  web: {
    build: "web",
    restart: "always",
    command: [
      "sh",
      "-c",
      "echo $$(cat /app/version) $$PAYMENT_KEY $$DEBUG >/index.html && exec httpd -f -h /",
    ],
    env_file: ["app.env", "db.env"],
    environment: { DEBUG: "${DEBUG:-false}" },
    // The routing mesh needs a kernel with IPVS.
    ports: [{ published: 80, target: 80, mode: "host" }],
  },
  db: { ...IDLE, env_file: "db.env" },
};
const FIRST_ENV = { "app.env": "PAYMENT_KEY=s3cret-old\n", "db.env": "DB_PASSWORD=s3cret-db\n" };
const CURRENT_ENV = { ...FIRST_ENV, "app.env": "PAYMENT_KEY=s3cret-new\n" };

export const TEAM: readonly Scenario[] = [
  ofItsOwnCluster(
    "team: the preview warns of a stale checkout and of other env files, and nobody ends a colleague's access",
    world => releaseTogether(world, { hasWorker: false }),
  ),
  ofItsOwnCluster(
    "team: on a worker, built images are released and rolled back, with the same warnings",
    world => releaseTogether(world, { hasWorker: true }),
  ),
];

function releaseTogether(world: World, { hasWorker }: { hasWorker: boolean }): Promise<void> {
  return Outside.with(world, async outside => {
    const dir = fs.mkdtempSync(path.join(world.dir, "team-"));
    const ann = new Checkout(world, outside, path.join(dir, "Ann"));
    const bob = new Checkout(world, outside, path.join(dir, "Bob"));
    await createProject(world, ann, hasWorker);
    gitIn(dir, "clone", ann.dir, bob.dir);
    bob.prepare();

    await ann.run("pulumi up --yes --skip-preview");
    world.adopt(await ann.run("pulumi stack output --json --show-secrets", { isQuiet: true }));
    await staleCheckout(world, ann, bob);
    if (!hasWorker) await staleCluster(ann, bob);
    await goodRelease(world, bob);
    await unchangedAfterRollback(world, bob);
    await failedRelease(world, bob);
    if (!hasWorker) await access(world, ann, bob);

    await bob.run("pulumi destroy --yes --skip-preview");
    fs.rmSync(dir, { recursive: true });
  });
}

class Checkout {
  public constructor(
    private readonly world: World,
    private readonly outside: Outside,
    public readonly dir: string,
  ) {}

  /** Adds what a clone lacks. */
  public prepare(): void {
    gitIn(this.dir, "config", "user.name", path.basename(this.dir));
    fs.symlinkSync(path.join(ROOT, "node_modules"), path.join(this.dir, "deploy/node_modules"));
    save(this.dir, FIRST_ENV);
  }

  /** Returns a preview in which the manager has responded. On a busy machine, it may miss the time limit. */
  public async answeredPreview(flags = ""): Promise<string> {
    let preview = "";
    await this.world.eventually(300, "the manager to respond to a preview", async () => {
      preview = await this.run(`pulumi preview ${flags}`);
      assert.doesNotMatch(preview, /did not respond/);
    });
    return preview;
  }

  /** Runs `deploy` in a terminal, and answers no. Returns the screen up to the question, as one line. */
  public async declineDeploy(): Promise<string> {
    const screen = await this.run(`export -f digitalocean-swarm; screen=$(mktemp)
      { timeout 600 sh -c "until grep -q yes/no $screen; do sleep 0.2; done"; echo no; } |
        SHELL=/bin/bash script --quiet --flush --command 'digitalocean-swarm deploy' "$screen"
      rm "$screen"`);
    assert.match(screen, /Nothing was changed/);
    return stripVTControlCharacters(screen.slice(0, screen.indexOf("(yes/no)"))).replaceAll(/\s+/g, " ");
  }

  /** Runs a script in the Pulumi project, and returns all that it printed. */
  public async run(script: string, { isQuiet = false } = {}): Promise<string> {
    const command = `digitalocean-swarm() { node ${cli().map(quote).join(" ")} "$@"; }`;
    const { all } = await execa("bash", ["-e", "-c", `${command}\n${script}`], {
      cwd: path.join(this.dir, "deploy"),
      env: {
        ...this.outside.env,
        PULUMI_BACKEND_URL: `file://${path.dirname(this.dir)}`,
        PULUMI_CONFIG_PASSPHRASE: "team",
        PULUMI_SKIP_UPDATE_CHECK: "true",
        PULUMI_STACK: "prod",
        DIGITALOCEAN_API_URL: this.world.lab.endpoint,
        TS_NODE_PROJECT: path.join(ROOT, "tsconfig.json"),
        SSH_AUTH_SOCK: "",
        GITHUB_ACTOR: "",
        CI: "",
      },
      all: true,
      stdin: "ignore",
      killDescendants: true,
      timeout: 20 * 60_000 * this.world.patience,
    });
    if (!isQuiet) this.world.report(`${path.basename(this.dir)}$ ${script}\n${all}\n`);
    assert.doesNotMatch(all, /s3cret/);
    return all;
  }
}

async function createProject(world: World, ann: Checkout, hasWorker: boolean): Promise<void> {
  const options = { typescript: false, nodeargs: cli().slice(0, -1).join(" ") };
  const config = {
    "shop:region": "fra1",
    "shop:managers": { count: 1, image: QUICK_IMAGE, availability: hasWorker ? "drain" : "active" },
    "shop:workers": hasWorker ? workers(1, { image: QUICK_IMAGE }) : {},
    "shop:firewall": { sshFrom: [await ownAddress(world)], publish: ["80/tcp"] },
    "shop:stacks": {
      shop: { compose: "../compose.yaml", build: { repository: "cluster" } },
      blog: { compose: "../blog/compose.yaml" },
    },
  };
  const program = fs.readFileSync(path.join(ROOT, "template/index.js"), "utf8");
  save(ann.dir, {
    ".gitignore": "*.env\n*.dump\nnode_modules\n",
    "compose.yaml": stringify({ services: SERVICES }),
    "blog/compose.yaml": stringify({ services: { pages: IDLE } }),
    "web/Dockerfile": "FROM lab/workload:1\nCOPY . /app\nSTOPSIGNAL SIGKILL\n",
    "web/version": "1",
    "deploy/package.json": "{}",
    "deploy/index.js": program.replace('"digitalocean-swarm"', JSON.stringify(path.join(ROOT, "components"))),
    "deploy/Pulumi.yaml": stringify({ name: "shop", runtime: { name: "nodejs", options } }),
    "deploy/Pulumi.prod.yaml": stringify({ config }),
  });

  gitIn(ann.dir, "init");
  ann.prepare();
  await ann.run(
    `pulumi stack init prod; echo ${world.lab.token} | pulumi config set --secret digitalocean:token`,
  );
  commitAll(ann.dir, "Open the shop");
}

async function page(world: World): Promise<string> {
  const worker = world.nodes.find(({ name }) => name === "worker-0");
  return (await pageAt(`http://${worker?.publicAddress ?? world.output("controlEndpoint")}/`)).trim();
}

async function staleCheckout(world: World, ann: Checkout, bob: Checkout): Promise<void> {
  const services = { ...SERVICES, queue: IDLE };
  save(ann.dir, { ...CURRENT_ENV, "web/version": "2", "compose.yaml": stringify({ services }) });
  const live = commitAll(ann.dir, "Add a queue").slice(0, 7);
  const [preview = "", update = ""] = (await ann.run("pulumi up --yes")).split("Updating (prod)");
  assert.match(preview, /adds queue\s+changes web: image; PAYMENT_KEY from \.\.\/app\.env$/m);
  assert.match(update, /Resources:/);
  assert.doesNotMatch(update, /adds queue|PAYMENT_KEY|deployed values/);
  assert.equal(await page(world), "2 s3cret-new false");

  save(bob.dir, { ".env": "DEBUG=true\n", "web/version": "1-draft", "web/customers.dump": "rows" });
  const stale = await bob.run("pulumi preview");
  assert.match(
    stale,
    /changes web: image; DEBUG from \.\.\/\.env; PAYMENT_KEY from \.\.\/app\.env\s+removes queue/,
  );
  assert.match(stale, /warning: .* deployed values .* uncommitted \.\.\/\.env, \.\.\/app\.env/);
  assert.match(stale, /uncommitted files \(version\) and git-ignored files \(customers\.dump\)/);
  assert.ok(stale.includes(`lacks the live commit ${live} ("Add a queue", released by Ann`), stale);
  // The release and Pulumi's history name the same commit.
  assert.equal((await bob.declineDeploy()).match(/lacks the live commit/g)?.length, 1);

  await bob.run("rm ../.env; git checkout --quiet ..; git pull --quiet; rm ../web/customers.dump");
  save(bob.dir, { "app.env": "PAYMENT_KEY=s3cret-test\n", "db.env": "DB_PASSWORD=s3cret-dev\n" });
  const development = await bob.run("pulumi preview");
  assert.match(development, /changes db: DB_PASSWORD from \.\.\/db\.env$/m);
  assert.match(development, /changes web: DB_PASSWORD from \.\.\/db\.env; PAYMENT_KEY from \.\.\/app\.env$/m);
  assert.doesNotMatch(development, /live commit|removes|is built from/);
}

/** Bob lacks only a commit that has changed the cluster, and no release. */
async function staleCluster(ann: Checkout, bob: Checkout): Promise<void> {
  save(bob.dir, CURRENT_ENV);
  await ann.run("pulumi config set --path 'firewall.sshFrom[1]' 192.0.2.30");
  commitAll(ann.dir, "Let a visitor in");
  assert.doesNotMatch(await ann.run("digitalocean-swarm deploy --yes"), /live commit/);
  const lacksRule = /warning: this checkout lacks the live commit \w+ \("Let a visitor in"/;
  assert.match(await bob.declineDeploy(), new RegExp(`changes Firewall.*${lacksRule.source}`));

  await bob.run("git pull --quiet");
  await ann.run("pulumi config set --path workers.web.count 1");
  await ann.run(`pulumi config set --path workers.web.image ${QUICK_IMAGE}`);
  commitAll(ann.dir, "Add a worker");
  await ann.run("pulumi up --yes --skip-preview");
  const lacksWorker = /warning: this checkout lacks the live commit \w+ \("Add a worker"/;
  assert.match(await bob.declineDeploy(), new RegExp(`DELETES Droplet.*${lacksWorker.source}`));

  await bob.run("pulumi refresh --yes --skip-preview");
  assert.match(await bob.run("! digitalocean-swarm deploy --yes"), /nothing was deployed.*"Add a worker"/);
  await bob.run("git pull --quiet; git revert --no-edit HEAD");
  assert.doesNotMatch(await bob.run("digitalocean-swarm deploy --yes"), /live commit/);
}

async function goodRelease(world: World, bob: Checkout): Promise<void> {
  save(bob.dir, CURRENT_ENV);
  save(bob.dir, { "web/version": "3" });
  commitAll(bob.dir, "Show version 3");
  const [preview = ""] = (await bob.run("pulumi up --yes")).split("Updating (prod)");
  assert.match(preview, /this release\s+changes web: image$/m);
  assert.doesNotMatch(preview, /live commit|uncommitted/);
  // A terminal updates the lines of progress in place.
  assert.ok(preview.slice(preview.indexOf("Diagnostics:")).split("\n").length < SCREEN_LINES, preview);
  assert.equal(await page(world), "3 s3cret-new false");
}

async function unchangedAfterRollback(world: World, bob: Checkout): Promise<void> {
  await bob.run("digitalocean-swarm rollback shop --yes; cp Pulumi.prod.yaml Pulumi.staging.yaml");
  commitAll(bob.dir, "Add staging");

  const preview = await bob.answeredPreview("--expect-no-changes");
  assert.match(preview, /shop stays rolled back to release 2/);
  assert.match(preview, /prod and staging both read the uncommitted \.\.\/app\.env, \.\.\/db\.env/);
  assert.doesNotMatch(preview, /this release/);
  assert.equal(await page(world), "2 s3cret-new false");
}

async function failedRelease(world: World, bob: Checkout): Promise<void> {
  const services = { ...SERVICES, queue: { ...IDLE, command: "false" } };
  save(bob.dir, { "compose.yaml": stringify({ services }) });
  await bob.run("! pulumi up --yes --skip-preview");

  save(bob.dir, FIRST_ENV);
  gitIn(bob.dir, "checkout", ".");
  const preview = await bob.answeredPreview();
  assert.match(preview, /keeps the rollback of shop to release 2/);
  assert.match(
    preview,
    /the last deployment failed.*\s+changes web: PAYMENT_KEY from \S+\s+undoes .* in queue$/m,
  );

  await bob.run("pulumi up --yes --skip-preview");
  assert.equal(await page(world), "2 s3cret-old false");
}

async function access(world: World, ann: Checkout, bob: Checkout): Promise<void> {
  const host = world.output("controlEndpoint");
  const isOpenOnlyTo = async (...expected: string[]) => {
    for (const address of Object.values(ADDRESSES))
      await fromAddress(address, [host], () =>
        world.eventually(60, `the firewall's rule for ${address}`, async () =>
          assert.equal(await isSshOpen(host), expected.includes(address)),
        ),
      );
  };

  await fromAddress(ADDRESSES.ann, [host, world.node("manager-0").publicAddress], async () => {
    for (const command of ["logs web", "status"])
      assert.match(await ann.run(`! digitalocean-swarm ${command}`), /digitalocean-swarm access allow/);

    const [, diagnostics = ""] = (await ann.run("pulumi preview")).split("Diagnostics:");
    assert.equal(diagnostics.match(/could not ask the manager.*access allow/g)?.length, 1);
    assert.match(diagnostics, /lacks the live commit .*released by Bob/);

    await ann.run(`digitalocean-swarm access allow ${ADDRESSES.ann}; digitalocean-swarm logs web`);
  });

  await bob.run(`digitalocean-swarm access allow ${ADDRESSES.bob}`);
  await ann.run(`CI=true GITHUB_ACTOR=Ann digitalocean-swarm access allow ${ADDRESSES.ci}`);
  await isOpenOnlyTo(ADDRESSES.ann, ADDRESSES.bob, ADDRESSES.ci);
  await ann.run(`digitalocean-swarm access allow ${ADDRESSES.annLater}`);
  await isOpenOnlyTo(ADDRESSES.annLater, ADDRESSES.bob, ADDRESSES.ci);

  const workflow = fs.readFileSync(path.join(ROOT, "examples/github-actions/deploy.yaml"), "utf8");
  const [, revoke = ""] = /run: (.* access revoke.*)/.exec(workflow) ?? [];
  await ann.run(`export CI=true GITHUB_ACTOR=Ann STACK=prod; ${revoke}`);
  await isOpenOnlyTo(ADDRESSES.annLater, ADDRESSES.bob);
  await bob.run("digitalocean-swarm access revoke");
  await isOpenOnlyTo();
}
