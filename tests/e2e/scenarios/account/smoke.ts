/** `npm run smoke` in a terminal, with the lab in place of DigitalOcean. */
import * as assert from "node:assert/strict";

import { quote } from "../../../../components/common/quote";
import { hasMesh } from "../../../../lab/engine/mesh";
import { hasTunnelModules } from "../../../../lab/engine/tunnel";
import { withWorkingTreeCopy } from "../../../package/working-tree";
import { ask, limitDroplets } from "../../clients/account-api";
import { labAuthority, provideProxy, PROXY } from "../../clients/https";
import { ownAddress, Reader } from "../../clients/reader";
import { CTRL_C } from "../../clients/terminal";
import { trusting } from "../../fixtures/first-example";
import { Outside } from "../../fixtures/outside";
import { awaiting, awaitingOnStock, provide, provideBusybox } from "../../fixtures/public-images/images";
import { say } from "../../runner/make-world";
import { ofItsOwnCluster, type Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";

const TOKEN = `dop_v1_${"5".repeat(64)}`;
/** The time limit of one smoke test. */
const LONGEST_MS = 40 * 60_000;
const DEPLOY = "Deploy a built image and PostgreSQL to two nodes";
/** An image that has the engine in the lab. */
const FAST = ["--image", "ubuntu-24-04-x64"];
const WITHOUT_MESH = `services:
  web:
    ports: !override [{ published: 8080, target: 80, mode: host }]
`;
/** A first boot that fails. Only the droplet's log has the cause, because the script's text does not contain it. */
const FAILING_BOOT = `#!/bin/sh\necho "the mirror lacks $((6 * 7)) packages for ${TOKEN}"\nexit 3\n`;

export const SMOKE: readonly Scenario[] = [
  ofItsOwnCluster("smoke: it passes within a limit of 3 droplets, with Let's Encrypt", world =>
    withReader(world, async (reader, outside) => {
      const authority = Object.entries(outside.letsEncrypt).map(
        ([key, value]) => `ingress.letsEncrypt.${key}=${String(value)}`,
      );
      const report = await passes(world, reader, ["--domain", "example.org", "--set", ...authority]);
      assert.match(report, /\| Request the page over HTTPS \| ok \|/);
      assert.doesNotMatch(report, /load balancer/);
    }),
  ),
  ofItsOwnCluster("smoke: it passes with a load balancer", world =>
    withReader(world, async reader => {
      const report = await passes(world, reader, ["--domain", "example.org", "--load-balancer", ...FAST]);
      assert.match(report, /\| Request the page over HTTPS \| ok \|/);
    }),
  ),
  ofItsOwnCluster("smoke: it passes without a domain, and --keep keeps the cluster", world =>
    withReader(world, async reader => {
      const before = await world.lab.leftovers();
      await reader.save("ports.yaml", WITHOUT_MESH);
      const ports = (await hasMesh()) ? [] : ["--set", "stacks.app.overrides[0]=../../ports.yaml"];
      const report = await passes(world, reader, ["--keep", ...FAST, ...ports]);
      assert.match(report, /\| Keep the cluster \| ok \(about 4 US cents an hour\)/);

      const [, enter] = /`(source \S+)`/.exec(report) ?? [];
      assert.match(await reader.run(`${enter} && digitalocean-swarm status`), /Nothing is wrong/);
      await reader.run(/`(npm run smoke -- --cleanup)`/.exec(report)?.[1] ?? "false");
      assert.deepEqual(await world.lab.leftovers(), before);
    }),
  ),
  ofItsOwnCluster(
    "smoke: the report has the cause of a failed first boot, and the first error of destroy",
    world =>
      withReader(world, async reader => {
        const before = await world.lab.leftovers();
        await world.lab.setFault({
          method: "DELETE",
          path: "^/v2/firewalls/",
          status: 422,
          message: "not yet",
        });
        const report = await smoke(world, reader, 1, [...FAST, "--set", `cloudInit=${FAILING_BOOT}`]);

        assert.ok(report.includes(`| ${DEPLOY} | FAILED |`));
        assert.match(
          report,
          /prepare\.log of smoke-\w+-manager-0-[^`]*```text[^`]*[^]*lacks 42 packages for \[secret\]/,
        );
        assert.match(
          report,
          /\| Destroy the cluster \| ok \(at attempt 2\)[^]*first `pulumi destroy` failed[^]*not yet/,
        );
        assert.match(await reader.run("cat .smoke-logs/*/smoke-*-worker-0-*.log"), /lacks 42 packages/);
        assert.deepEqual(await world.lab.leftovers(), before);
      }),
  ),
  ofItsOwnCluster("smoke: nothing is left after Ctrl-C, and what destroy leaves is reported", world =>
    withReader(world, async reader => {
      const before = await world.lab.leftovers();
      const droplets = async () =>
        (await world.lab.droplets()).filter(({ hostname }) => hostname.startsWith("smoke-"));

      // The terminal gets Ctrl-C while DigitalOcean creates the droplets, and again when they boot.
      await world.lab.behave({ creationMs: [15_000] });
      const interrupted = smoke(world, reader, 1, FAST);
      await world.eventually(900, "a droplet", async () => assert.notDeepEqual(await droplets(), []));
      reader.type(CTRL_C);
      await world.eventually(300, "a droplet to boot", async () =>
        assert.ok((await droplets()).some(({ status }) => status === "active")),
      );
      reader.type(CTRL_C);
      assert.match(
        await interrupted,
        /\| interrupted [^]*was interrupted:\s+```text\n\$ digitalocean-swarm deploy/,
      );
      assert.deepEqual(await world.lab.leftovers(), before);

      const message = `no capacity for ${TOKEN}`;
      await world.lab.setFault({ method: "POST", path: "^/v2/droplets$", status: 422, times: 2, message });
      await world.lab.setFault({ method: "DELETE", path: "^/v2/tags/", status: 403, times: 4 });
      const failed = await smoke(world, reader, 1, FAST);
      assert.match(failed, /no capacity for \[secret\][^]*These are new in the account.*\ntags: smoke-/);
      assert.match(await reader.run("npm run smoke 2>&1 || true"), /the earlier cluster is destroyed/);
      assert.deepEqual(await world.lab.leftovers(), before);
    }),
  ),
];

/** Calls `act` with a user who has an engine that builds, a domain, and room for 3 droplets. */
async function withReader(
  world: World,
  act: (reader: Reader, outside: Outside) => Promise<void>,
): Promise<void> {
  provideBusybox(world);
  await ask(world, "POST", "domains", { name: "example.org" });
  await Outside.with(world, async outside => {
    await limitDroplets(world, 3);
    const visitor = await outside.visitorEnvironment();
    const authorities = [await labAuthority(world), await outside.root()].join("\n");
    const env = { ...(await trusting(world, authorities, visitor)), DIGITALOCEAN_TOKEN: TOKEN };
    await Reader.begin(world, reader => withOwnTools(reader, () => act(reader, outside)), env);
  });
  await ask(world, "DELETE", "domains/example.org");
}

/** Runs `act` while the reader's `tools/` leads to a copy of the working tree, which the smoke test's `init` then packs. */
function withOwnTools(reader: Reader, act: () => Promise<void>): Promise<void> {
  return withWorkingTreeCopy(async copy => {
    // The smoke test's report names a commit.
    await reader.run(
      `git init -q ${quote(copy)} && git -C ${quote(copy)} -c user.name=Ada -c user.email=ada@example.org commit -q --allow-empty -m Copy`,
    );
    await reader.run(`ln -sfn ${quote(`${copy}/tools`)} ${quote(`${reader.clone}/tools`)}`);
    await act();
  });
}

/** Runs a smoke test that must pass, on droplets that get the stand-ins for public images. Returns its report. */
async function passes(world: World, reader: Reader, flags: readonly string[]): Promise<string> {
  const hasIngress = flags.includes("--domain");
  if (hasIngress) await provideProxy(world, /^smoke-/);
  await provide(world, "postgres", "17", /^smoke-/);
  const images = [...(hasIngress ? PROXY : []), "postgres:17"];
  const cloudInit = flags.includes("--image") ? awaiting(...images) : awaitingOnStock(...images);

  const before = await world.lab.leftovers();
  const settings = ["--set", `dockerMirror=${world.lab.dockerMirror}`, `cloudInit=${cloudInit}`];
  const encryption = hasTunnelModules() ? [] : ["--no-encryption"];
  const report = await smoke(world, reader, 0, [...flags, ...encryption, ...settings]);
  const result = hasTunnelModules() ? "ok (6.9 MB)" : "skipped (--no-encryption)";
  assert.ok(report.includes(`| Send a file through an encrypted network | ${result} |`));
  for (const step of ["Request the new page", "Replace the database's node", "Read the row"])
    assert.ok(report.includes(`| ${step} | ok |`), step);
  if (!flags.includes("--keep")) assert.deepEqual(await world.lab.leftovers(), before);
  return report;
}

/** Runs the smoke test, asserts its exit status and that it has saved no secret, and returns its report. */
async function smoke(
  world: World,
  reader: Reader,
  status: number,
  flags: readonly string[],
): Promise<string> {
  const args = ["--address", await ownAddress(world), ...flags].map(quote).join(" ");
  await reader.paste(
    `npm run --silent smoke -- ${args} | tee -i report.md || echo "status $?" >>report.md`,
    [],
    LONGEST_MS,
  );

  const report = await reader.run("cat report.md");
  say(report.slice(report.indexOf("## Smoke")).replaceAll(/^/gm, "       "));
  assert.match(report, status === 0 ? /## Smoke test: passed/ : /## Smoke test: failed/);
  assert.equal(Number(/^status (\d+)$/m.exec(report)?.[1] ?? 0), status);
  assert.doesNotMatch(await reader.run("cat report.md .smoke-logs/*/*"), /dop_v1|SWMTKN|BEGIN .*PRIVATE KEY/);
  return report;
}
