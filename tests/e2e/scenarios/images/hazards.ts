/** The program's refusals of leaks and of old code, with real builds and a real manager. */
import * as assert from "node:assert/strict";
import { randomBytes } from "node:crypto";

import { execa } from "execa";

import { command } from "../../clients/commands";
import { ownAddress } from "../../clients/reader";
import { BuiltApp } from "../../fixtures/built-app";
import { inContainer } from "../../fixtures/data";
import { Outside } from "../../fixtures/outside";
import { ofItsOwnCluster } from "../../runner/scenario";
import { managers } from "../cluster/configs";

const MAIL_KEY = "made-up-4f9a2c71d0";
const MESSAGES = [/copies src\/\.env into the image/, /new code never runs/, /SECRET_KEY is a sample/];
const UNSAFE = { volumes: ["code:/src"], environment: { SECRET_KEY: "change-me" } };

export const HAZARDS = ofItsOwnCluster(
  "hazards: a secret in an image, a sample key and a volume over the code are refused, except in a restore",
  world =>
    Outside.with(world, async outside => {
      const firewall = { sshFrom: [await ownAddress(world)], publish: ["80/tcp"] };
      const cluster = { managers: managers(1), workers: {}, firewall };
      await world.up({ ...cluster, imageStore: true });

      const app = new BuiltApp(world, outside, { ...cluster, imageStore: true });
      app.write({ "web/src/.env": `MAIL_KEY=${MAIL_KEY}\n`, "web/src/app.js": "" });
      await refusedUnlessRestored(app);
      await afterSafeEdits(app);
      await afterConsent(app);
    }),
);

function compose(app: BuiltApp, web: object): void {
  const ports = [{ published: 80, target: 80, mode: "host" }];
  const services = { web: { build: "web", restart: "always", ports, ...web } };
  app.compose({ services, volumes: { code: null } });
}

const labelled = (labels: object) => ({ deploy: { labels } });

async function refusedUnlessRestored(app: BuiltApp): Promise<void> {
  const { world } = app;
  compose(app, UNSAFE);
  const refusal = await app.upFails();
  assert.match(refusal, /3 errors in the arguments/);
  assert.doesNotMatch(refusal, new RegExp(`building web|could not ask|${MAIL_KEY}`));
  assert.equal(await world.onControl("docker service ls --quiet"), "");

  const { stdout: input } = await execa("tar", ["-cC", `${world.dir}/built/web/src`, "version"], {
    encoding: "buffer",
  });
  await command(world, "volumes import shop_code", 0, { input });
  const restored = await app.up();
  for (const message of MESSAGES) assert.match(restored, message);
  await app.servesLatest();
  assert.match(
    await command(world, "status"),
    /^Warning: stack shop: .*SECRET_KEY is a sample[^]*Nothing else is wrong/m,
  );
}

async function afterSafeEdits(app: BuiltApp): Promise<void> {
  app.write({ "web/.dockerignore": "src/.env\n" });
  app.edit();
  const environment = { SECRET_KEY: randomBytes(32).toString("hex") };
  compose(app, { environment, ...labelled({ "digitalocean-swarm.unmount": "code" }) });

  const log = await app.up();
  for (const message of MESSAGES) assert.doesNotMatch(log, message);
  await app.servesLatest();
  assert.equal(await inContainer(app.world, "shop_web", "ls -A /src"), "app.js\nversion");
  assert.doesNotMatch(await command(app.world, "status"), /SECRET_KEY/);
}

async function afterConsent(app: BuiltApp): Promise<void> {
  // Without this release, the next one would revert the last one, which is never refused.
  app.edit();
  await app.up();

  app.write({ "web/.dockerignore": "" });
  compose(app, { volumes: UNSAFE.volumes });
  assert.match(await app.upFails(), /2 errors in the arguments/);

  app.write({ "web/.dockerignore": "!src/.env\n" });
  compose(app, { volumes: UNSAFE.volumes, ...labelled({ "digitalocean-swarm.allow-old-code": "/src" }) });
  const log = await app.up();
  for (const message of MESSAGES) assert.doesNotMatch(log, message);
}
