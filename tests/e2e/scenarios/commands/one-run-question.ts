/** The steps of the scenario "one run:" in which something interferes with the question of `deploy`. */
import * as assert from "node:assert/strict";
import { stripVTControlCharacters } from "node:util";

import { say } from "../../runner/make-world";
import { deploy, edit, lastRuns, liveVersion, type Project, withEdit } from "./one-run-project";

export const ANSWER_YES = "echo yes >../keys";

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

  assert.deepEqual(await lastRuns(project), ["up"]);
  assert.doesNotMatch(screen, /EIO|Assertion/);
  assert.match(await deploy(project, "no", ["up"]), /yes\/no/);
}

export async function editDuringQuestion(project: Project): Promise<void> {
  const change = (value: string) =>
    `echo '# ${value}' >>app/compose.yaml; echo ${value} | bin/digitalocean-swarm env set GREETING --in shop; ${ANSWER_YES}`;
  const changed = "Pulumi.dev.yaml, app/compose.yaml changed after .* This deployment";

  const shown = await edit(project);
  assert.match(
    await whileAsking(project, change("first")),
    new RegExp(`${changed} does not include that change`),
  );
  assert.deepEqual(await lastRuns(project), ["up"]);
  assert.equal(await liveVersion(project, "shop"), `${shown} ${shown}`);

  await project.reader.run('rm -r "$XDG_CACHE_HOME/digitalocean-swarm/updates"');
  assert.match(await whileAsking(project, change("second")), new RegExp(`${changed} includes that change`));
  assert.deepEqual(await lastRuns(project), ["preview", "up"]);
  assert.equal(await liveVersion(project, "shop"), `second ${shown}`);
}

/** Pulumi masks the value of each secret in all messages. */
export async function maskedWords(project: Project): Promise<void> {
  const words = ["error", "warning", "result", "question", "preview", "stack", "blog", "web"];
  const secrets = words.map(word => `--secret=stacks.shop.environment.web.${word}=${word}`).join(" ");

  await withEdit(project, "Pulumi.dev.yaml", `pulumi config set-all --path ${secrets}`, async () => {
    await withEdit(
      project,
      "app/compose.yaml",
      `echo '    entrypoint: ["false"]' >>app/compose.yaml`,
      async () => {
        const screen = await deploy(project, "yes", ["up"]);
        assert.match(screen, /^error: shop: the deployment failed/m);
        assert.match(screen, /^blog: The deployment failed.*\s+shop: The deployment failed.*\s+exit \d/m);
        assert.doesNotMatch(screen, /deploy-stack\.py|result is unknown|not deployed/i);
      },
    );
  });
  assert.match(await deploy(project, "yes", ["preview", "up"]), /blog: .*\s+shop: .*\s+Done/);
}
