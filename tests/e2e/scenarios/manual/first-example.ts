/** The README's first example: one droplet with a site and a database. */
import * as assert from "node:assert/strict";
import { access } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";

import { quote } from "../../../../components/common/quote";
import { ask } from "../../clients/account-api";
import { failuresDuring, pageOf } from "../../clients/https";
import { Ledger } from "../../clients/ledger";
import { PASSPHRASE } from "../../clients/reader";
import { gone } from "../../clients/swarm";
import { containersOf } from "../../fixtures/data";
import { type Example, FIRST_PASSWORD, withFirstExample } from "../../fixtures/first-example";
import { Storage } from "../../fixtures/storage";
import { REPOSITORY, type Tutorial, withTutorial } from "../../fixtures/tutorial";
import { uploadScripts } from "../../runner/kept-cluster";
import { say } from "../../runner/make-world";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import { dailyCommands } from "../commands/daily-commands";
import { occasionalCommands } from "../commands/occasional-commands";
import { ordinaryReleases } from "../releases/compose-applications";

export const FIRST_EXAMPLE: readonly Scenario[] = [
  {
    name: "docs: the README's first example works as it is printed, and its backup survives the droplet and the Pulumi stack",
    gate: "long",
    run: world =>
      Storage.with(world, storage =>
        withFirstExample(world, { storage, isAsPrinted: true }, async example => {
          const { reader, site } = example;
          assert.equal(await pageOf(site), "Dockerfile\ncgi-bin\npage.sh\n");
          assert.deepEqual(
            (await reader.run("cat Pulumi.prod.yaml")).match(/repository: \w+|registries|secure:/g)?.sort(),
            ["repository: cluster", "secure:", "secure:"],
          );
          assert.doesNotMatch(
            await reader.run("pulumi preview --expect-no-changes 2>&1"),
            /warning: services/,
          );
          assert.doesNotMatch(await example.swarm("status"), /files can be lost/);
          await drill(example, storage);
        }),
      ),
  },
  {
    name: "docs: the tutorial works, from a Git URL to a site with backups and alerts",
    gate: "long",
    run: world =>
      withTutorial(world, { source: REPOSITORY, registry: "available", isAsPrinted: true }, async project => {
        await world.selection.once("tutorial", () => tutorial(project));
        // The package from Git lacks changes that are not committed.
        await uploadScripts(world);
        await ordinaryReleases(world, project.outside);
      }),
  },
  {
    name: "one droplet: its replacement loses no request, and status reports what is wrong and nothing else",
    alone: true,
    run: world =>
      withFirstExample(world, { hasBalancer: true, registry: "chosen" }, async example => {
        await replacement(example);
        await quietStatus(example);
        await brokenStates(example);
      }),
  },
];

async function tutorial({ world, reader, site, swarm, storage, url, pings }: Tutorial): Promise<void> {
  await reader.follow("docs/first-site.md");
  assert.match(await pageOf(site), /^VERSION$/m);
  await world.eventually(120, "the restored table", () =>
    swarm("exec db psql --username postgres --command 'TABLE books'"),
  );
  assert.deepEqual([pings.length > 0, pings.filter(ping => ping.isFailure)], [true, []]);
  const key = await reader.run("digitalocean-swarm exec web printenv SESSION_KEY");
  assert.match(key, /^[\da-f]{32}$/);
  const saved = await reader.run("cat Pulumi.prod.yaml && pulumi stack export");
  for (const secret of [storage.forVolumes.secretAccessKey, PASSPHRASE, FIRST_PASSWORD, url, key])
    assert.ok(!saved.includes(secret), secret);

  world.adopt(await reader.run("pulumi stack output --json --show-secrets"));
  await ask(world, "POST", "domains/example.org/records", { type: "A", name: "*", data: site.address });
}

/** Follows docs/backups.md, while a client writes rows. */
async function drill(example: Example, storage: Storage): Promise<void> {
  const { world, reader, site, swarm } = example;
  const up = (flags = "") => reader.run(`pulumi up --yes --skip-preview ${flags} 2>&1`);
  const set = (values: Readonly<Record<string, string>>) =>
    reader.run(
      `pulumi config set-all --path ${Object.entries(values)
        .map(pair => `--plaintext ${quote(pair.join("="))}`)
        .join(" ")}`,
    );
  const ledger = new Ledger(world, "shop_db");
  await ledger.open(2000);
  const rows = await ledger.check();
  const containers = () => swarm("ssh manager-0 docker ps --quiet");
  const before = await containers();
  const settings = Object.entries({ ...storage.forVolumes, schedule: "minutely" });
  await set(Object.fromEntries(settings.map(([key, value]) => [`volumeBackups.${key}`, value])));
  await up();
  await world.eventually(240, "a scheduled backup", () => access(storage.file("results")));
  assert.match(await swarm("status"), /shop_data .* \d{4}-\S+Z\n/);
  assert.equal(await containers(), before);
  await dailyCommands(example, storage);
  await occasionalCommands(example);
  await ledger.check();

  const lost = await managerOf(world);
  await world.lab.deleteDroplet(lost);
  await gone(world, lost);
  await set({ "swarm.generation": "1" });
  const refusal = await up("--refresh").catch(String);
  assert.match(refusal.slice(refusal.indexOf("Diagnostics:")), /waits for shop_data/);
  ledger.rewind(rows);
  say(await swarm("volumes restore"));
  await up();
  await ledger.check();
  await world.eventually(120, "the site's new certificate", () => pageOf(site));

  await reader.run(
    "pulumi stack init dev --copy-config-from prod && pulumi destroy --stack prod --yes --skip-preview",
  );
  ledger.rewind(rows);
  await set({ "volumeBackups.prefix": "second", "swarm.generation": "0" });
  await reader.run("cp Pulumi.dev.yaml complete.yaml && pulumi config rm stacks");
  await up();
  await swarm(`volumes restore --prefix ${storage.forVolumes.prefix}`);
  await reader.run("mv complete.yaml Pulumi.dev.yaml");
  await up();
  await ledger.check();
  await ledger.close();
}

