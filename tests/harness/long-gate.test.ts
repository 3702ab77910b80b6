import { readFileSync } from "node:fs";
import * as path from "node:path";

import { ComponentResource } from "@pulumi/pulumi";
import type { Command } from "commander";

import { program } from "../../commands/usage/program";
import * as exported from "../../components";
import { choose, parseShard } from "../e2e/runner/choose-scenarios";
import { GROUPS } from "../e2e/scenarios";

const SCENARIOS = "tests/e2e/scenarios";
const FIRST_EXAMPLE = "docs: the README's first example";

/** Each row has a scenario, a file that the scenario runs, and the components and commands that the file uses. */
const USES: [scenario: string, file: string, uses: string[]][] = [
  ["own hosts:", `${SCENARIOS}/own-hosts/program.ts`, ["Swarm", "SwarmStack"]],
  [FIRST_EXAMPLE, "components/program/from-config.ts", ["SwarmCluster"]],
  [FIRST_EXAMPLE, "components/program/applications.ts", ["SwarmIngress"]],
  [FIRST_EXAMPLE, `${SCENARIOS}/commands/daily-commands.ts`, ["logs", "exec", "restart"]],
  [
    FIRST_EXAMPLE,
    `${SCENARIOS}/commands/occasional-commands.ts`,
    [
      ...["env list", "env get", "env edit", "env unset", "releases", "run", "maintenance-page", "staging"],
      ...["volumes", "volumes backups", "volumes import", "volumes export", "volumes remove"],
      ...["access allow", "access revoke"],
    ],
  ],
  [FIRST_EXAMPLE, "README.md", ["init", "deploy"]],
  ["docs: the tutorial", "docs/first-site.md", ["status", "env set", "volumes backup", "volumes restore"]],
  ["volume rules: every task", `${SCENARIOS}/data/volume-rules.ts`, ["volumes move"]],
  ["volume rules: a service keeps", `${SCENARIOS}/data/replica-rules.ts`, ["rollback"]],
  ["forward:", `${SCENARIOS}/commands/forward.ts`, ["forward"]],
  ["commands: ssh", `${SCENARIOS}/commands/commands.ts`, ["ssh", "context"]],
  ["commands: topology", `${SCENARIOS}/commands/commands.ts`, ["topology", "bundle"]],
  ["commands: doctor", `${SCENARIOS}/commands/commands.ts`, ["doctor"]],
  ["commands: replace", `${SCENARIOS}/commands/commands.ts`, ["replace"]],
  ["commands: after a power cut", `${SCENARIOS}/commands/commands.ts`, ["unlock"]],
  ["commands: image", `${SCENARIOS}/hosts/prepared-image.ts`, ["image"]],
  ["leftovers:", `${SCENARIOS}/account/leftovers.ts`, ["orphans"]],
  ["fixed: another region", `${SCENARIOS}/cluster/fixed-settings.ts`, ["take-back"]],
];

const COMPONENTS = Object.entries(exported)
  .filter(([, value]) => typeof value === "function" && value.prototype instanceof ComponentResource)
  .map(([name]) => name);

/** Returns the commands below `parent`, without those that only group other commands. */
function commandsOf(parent: Command): string[] {
  return parent.commands.flatMap(command => [
    ...(Reflect.get(command, "_actionHandler") ? [command.name()] : []),
    ...commandsOf(command).map(name => `${command.name()} ${name}`),
  ]);
}

test("the long gate uses each exported component and each command", () => {
  const all = [...COMPONENTS, ...commandsOf(program as unknown as Command)];

  expect(USES.flatMap(([, , uses]) => uses).sort()).toEqual(all.sort());
});

test.each(USES)('"%s" is in the long gate, and %s has its uses', (scenario, file, uses) => {
  const chosen = choose(GROUPS, { grep: [scenario], except: [], longGate: true, shard: parseShard("1/1") });
  const text = readFileSync(path.join(__dirname, "../..", file), "utf8");

  expect(chosen.flat()).toHaveLength(1);
  for (const use of uses)
    expect(text).toMatch(
      COMPONENTS.includes(use) ? `new ${use}(` : new RegExp(`(["\`]|digitalocean-swarm \\(?)${use}[ "\`\n]`),
    );
});
