/** The project of the short gate: a site with a database, on one manager and one worker. */
import * as assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import * as path from "node:path";

import { quote } from "../../../components/common/quote";
import { QUICK_IMAGE } from "../../../lab/drivers/quick-image";
import { pack } from "../../package/consumer";
import { checkOut, RELEASED } from "../../upgrade/released-program";
import { ask } from "../clients/account-api";
import { pageOf, provideProxy, PROXY, type Site } from "../clients/https";
import { Reader } from "../clients/reader";
import { FIRST_PASSWORD, trusting } from "../fixtures/first-example";
import { type Ping, withHeartbeat } from "../fixtures/heartbeat";
import { DOMAIN } from "../fixtures/ingress-app/app";
import { Outside } from "../fixtures/outside";
import { awaiting, provide } from "../fixtures/public-images/images";
import { Storage } from "../fixtures/storage";
import type { World } from "../runner/world";

export const LAST_RELEASE = RELEASED.at(-1) ?? assert.fail();

/** What the shop's owner has outside the cluster. */
interface Surroundings {
  readonly outside: Outside;
  readonly storage: Storage;
  readonly pingUrl: string;
  readonly pings: readonly Ping[];
}

export class Shop {
  private constructor(
    public readonly world: World,
    public readonly reader: Reader,
    public readonly surroundings: Surroundings,
  ) {}

  /** Starts the builder, the bucket and the receiver of alerts, and calls `act` with a shop that has no project yet. */
  public static async with(world: World, act: (shop: Shop) => Promise<void>): Promise<void> {
    await provideProxy(world, /manager/);
    await provide(world, "postgres", "17", /manager|worker/);
    await world.selection.once("domain", () => ask(world, "POST", "domains", { name: DOMAIN }));

    await Storage.with(world, storage =>
      withHeartbeat(world, (pingUrl, pings) =>
        Outside.with(world, async outside => {
          const surroundings = { outside, storage, pingUrl, pings };
          const env = await outside.visitorEnvironment();
          const trustingEnv = await trusting(world, await outside.root(), env);
          await Reader.begin(world, reader => act(new Shop(world, reader, surroundings)), trustingEnv);
        }),
      ),
    );
    await ask(world, "DELETE", `domains/${DOMAIN}`);
  }

  /** Writes the application, and runs `init` of the last release, which packs that release and installs it in the project. */
  public async initWithLastRelease(): Promise<void> {
    const { world, reader } = this;
    const { outside, storage, pingUrl } = this.surroundings;
    const released = path.join(world.dir, "released");
    checkOut(LAST_RELEASE, released);

    await reader.enter("../shop");
    await reader.run(`cp -R ${quote(path.join(__dirname, "shop"))}/. .`);
    await reader.save("VERSION", "first");
    await reader.save("app.env", "GREETING=hello\n");
    await reader.save("db.env", `POSTGRES_PASSWORD=${FIRST_PASSWORD}\n`);
    await reader.save(".dockerignore", "*.env\ncompose.yaml\n");

    const { bucket, endpoint, accessKeyId, secretAccessKey, password } = storage.forVolumes;
    const cli = `node --require ${released}/node_modules/ts-node/register/transpile-only ${released}/commands/cli.ts`;
    await reader.run(`
      export DIGITALOCEAN_TOKEN=${world.lab.token} ALERTS_URL=${pingUrl} TS_NODE_PROJECT=${released}/tsconfig.json
      export BACKUP_SECRET_ACCESS_KEY=${secretAccessKey} BACKUP_PASSWORD=${quote(password)}
      ${cli} init --yes --no-deletion-protection --backup-bucket ${bucket} --backup-endpoint ${endpoint} --backup-access-key ${accessKeyId}`);

    await reader.enter("deploy");
    await reader.run(`ln -s "$PWD/node_modules/.bin/digitalocean-swarm" "$npm_config_prefix/bin"`);
    // As the comment in that file says, the program then exports the join tokens too.
    await reader.run("sed -i 's/{ briefOutputs: true }//' index.js");
    await reader.configure(
      {
        // In the lab, this image has Docker already.
        "managers.image": QUICK_IMAGE,
        "managers.cloudInit": storage.cloudInit(awaiting(...PROXY, "postgres:17")),
        workers: {
          worker: { count: 1, image: QUICK_IMAGE, cloudInit: storage.cloudInit(awaiting("postgres:17")) },
        },
        "ingress.letsEncrypt": outside.letsEncrypt,
      },
      "prod",
    );
  }

  /** Packs the working tree, and installs it in the project, as the manual does for an upgrade. */
  public async installCurrentPackage(): Promise<void> {
    const { file } = await pack(this.world.dir);
    await this.reader.run(`cp ${quote(file)} . && npm install --no-audit ./${path.basename(file)}`);
    await this.reader.assertInstalled(file);
  }

  /** Runs a command as `Reader.swarm` does, and also asserts that the command prints no secret. */
  public async swarm(line: string, status = 0): Promise<string> {
    const printed = await this.reader.swarm(line, status);
    for (const secret of [FIRST_PASSWORD, "PRIVATE KEY", "SWMTKN"])
      assert.ok(!printed.includes(secret), `digitalocean-swarm ${line} has printed ${secret}`);
    return printed;
  }

  /** Changes the application's source, and returns the new version's name. */
  public async editSource(prefix: string): Promise<string> {
    const version = `${prefix}-${randomBytes(3).toString("hex")}`;
    await this.reader.save("../VERSION", version);
    return version;
  }

  /** Releases a new version of the application, and returns its name. */
  public async release(): Promise<string> {
    const version = await this.editSource("good");
    await this.swarm("deploy --yes");
    return version;
  }

  public async site(): Promise<Site> {
    const ca = await this.surroundings.outside.root();
    return { name: `shop.${DOMAIN}`, address: this.world.output("ingressAddress"), ca };
  }

  /** Returns what a visitor sees over HTTPS. */
  public async page(): Promise<{ version: string; greeting: string }> {
    const [version = "", greeting = ""] = (await pageOf(await this.site())).split(" ");
    return { version, greeting };
  }

  /** Returns the IDs of all tasks of these services, including the tasks that have ended. */
  public async tasks(services: string): Promise<string[]> {
    const ids = await this.world.onControl(`docker service ps --quiet ${services}`);
    assert.notEqual(ids, "", `there is no task of ${services}`);
    return ids.split("\n").sort();
  }

  public sql(statement: string): Promise<string> {
    return this.reader.run(
      `digitalocean-swarm exec db psql --username postgres --tuples-only --no-align --command ${quote(statement)}`,
    );
  }
}
