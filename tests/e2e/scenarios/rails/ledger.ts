/** The Rails application in fixtures/rails-app, as its team and its visitors use it. */
import * as assert from "node:assert/strict";
import * as path from "node:path";

import { quote } from "../../../../components/common/quote";
import { pack } from "../../../package/consumer";
import { ask } from "../../clients/account-api";
import { pageOf, provideProxy, PROXY, type Site } from "../../clients/https";
import { blockOf, PASSPHRASE, Reader } from "../../clients/reader";
import { trusting } from "../../fixtures/first-example";
import { post, visit } from "../../fixtures/ingress-app/app";
import { Outside } from "../../fixtures/outside";
import { awaiting, provide } from "../../fixtures/public-images/images";
import type { World } from "../../runner/world";
import { provideVirtualIps } from "../releases/virtual-ips";

const FILES = path.join(__dirname, "../../fixtures/rails-app");
const HOST = "ledger.example.org";
const VIEW = "../app/views/notes/index.html.erb";
const STYLES = "../app/assets/stylesheets/application.css";
/** Long enough for a release, which builds an image and boots Rails several times. */
export const RELEASE_SECONDS = 900;

export class Ledger {
  private constructor(
    public readonly world: World,
    public readonly reader: Reader,
    public readonly outside: Outside,
    public readonly site: Site,
  ) {}

  /** Deploys the application with the proposals of `init`, and calls `act`. */
  public static async with(world: World, act: (ledger: Ledger) => Promise<void>): Promise<void> {
    await provideProxy(world, /manager/);
    await provideVirtualIps(world);
    await provide(world, "postgres", "17", /manager|outside/);
    await provide(world, "redis", "7", /manager/);
    await provide(world, "ruby", "3.3-slim", /outside/);
    await world.selection.once("domain", () => ask(world, "POST", "domains", { name: "example.org" }));
    await Outside.with(world, async outside => {
      const ca = await outside.root();
      const work = async (reader: Reader) => {
        await world.selection.once("ledger", () => firstDeployment(world, reader, outside));
        const site = { name: HOST, address: await reader.run("pulumi stack output ingressAddress"), ca };
        await world.eventually(120, "the page", () => pageOf(site));
        await reader.paste(`export PULUMI_CONFIG_PASSPHRASE=${quote(PASSPHRASE)}`);
        await act(new Ledger(world, reader, outside, site));
      };
      await Reader.begin(world, work, await trusting(world, ca, await outside.visitorEnvironment()));
    });
    await ask(world, "DELETE", "domains/example.org");
  }

  /** Gives the page and its style sheet a new version, and returns that version. Deploys nothing. */
  public async edit(): Promise<string> {
    const version = `v${Number(/Ledger v(\d+)/.exec(await this.reader.run(`cat ${VIEW}`))?.[1]) + 1}`;
    await this.reader.run(`sed -i -E 's/\\bv[0-9]+\\b/${version}/' ${VIEW} ${STYLES}`);
    return version;
  }

  /** Runs `act` while the checkout has a typo that makes the page respond with 500. */
  public async withTypo(act: () => Promise<void>): Promise<void> {
    await this.reader.run(`sed -i s/n.body/n.bdoy/ ${VIEW}`);
    await act().finally(() => this.reader.run(`sed -i s/n.bdoy/n.body/ ${VIEW}`));
  }

  /** Loads the page and its style sheet as a browser does, and returns their version. */
  public async browse(): Promise<string> {
    const page = await pageOf(this.site);
    const [, version = ""] = /Ledger (v\d+)/.exec(page) ?? [];
    const [, styles] = /href="(\/assets\/[^"]+)"/.exec(page) ?? [];
    assert.match(
      await visit(this.site, styles),
      new RegExp(`^200 /\\* ${version} `),
      `${version}: ${styles}`,
    );
    return version;
  }

  public async addNote(body: string): Promise<void> {
    assert.match(await post(this.site, `/notes?body=${encodeURIComponent(body)}`), /^200 /);
  }

  public async count(note: string): Promise<number> {
    return (await pageOf(this.site)).split(` ${note}</p>`).length - 1;
  }

  public async awaitNote(note: string, seconds = 120): Promise<void> {
    await this.world.eventually(seconds, `the note "${note}"`, async () => assert.ok(await this.count(note)));
  }

  /** Runs `act` while a job runs, and asserts that the job then finishes without having started again. */
  public async duringJob(name: string, seconds: number, act: () => Promise<void>): Promise<void> {
    assert.match(await post(this.site, `/notes?job=${name}&seconds=${seconds}`), /^200 /);
    await this.awaitNote(`${name} started`);
    await act().finally(() => this.addNote(`${name} may end`));
    await this.awaitNote(`${name} finished`, seconds + 120);
    assert.equal(await this.count(`${name} started`), 1, "the job has started again");
  }
}

async function firstDeployment(world: World, reader: Reader, outside: Outside): Promise<void> {
  const { file } = await pack(world.dir);
  await reader.enter("../ledger");
  await reader.run(`cp -R ${FILES}/. . && git init --quiet && git add --all
    git -c user.name=test -c user.email=test@example.org commit --quiet --message ledger`);
  const [install = ""] = blockOf("README.md", "digitalocean-swarm init").split("\n");
  await reader.paste(install.replace("SOURCE", file));
  await reader.run(
    `DIGITALOCEAN_TOKEN=${world.lab.token} digitalocean-swarm init --yes --no-deletion-protection --domain ${HOST} --state file://~`,
  );
  await reader.enter("deploy");

  const lab = {
    // The lab's image of this name already has Docker.
    "managers.image": "ubuntu-24-04-x64",
    "managers.cloudInit": awaiting(...PROXY, "postgres:17", "redis:7"),
    "ingress.letsEncrypt": outside.letsEncrypt,
  };
  await reader.configure(lab, "prod");
  await world.eventually(600, "the base image", () => outside.run("docker image inspect ruby:3.3-slim"));
  await reader.swarm("deploy --yes");
}
