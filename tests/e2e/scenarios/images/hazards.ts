/** The program's refusal of a secret in an image, with a real build. tests/unit/applications/stack has the other hazards. */
import * as assert from "node:assert/strict";

import { ownAddress } from "../../clients/reader";
import { BuiltApp } from "../../fixtures/built-app";
import { inContainer } from "../../fixtures/data";
import { Outside } from "../../fixtures/outside";
import { ofItsOwnCluster } from "../../runner/scenario";
import { managers } from "../cluster/configs";

const MAIL_KEY = "made-up-4f9a2c71d0";
const LEAK = /copies src\/\.env into the image/;

export const HAZARDS = ofItsOwnCluster(
  "hazards: a secret in an image is refused before the build, and the advised edit keeps it out of the image",
  world =>
    Outside.with(world, async outside => {
      const firewall = { sshFrom: [await ownAddress(world)], publish: ["80/tcp"] };
      const cluster = { managers: managers(1), workers: {}, firewall, imageStore: true };
      await world.up(cluster);

      const app = new BuiltApp(world, outside, cluster);
      const ports = [{ published: 80, target: 80, mode: "host" }];
      app.compose({ services: { web: { build: "web", restart: "always", ports } } });
      app.write({ "web/src/.env": `MAIL_KEY=${MAIL_KEY}\n`, "web/src/app.js": "" });
      const refusal = await app.upFails();
      assert.match(refusal, LEAK);
      assert.doesNotMatch(refusal, new RegExp(`building web|could not ask|${MAIL_KEY}`));
      assert.equal(await world.onControl("docker service ls --quiet"), "");

      app.write({ "web/.dockerignore": "src/.env\n" });
      assert.doesNotMatch(await app.up(), LEAK);
      await app.servesLatest();
      assert.equal(await inContainer(world, "shop_web", "ls -A /src"), "app.js\nversion");
    }),
);
