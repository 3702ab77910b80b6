/** What happens before, during and after the question of `deploy`. */
import * as assert from "node:assert/strict";

import { ask } from "../../../clients/account-api";
import { PASSPHRASE, Reader } from "../../../clients/reader";
import { CTRL_C } from "../../../clients/terminal";
import { Outside } from "../../../fixtures/outside";
import type { Scenario } from "../../../runner/scenario";
import { workerScreens } from "../worker-screens";
import { replacedManager, uploads } from "./manager";
import { deploy, edit, liveVersion, managerOf, onManager, type Project, setUp, withEdit } from "./project";
import { closedTerminal, colleagueDuringQuestion, editDuringQuestion, maskedWords } from "./question";

export const CONFIRMATION: Scenario = {
  name: "confirmation: `deploy` changes nothing before a yes, and then only what it has shown",
  async run(world) {
    await world.destroy();

    await Outside.with(world, outside => {
      const follow = async (reader: Reader) => {
        const project = { world, reader };
        await world.selection.once("project", () => setUp(project));
        await world.selection.runSteps(
          {
            release,
            uploads,
            colleagueDuringQuestion,
            closedTerminal,
            editDuringQuestion,
            maskedWords,
            declined,
            mistake,
            failure,
            // The step `workers` leaves data on the manager, which would prevent the replacement.
            replacedManager,
            workers,
            droplet,
          },
          step => step(project),
        );
      };
      return Reader.begin(world, follow, {
        ...outside.env,
        PULUMI_CONFIG_PASSPHRASE: PASSPHRASE,
        DIGITALOCEAN_TOKEN: world.lab.token,
      });
    });
  },
};

async function snapshot(project: Project): Promise<unknown> {
  const { deployment } = JSON.parse(await project.reader.run("pulumi stack export --show-secrets")) as {
    deployment: { resources: { urn: string; outputs?: object }[] };
  };
  return {
    outputs: Object.fromEntries(deployment.resources.map(({ urn, outputs }) => [urn, outputs])),
    services: await onManager(project, "docker service inspect --format '{{json .Spec}}' shop_web blog_web"),
  };
}

async function declined(project: Project): Promise<void> {
  const before = await snapshot(project);
  await edit(project);

  for (const [answer, ending] of [
    ["no", /GREETING[^]*yes\/no[^]*Nothing was changed\.\s+exit 1/],
    [CTRL_C, /GREETING[^]*yes\/no[^]*interrupted\s+exit 2/],
  ] as const) {
    const screen = await deploy(project, answer, ["preview"]);
    assert.match(screen, ending);
    assert.doesNotMatch(screen, /failed|sent/);
    assert.deepEqual(await snapshot(project), before);
  }
}

async function release(project: Project): Promise<void> {
  const version = await edit(project);
  const [before = "", after = "", ...more] = (await deploy(project, "yes", ["preview", "up"])).split(
    "(yes/no)",
  );

  assert.deepEqual(more, []);
  assert.doesNotMatch(before, /No resource changes/);
  for (const stack of ["shop", "blog"]) {
    assert.ok(before.includes(`${stack}: this release`));
    assert.match(after, new RegExp(`${stack}: Release \\d+ is live`));
    assert.equal(await liveVersion(project, stack), `${version} ${version}`);
  }
  assert.doesNotMatch(after, /exit \d/);
  await project.reader.run("pulumi preview --expect-no-changes");
}

async function mistake(project: Project): Promise<void> {
  await edit(project);
  await withEdit(
    project,
    "Pulumi.dev.yaml",
    "pulumi config set --path stacks.blog.compose typo.yaml",
    async () => {
      const screen = await deploy(project, "yes", ["preview"]);
      assert.match(screen, /error: [^]*typo\.yaml[^]*exit \d/);
      assert.doesNotMatch(screen, /yes\/no/);
    },
  );
}

async function failure(project: Project): Promise<void> {
  const { reader } = project;
  await withEdit(project, "app/compose.yaml", `echo '    entrypoint: ["false"]' >>app/compose.yaml`, () =>
    assert.rejects(reader.run("pulumi up --yes --skip-preview")),
  );
  assert.match(await deploy(project, "yes", ["preview", "up"]), /the last deployment failed[^]*yes\/no/);

  await edit(project);
  const interrupted = await reader.paste("bin/digitalocean-swarm deploy || true", [
    [/deploys web/, CTRL_C, "once"],
  ]);
  assert.match(interrupted, /continues on the manager/);
  // Pulumi may still have finished the running deployments, so the preview need not show a release.
  assert.match(await deploy(project, "no", ["preview"]), /yes\/no/);
}

function workers({ reader }: Project): Promise<void> {
  return workerScreens(reader);
}

async function droplet(project: Project): Promise<void> {
  const { world, reader } = project;
  await reader.configure({ deletionProtection: false });
  await reader.run("bin/digitalocean-swarm deploy --yes");

  const tag = await reader.run("pulumi stack output tag");
  const list = () => ask<{ droplets: { id: number }[] }>(world, "GET", `droplets?tag_name=${tag}`);
  await world.lab.deleteDroplet(await managerOf(world));
  await world.eventually(120, "the manager to be deleted", async () =>
    assert.deepEqual((await list()).droplets, []),
  );

  const screen = await deploy(project, "no", ["preview"]);
  assert.match(screen, /no\s+manager\s+of\s+the\s+swarm\s+is\s+running[^]*exit \d/);
  assert.doesNotMatch(screen, /yes\/no/);
}
