/** Keeps the cluster of a failed scenario, and prepares it for another run of one case. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import { quote } from "../../../components/common/quote";
import { BYTES } from "../../../components/swarm/commands/script-archive";
import { PLACE } from "../../../components/swarm/commands/script-copy";
import { must } from "../faults/fault";
import type { Setup } from "./case-selection";
import type { World } from "./world";

const FILE = "kept.json";

interface Kept {
  readonly scenario: string;
  readonly setup: Setup;
}

/** Saves what `--reuse` needs, and returns what to tell the developer. */
export function keepCluster({ dir, lab, driver, selection }: World, scenario: string): string {
  const kept: Kept = { scenario, setup: selection.setup };
  mkdirSync(dir, { recursive: true });
  writeFileSync(path.join(dir, FILE), JSON.stringify(kept), { mode: 0o600 });

  const repeat = `npm run e2e -- --reuse --lab ${lab.name} --driver ${driver.kind} --grep ${quote(scenario)}`;
  return [
    `The cluster is kept until \`npm run lab -- down --name ${lab.name}\`.`,
    ...(selection.failed.length > 0 ? ["To repeat a failure there with your edits, run:"] : []),
    ...selection.failed.map(flags => `  ${repeat} ${flags}`),
  ].join("\n");
}

/** Returns the setup that a scenario has left in a world's folder, if it has. */
export function keptSetup(dir: string, scenario: string): Setup | undefined {
  const file = path.join(dir, FILE);
  const kept = existsSync(file) ? (JSON.parse(readFileSync(file, "utf8")) as Kept) : undefined;
  return kept?.scenario === scenario ? kept.setup : undefined;
}

/** Gives the control endpoint the scripts of the working tree. */
export async function uploadScripts(world: World): Promise<void> {
  await world.onControl(
    `mkdir -p ${PLACE} && base64 -d | tar -xmC ${PLACE}`,
    Buffer.from(BYTES).toString("base64"),
  );
}

/** Removes the stacks of a case with their volumes. They are named NAME or NAME-SUFFIX. */
export async function removeCase(world: World, name: string): Promise<void> {
  const remove = (kind: string, list = "ls", id = "ID") =>
    `docker ${kind} ${list} --format '{{.${id}}} {{.Label "com.docker.stack.namespace"}}' |
      awk '$2 ~ /^${name}(-|$)/ || $1 ~ /^${name}[_-]/ { print $1 }' | xargs -r docker ${kind} rm`;

  await world.onControl(
    `docker service ls --format '{{.Name}}' | grep '^${name}[_-]' | xargs -r docker service rm`,
  );
  await world.eventually(120, `the removal of ${name}`, async () => {
    for (const node of world.nodes)
      await must(
        world,
        node,
        `${remove("container", "ls --all")} --force && ${remove("volume", "ls", "Name")}`,
      );
    await world.onControl(["config", "secret", "network"].map(kind => remove(kind)).join(" && "));
  });
  await world.onControl(`rm -rf swarm-stacks/${name} swarm-stacks/${name}-*
    for node in $(docker node ls --quiet); do
      docker node inspect $node | grep -oE 'digitalocean-swarm\\.data\\.\\w+\\.${name}[_-][^"]+' |
        xargs -r -I KEY docker node update --label-rm KEY $node || exit
    done`);
}
