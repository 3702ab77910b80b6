/** The steps of the scenario "confirmation:" in which the manager lacks what an earlier release has left there. */
import * as assert from "node:assert/strict";

import { say } from "../../../runner/make-world";
import { deploy, edit, lastRuns, liveVersion, onManager, type Project } from "./project";
import { ANSWER_YES, whileAsking } from "./question";

const SCRIPTS = "/root/swarm-stacks";
const IMAGES = "/var/lib/digitalocean-swarm-images";
const DELETE_BOTH = `rm -rf ${SCRIPTS}; find ${IMAGES} -mindepth 2 ! -type d -delete`;
const SENT = /built web, and sent/;

async function changeVariable({ reader }: Project, value = `v${Date.now()}`): Promise<string> {
  await reader.configure({ "stacks.shop.variables.GREETING": value });
  return value;
}

async function assertLive(project: Project, value: string): Promise<void> {
  assert.equal((await liveVersion(project, "shop")).split(" ")[0], value);
}

const timeOfUpload = (project: Project): Promise<string> =>
  onManager(project, `stat --format %y ${SCRIPTS}/shop/scripts.tar`);

/** Runs `deploy`, runs a command on the manager while `deploy` asks, and then answers yes. Returns the screen. */
async function answerAfter(project: Project, command: string): Promise<string> {
  const { reader, world } = project;
  await reader.run("rm -f ../asking ../done");
  const interfere = async () => {
    await world.eventually(300, "the question", () => reader.run("test -e ../asking"));
    await onManager(project, command).finally(() => reader.run("touch ../done"));
  };

  const waitForCommand = "touch ../asking; timeout 300 sh -c 'until [ -e ../done ]; do sleep 0.2; done'";
  const [screen] = await Promise.all([whileAsking(project, `${waitForCommand}; ${ANSWER_YES}`), interfere()]);
  assert.deepEqual(await lastRuns(project), ["preview", "up"]);
  assert.match(screen, /shop: Release \d+ is live/);
  return screen;
}

/** A release uploads the scripts and the image only if the manager lacks them, and only after a yes. */
export async function uploads(project: Project): Promise<void> {
  const { reader } = project;
  const first = await changeVariable(project);
  await onManager(project, DELETE_BOTH);
  const contents = `find ${SCRIPTS} ${IMAGES} -mindepth 2; docker service inspect --format '{{json .Spec}}' shop_web`;
  const before = await onManager(project, contents);
  assert.match(await deploy(project, "no", ["preview"]), /Nothing was changed/);
  assert.equal(await onManager(project, contents), before);

  assert.match(await deploy(project, "yes", ["preview", "up"]), SENT);
  await assertLive(project, first);

  const times = [await timeOfUpload(project)];
  const second = await changeVariable(project);
  assert.doesNotMatch(await deploy(project, "yes", ["preview", "up"]), SENT);
  await assertLive(project, second);
  times.push(await timeOfUpload(project));
  const third = await changeVariable(project);
  await reader.run("bin/digitalocean-swarm deploy --yes");
  await assertLive(project, third);
  times.push(await timeOfUpload(project));
  say(`the scripts were uploaded at ${times.join(", ")}`);
  // If an overloaded manager responds too late, one of the releases rightly uploads the scripts.
  assert.ok(new Set(times).size < times.length, "each release has uploaded the scripts");
  await reader.run("pulumi preview --expect-no-changes");

  // The first value has the same trigger as the last upload.
  await changeVariable(project, first);
  assert.match(await answerAfter(project, DELETE_BOTH), SENT);
  await assertLive(project, first);
}

/** The update begins while the address still leads to the old manager, which has the scripts and the image. */
export async function replacedManager(project: Project): Promise<void> {
  const { reader } = project;
  await edit(project);
  await reader.run("bin/digitalocean-swarm deploy --yes");

  const withReplacement = await changeVariable(project);
  await reader.configure({ "managers.revision": "b" });
  await reader.run("bin/digitalocean-swarm deploy --yes");
  assert.match(await onManager(project, "hostname"), /manager-0-b/);
  await assertLive(project, withReplacement);

  // The new manager has never had the scripts of this unchanged stack.
  await reader.configure({ "stacks.blog.variables.GREETING": withReplacement });
  await deploy(project, "yes");
  assert.equal((await liveVersion(project, "blog")).split(" ")[0], withReplacement);
}
