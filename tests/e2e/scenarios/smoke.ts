/** `npm run smoke` in a terminal, with the lab in place of DigitalOcean. */
import * as assert from "node:assert/strict";

import { quote } from "../../../components/common/quote";
import { hasMesh } from "../../../lab/engine/mesh";
import { ask, limitDroplets } from "../account-api";
import { provideProxy, PROXY } from "../https";
import { awaitingOnStock, provide, provideBusybox } from "../images/images";
import { say } from "../make-world";
import { ownAddress, Reader } from "../reader";
import { ofItsOwnCluster, type Scenario } from "../scenario";
import { CTRL_C } from "../terminal";
import type { World } from "../world";

const TOKEN = `dop_v1_${"5".repeat(64)}`;
/** An image that has the engine in the lab. */
const FAST = ["--image", "ubuntu-24-04-x64"];
const WITHOUT_MESH = `services:
  web:
    ports: !override [{ published: 8080, target: 80, mode: host }]
    deploy: { mode: global }
`;

export const SMOKE: readonly Scenario[] = [
  ofItsOwnCluster("smoke: it passes within a limit of 3 droplets, with HTTPS", async world => {
    await provideProxy(world);
    await provide(world, "postgres", "17");
    provideBusybox(world);
    await ask(world, "POST", "domains", { name: "example.org" });
    await withReader(world, async reader => {
      await reader.save("ports.yaml", WITHOUT_MESH);
      const report = await smoke(world, reader, 0, [
        ...["--domain", "example.org", "--set", `dockerMirror=${world.lab.dockerMirror}`],
        `cloudInit=${awaitingOnStock(...PROXY, "postgres:17")}`,
        ...((await hasMesh()) ? [] : ["stacks.app.overrides[1]=../ports.yaml"]),
      ]);
      for (const step of ["Replace the database's node", "Read the row", "Request the page over HTTPS"])
        assert.ok(report.includes(`| ${step} | ok |`), step);
    });
    await ask(world, "DELETE", "domains/example.org");
  }),
  ofItsOwnCluster("smoke: a fault is in the report, and nothing is left after it, or after Ctrl-C", world =>
    withReader(world, async reader => {
      await world.lab.setFault({
        method: "POST",
        path: "^/v2/droplets$",
        status: 422,
        after: 1,
        message: `no capacity for ${TOKEN}`,
      });
      const failed = await smoke(world, reader, 1, FAST);
      assert.match(failed, /\| Create a manager and a worker \| FAILED [^]*no capacity for \[secret\]/);

      // The terminal gets Ctrl-C while DigitalOcean creates the droplets, and again when they boot.
      await world.lab.behave({ creationMs: [15_000] });
      const interrupted = smoke(world, reader, 1, FAST);
      await world.eventually(300, "a droplet", async () =>
        assert.notDeepEqual(await world.lab.droplets(), []),
      );
      reader.type(CTRL_C);
      await world.eventually(300, "a droplet to boot", async () =>
        assert.ok((await world.lab.droplets()).some(({ status }) => status === "active")),
      );
      reader.type(CTRL_C);
      assert.match(await interrupted, /\| Create a manager and a worker \| interrupted /);

      await world.lab.setFault({ method: "POST", path: "^/v2/droplets$", status: 422, times: 2 });
      await world.lab.setFault({ method: "DELETE", path: "^/v2/tags/", status: 403, times: 2 });
      assert.match(
        await smoke(world, reader, 1, FAST, false),
        /These are new in the account.*\ntags: smoke-/,
      );
      assert.match(await reader.run("npm run smoke 2>&1 || true"), /the earlier cluster is destroyed/);
    }),
  ),
];

async function withReader(world: World, act: (reader: Reader) => Promise<void>): Promise<void> {
  await limitDroplets(world, 3);
  await Reader.begin(world, act, { ...(await world.lab.visitorEnvironment()), DIGITALOCEAN_TOKEN: TOKEN });
}

/** Runs the smoke test, asserts its exit status, and returns its report. */
async function smoke(
  world: World,
  reader: Reader,
  status: number,
  flags: readonly string[],
  isClean = true,
): Promise<string> {
  const before = await world.lab.leftovers();
  const address = await ownAddress(world);
  const args = ["--address", address, ...flags].map(quote).join(" ");
  await reader.paste(`npm run --silent smoke -- ${args} | tee -i report.md || echo "status $?" >>report.md`);
  const report = await reader.run("cat report.md");
  say(report.slice(report.indexOf("## Smoke")).replaceAll(/^/gm, "       "));
  assert.match(report, status === 0 ? /## Smoke test: passed/ : /## Smoke test: failed/);
  assert.equal(Number(/^status (\d+)$/m.exec(report)?.[1] ?? 0), status);
  assert.doesNotMatch(report, /dop_v1|SWMTKN|PRIVATE KEY/);
  if (isClean) assert.deepEqual(await world.lab.leftovers(), before);
  return report;
}
