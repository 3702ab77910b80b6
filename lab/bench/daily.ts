/**
 * Measures `rollback` and the daily commands of the installed package, in the project that `init` writes for the README's
 * example. Each command runs in turns with its baseline.
 */
import * as assert from "node:assert/strict";

import { pageOf } from "../../tests/e2e/clients/https";
import { type Example, withFirstExample } from "../../tests/e2e/fixtures/first-example";
import { visit } from "../../tests/e2e/fixtures/ingress-app/app";
import { say, withWorlds } from "../../tests/e2e/runner/make-world";
import { timed } from "./application/site";
import { LATENCY_MS, withLatency } from "./releases/latency";
import { markdownTable, median, spread } from "./table";

const UP = "pulumi up --yes";
const OUTPUTS = "pulumi stack output --json --show-secrets >/dev/null";
/** With this variable, Node.js parses all certificates at its start. Only `status` needs the lab's authority. */
const NO_LAB_CA = "env -u NODE_EXTRA_CA_CERTS";
const IN_WEB = "docker exec $(docker ps --quiet --latest --filter name=shop_web --filter status=running)";
/** Two replicas after five releases, with lines of 200 bytes. */
const TEN_TASKS = [
  'docker service create --quiet --no-resolve-image --name ten --replicas 2 --stop-signal KILL lab/workload:1 sh -c "seq 2000 | xargs printf %0200d | fold -w 200; echo; exec sleep 86400"',
  ...Array<string>(4).fill("docker service update --quiet --force ten"),
].join(" && ");

interface Case {
  readonly title: string;
  readonly rounds: number;
  readonly command: string;
  readonly baseline: string;
  /** Whether the case is measured again with latency. */
  readonly alsoWithLatency?: boolean;
  /** Runs before the command, and is not timed. */
  readonly edit?: (round: number) => Promise<unknown>;
  /** Checks that the command has deployed the edit. */
  readonly check?: (round: number) => Promise<void>;
}

export const measureDaily = (lab: string): Promise<string> => measureCases(lab, commandCases);
export const measureRollback = (lab: string): Promise<string> => measureCases(lab, rollbackCases);

function measureCases(lab: string, casesOf: (example: Example) => Promise<Case[]>): Promise<string> {
  return withWorlds(lab, 1, {}, async ([world = assert.fail()]) => {
    const rows: string[][] = [];
    await withFirstExample(world, {}, async example => {
      for (const measured of await casesOf(example)) {
        rows.push(await measure(example, measured));
        if (!measured.alsoWithLatency) continue;
        await withLatency(world.lab, [example.site.address], async () => {
          rows.push(await measure(example, { ...measured, title: `${measured.title}, ${LATENCY_MS} ms` }));
        });
      }
    }).finally(() => world.tidy());
    return markdownTable(["command", "time, s", "baseline, s", "ratio"], rows);
  });
}

/** Returns a function that makes a command run on the droplet. */
async function plainSsh({ reader, site }: Example): Promise<(command: string) => string> {
  await reader.run(`umask 077
    pulumi stack output --show-secrets sshPrivateKey >~/key
    echo "${site.address} $(pulumi stack output --show-secrets sshHostKey)" >~/known_hosts`);
  return command =>
    `ssh -i ~/key -o BatchMode=yes -o UserKnownHostsFile=~/known_hosts root@${site.address} '${command}'`;
}

/** Both commands swap the same two images: `rollback` goes to the first, and Docker returns to the second. */
async function rollbackCases(example: Example): Promise<Case[]> {
  const { reader, site } = example;
  const baseline = (await plainSsh(example))("docker service rollback shop_web");
  await reader.save("../second", "");
  await reader.run(UP);
  return [
    {
      title: "`rollback`",
      rounds: 5,
      command: "digitalocean-swarm rollback --to 1 --yes",
      baseline,
      edit: async round => {
        // The round that is not counted has no baseline.
        if (round === 1) await reader.run(baseline);
        assert.match(await pageOf(site), /second/);
      },
      check: async () => assert.doesNotMatch(await pageOf(site), /second/),
    },
  ];
}

async function commandCases(example: Example): Promise<Case[]> {
  const ssh = await plainSsh(example);
  return [
    {
      title: "`logs`",
      rounds: 7,
      command: `${NO_LAB_CA} digitalocean-swarm logs db`,
      baseline: `${OUTPUTS} && ${ssh("docker service logs --tail 100 shop_db")}`,
    },
    {
      title: "`exec`",
      rounds: 7,
      command: `${NO_LAB_CA} digitalocean-swarm exec web true`,
      baseline: `${OUTPUTS} && ${ssh(`${IN_WEB} true`)}`,
    },
    {
      title: "`run`",
      rounds: 7,
      command: `${NO_LAB_CA} digitalocean-swarm run web true`,
      baseline: `${NO_LAB_CA} digitalocean-swarm exec web true`,
      alsoWithLatency: true,
    },
    {
      title: "`maintenance-page on`",
      rounds: 7,
      command: `${NO_LAB_CA} digitalocean-swarm maintenance-page on`,
      baseline: `${OUTPUTS} && ${ssh("docker service ls")}`,
      check: async () => {
        assert.match(await visit(example.site), /^503 .*Down for maintenance/);
        await example.swarm("maintenance-page off");
      },
      alsoWithLatency: true,
    },
    {
      title: "`status`",
      rounds: 7,
      command: "digitalocean-swarm status",
      baseline: `${OUTPUTS} && ${ssh("docker node ls && docker service ls")}`,
    },
    {
      title: "`logs` of ten tasks",
      rounds: 7,
      command: `${NO_LAB_CA} digitalocean-swarm logs ten >~/ten.log`,
      // Docker's own command stalls for ten tasks.
      baseline: `${OUTPUTS} && ${ssh("docker service logs --tail 100 shop_db")}`,
      edit: async round => round === 0 && (await example.reader.run(ssh(TEN_TASKS))),
      check: async () => assert.equal(await example.reader.run("wc -l <~/ten.log"), "1000"),
    },
  ];
}

/** Returns a case's row of the table. The first round fills the caches, and is not counted. */
async function measure({ reader }: Example, measured: Case): Promise<string[]> {
  const { title, rounds, command, baseline, edit, check } = measured;
  const [own, other]: [number[], number[]] = [[], []];
  for (let round = 0; round <= rounds; round++) {
    await edit?.(round);
    const seconds = await timed(() => reader.run(command));
    await check?.(round);
    if (round === 0) continue;
    own.push(seconds);
    other.push(await timed(() => reader.run(baseline)));
  }
  const row = [title, spread(own), spread(other), (median(own) / median(other)).toFixed(2)];
  say(row.join("; "));
  return row;
}
