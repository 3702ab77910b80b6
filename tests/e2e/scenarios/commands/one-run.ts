/** When `deploy` asks during its update, and when it runs a preview first. */
import * as assert from "node:assert/strict";

import { isOfRelease } from "../../../../components/last-state/cluster-hash";
import { ask } from "../../clients/account-api";
import { provideProxy } from "../../clients/https";
import { PASSPHRASE, Reader } from "../../clients/reader";
import { CTRL_C } from "../../clients/terminal";
import { Outside } from "../../fixtures/outside";
import type { Scenario } from "../../runner/scenario";
import { workerScreens } from "../../workers/screens";
import { lostConnection, replacedManager, uploads } from "./one-run-manager";
import {
  deploy,
  edit,
  lastRuns,
  liveVersion,
  managerOf,
  onManager,
  type Project,
  setUp,
  withEdit,
} from "./one-run-project";
import { closedTerminal, editDuringQuestion, maskedWords } from "./one-run-question";

export const ONE_RUN: Scenario = {
  name: "one run: `deploy` asks during an ordinary release, and previews in every doubtful case",
  async run(world) {
    await world.destroy();
    await provideProxy(world, /manager/);
    await world.selection.once("domain", () => ask(world, "POST", "domains", { name: "example.org" }));

    await Outside.with(world, outside => {
      const follow = async (reader: Reader) => {
        const project = { world, reader, outside };
        await world.selection.once("project", () => setUp(project));
        await world.selection.runSteps(
          {
            release,
            uploads,
            lostConnection,
            account,
            closedTerminal,
            editDuringQuestion,
            maskedWords,
            declined,
            mistake,
            settings,
            state,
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
    await ask(world, "DELETE", "domains/example.org");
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

  for (const answer of ["no", CTRL_C]) {
    await project.outside.calls();
    const screen = await deploy(project, answer, ["up"]);
    assert.match(screen, /GREETING[^]*yes\/no[^]*Nothing was changed\.\s+exit 1/);
    assert.doesNotMatch(screen, /error|failed|sent/);
    assert.ok((await project.outside.calls()).includes("buildx build"), "no build began before the answer");
    assert.deepEqual(await snapshot(project), before);
  }
}

async function release(project: Project): Promise<void> {
  const version = await edit(project);
  const [before = "", after = "", ...more] = (await deploy(project, "yes", ["up"])).split("(yes/no)");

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

/** Returns the resources outside the releases that a full preview would change. */
async function otherChanges({ reader }: Project): Promise<string[]> {
  const { steps } = JSON.parse(await reader.run("pulumi preview --json")) as {
    steps: { op: string; urn: string }[];
  };
  return steps.filter(({ op, urn }) => op !== "same" && !isOfRelease(urn)).map(({ urn }) => urn);
}

/** Whatever has happened in the account, `deploy` skips its preview only if that preview would add no change. */
async function account(project: Project): Promise<void> {
  const { world } = project;
  const faults = {
    "the certificate cannot be read": () =>
      world.lab.setFault({ method: "GET", path: "certificates", status: 403, times: 100 }),
    "the certificate has failed": () => world.lab.behave({ certificatesFail: true }),
  };

  await edit(project);
  for (const [fault, inject] of Object.entries(faults)) {
    await inject();
    await deploy(project, "no");
    if (!(await lastRuns(project)).includes("preview"))
      assert.deepEqual(await otherChanges(project), [], fault);
    await world.lab.clearFaults();
    await world.lab.behaveAsUsual();
  }

  assert.match(await deploy(project, "yes"), /REPLACES Certificate ingress[^]*yes\/no/);
  const { certificates } = await ask<{ certificates: { state: string }[] }>(world, "GET", "certificates");
  assert.deepEqual(
    certificates.map(({ state }) => state),
    ["verified"],
  );
}

/** The valid stack must not wait for a question that never comes. */
async function mistake(project: Project): Promise<void> {
  await edit(project);
  await withEdit(
    project,
    "Pulumi.dev.yaml",
    "pulumi config set --path stacks.blog.compose typo.yaml",
    async () => {
      const screen = await deploy(project, "yes", ["up"]);
      assert.match(screen, /error: [^]*typo\.yaml[^]*exit \d/);
      assert.doesNotMatch(screen, /yes\/no/);
    },
  );
}

async function settings(project: Project): Promise<void> {
  await edit(project);
  const configure = "pulumi config set --path";
  const tag = `echo 'new (require("@pulumi/digitalocean").Tag)("mine");' >>index.ts`;

  for (const [file, command, change] of [
    ["Pulumi.dev.yaml", `${configure} 'firewall.publish[0]' 81/tcp`, "changes Firewall"],
    ["Pulumi.dev.yaml", `${configure} 'ingress.records[1]' blog`, "creates DnsRecord"],
    ["Pulumi.dev.yaml", `${configure} digitalocean:httpRetryMax 7`, "this release"],
    ["package-lock.json", "echo >>package-lock.json", "this release"],
    ["index.ts", tag, "creates Tag mine"],
  ] as const)
    await withEdit(project, file, command, async () =>
      assert.match(await deploy(project, "no", ["preview"]), new RegExp(`${change}[^]*yes/no`)),
    );
}

/** Another checkout has changed the cluster, so the files of this checkout give no hint. */
async function state(project: Project): Promise<void> {
  await withEdit(
    project,
    "Pulumi.dev.yaml",
    "pulumi config set --path 'firewall.publish[0]' 81/tcp",
    async () => {
      await project.reader.run("pulumi up --yes --skip-preview --target '**Firewall::swarm'");
    },
  );
  assert.match(await deploy(project, "yes", ["up", "preview", "up"]), /changes Firewall[^]*yes\/no/);
}

async function failure(project: Project): Promise<void> {
  const { reader } = project;
  await withEdit(project, "app/compose.yaml", `echo '    entrypoint: ["false"]' >>app/compose.yaml`, () =>
    assert.rejects(reader.run("pulumi up --yes --skip-preview")),
  );
  assert.match(
    await deploy(project, "yes", ["up", "preview", "up"]),
    /the last deployment failed[^]*yes\/no/,
  );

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

  const screen = await deploy(project, "no", ["up", "preview"]);
  assert.match(screen, /no\s+manager\s+of\s+the\s+swarm\s+is\s+running[^]*exit \d/);
  assert.doesNotMatch(screen, /yes\/no/);
}