async function managerOf(world: World): Promise<string> {
  return (
    (await world.lab.droplets()).find(({ hostname }) => hostname.includes("manager"))?.hostname ??
    assert.fail()
  );
}

async function replacement({ world, reader, outside, site, swarm }: Example): Promise<void> {
  const registry =
    "/proc/$(docker inspect --format {{.State.Pid}} $(docker ps --quiet --filter ancestor=registry:3))/root";
  const containers = () => containersOf(world, "shop_(web|db)");
  const before = await containers();
  await outside.run(`sed -i s/^me:/new:/ ${registry}/htpasswd`);
  const refused = await failuresDuring(site, "a revoked login", async () => {
    const log = await swarm("replace --yes manager", 2);
    say(log.slice(log.lastIndexOf("error: the ")));
    assert.match(log, /shop_web .* registry login is missing or no longer valid/);
  });
  assert.deepEqual([refused, await containers()], [[], before]);
  await reader.run("pulumi config set --path 'stacks.shop.registries[0].username' new");
  await outside.logIn("lab", "new");
  assert.deepEqual(await failuresDuring(site, "the replacement", () => swarm("replace --yes manager")), []);
}

async function quietStatus({ world, reader, site, swarm, compose }: Example): Promise<void> {
  const queue = `  queue: { image: "postgres:17", entrypoint: sleep 15, restart: always }\n`;
  await reader.save("../compose.yaml", `${compose.trimEnd()}\n${queue}`);
  const exportInto = (program: string) =>
    reader.run(`set -o pipefail; digitalocean-swarm volumes export --stop shop_data | ${program}`);
  assert.match(await exportInto("tar -t"), /PG_VERSION/);
  await assert.rejects(exportInto("head -c 1"), /the export is incomplete/);
  await swarm("status");
  assert.doesNotMatch(await reader.run("pulumi up --yes --skip-preview 2>&1"), /already failing/);
  await swarm("status");
  await world.lab.act(await managerOf(world), "power_cycle");
  await world.eventually(60, "the site to go down", () => assert.rejects(pageOf(site)));
  // One response is not enough: a health check that began during the outage can still take the droplet out of the load
  // balancer.
  await world.eventually(180, "the site to come back, and to stay for three health checks", async () => {
    await pageOf(site);
    assert.deepEqual(await failuresDuring(site, "after the reboot", () => sleep(15_000)), []);
  });
  for (let i = 0; i < 20; i++) await swarm("status");
}

async function brokenStates({ world, swarm }: Example): Promise<void> {
  const onHost = (script: string) => swarm(`ssh manager-0 '${script}'`);
  const reports = async (...patterns: RegExp[]) => {
    const check = async () => {
      const printed = await swarm("status", 1);
      for (const pattern of patterns) assert.match(printed, pattern);
      return printed;
    };
    await world.eventually(240, "the findings", check);
    for (let i = 0; i < 9; i++) await check();
    say(await check());
  };
  const create = "docker service create --quiet --detach --no-resolve-image --entrypoint sh";
  await onHost(`${create} --name leak --limit-memory 16m postgres:17 -c "sleep 20; exec tail /dev/zero"`);
  await onHost(`${create} --name upload postgres:17 -c "sleep 20; exit 22"`);
  await onHost("docker ps --quiet --filter name=shop_web | xargs -I ID docker exec ID touch /broken");
  // The lab's droplets share the inodes of this machine, so the volumes get a file system of their own.
  const volumes = "/var/lib/docker/volumes";
  await onHost(`mount -t tmpfs -o nr_inodes=50 none ${volumes} && ! touch ${volumes}/{1..50}`);
  await reports(
    /https:\/\/shop.example.org responds with 500/,
    /leak .* keeps failing .* ran out of memory on manager-0/,
    /upload .* keeps failing .* exit \(22\)/,
    /has used 100 % of its inodes/,
  );
  await onHost(`umount ${volumes} && docker service rm leak upload shop_web shop_db shop_queue`);
  await reports(/One thing is wrong:\s+the stack shop is in Pulumi's state, but has no service/);
}
