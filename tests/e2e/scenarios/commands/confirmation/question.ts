/** The steps of the scenario "confirmation:" in which something interferes with the question of `deploy`. */
import * as assert from "node:assert/strict";
import { stripVTControlCharacters } from "node:util";

import { say } from "../../../runner/make-world";
import { deploy, edit, lastRuns, liveVersion, type Project, withEdit } from "./project";

export const ANSWER_YES = "echo yes >../keys";
const AWAIT_SECOND_QUESTION = `timeout 600 sh -c 'until [ "$(grep -c yes/no ../screen)" = 2 ]; do sleep 0.2; done'`;

/**
 * Runs `deploy` in a terminal of its own, and runs `commands` while it asks. In them, `$terminal` is the
 * terminal's process. Returns the screen and stderr once `deploy` has ended, without their line breaks.
 */
export async function whileAsking({ reader }: Project, commands: string): Promise<string> {
  const screen = await reader.run(`rm -f runs ../keys ../screen; mkfifo ../keys
    script --quiet --flush --command 'flock ../running bin/digitalocean-swarm deploy 2>../errors' ../screen <>../keys >/dev/null &
    terminal=$!
    timeout 600 sh -c 'until grep -qs yes/no ../screen; do sleep 0.2; done'
    { ${commands}; } >&2
    flock --timeout 900 ../running true
    wait $terminal || true
    cat ../screen ../errors`);
  say(screen);
  return stripVTControlCharacters(screen).replaceAll(/\s+/g, " ");
}

export async function closedTerminal(project: Project): Promise<void> {
  await edit(project);
  const screen = await whileAsking(project, "kill -KILL $terminal");

  assert.deepEqual(await lastRuns(project), ["preview"]);
  assert.doesNotMatch(screen, /EIO|Assertion/);
  assert.match(await deploy(project, "no", ["preview"]), /yes\/no/);
}

export async function editDuringQuestion(project: Project): Promise<void> {
  const shown = await edit(project);
  const screen = await whileAsking(
    project,
    `echo '# edited' >>app/compose.yaml; echo later | bin/digitalocean-swarm env set GREETING --in shop
    ${ANSWER_YES}; ${AWAIT_SECOND_QUESTION}; ${ANSWER_YES}`,
  );

  assert.match(screen, /Pulumi.dev.yaml, app\/compose.yaml changed after .* shop: this release .*yes\/no/);
  assert.deepEqual(await lastRuns(project), ["preview", "preview", "up"]);
  assert.equal(await liveVersion(project, "shop"), `later ${shown}`);
}

/** The colleague has the same files, but another configuration. */
export async function colleagueDuringQuestion(project: Project): Promise<void> {
  const version = await edit(project);
  const theirs = "--config-file ../theirs.yaml";
  const screen = await whileAsking(
    project,
    `cp Pulumi.dev.yaml ../theirs.yaml
    pulumi config set-all ${theirs} --path --plaintext 'firewall.publish[0]=81/tcp' --plaintext stacks.shop.variables.GREETING=faulty
    pulumi up ${theirs} --yes --skip-preview
    ${ANSWER_YES}; ${AWAIT_SECOND_QUESTION}; echo no >../keys`,
  );

  const [first = "", second = ""] = screen.split("(yes/no)");
  assert.doesNotMatch(first, /Firewall/);
  assert.match(second, /The Pulumi stack was updated .* changes Firewall/);
  assert.equal(await liveVersion(project, "shop"), `faulty ${version}`);

  // The state still has the colleague's release, so the revert is deployed.
  assert.match(await deploy(project, "yes", ["preview", "up"]), /changed Firewall/);
  assert.equal(await liveVersion(project, "shop"), `${version} ${version}`);
}

/** Pulumi masks the value of each secret in all messages. */
export async function maskedWords(project: Project): Promise<void> {
  const words = ["error", "warning", "result", "preview", "stack", "blog", "web"];
  const secrets = words.map(word => `--secret=stacks.shop.environment.web.${word}=${word}`).join(" ");

  await withEdit(project, "Pulumi.dev.yaml", `pulumi config set-all --path ${secrets}`, async () => {
    await withEdit(
      project,
      "app/compose.yaml",
      `echo '    entrypoint: ["false"]' >>app/compose.yaml`,
      async () => {
        const screen = await deploy(project, "yes", ["preview", "up"]);
        assert.match(screen, /^error: shop: the deployment failed/m);
        assert.match(screen, /^blog: The deployment failed.*\s+shop: The deployment failed.*\s+exit \d/m);
        assert.doesNotMatch(screen, /deploy-stack\.py|result is unknown|not deployed/i);
      },
    );
  });
  assert.match(await deploy(project, "yes", ["preview", "up"]), /blog: .*\s+shop: .*\s+Done/);
}
