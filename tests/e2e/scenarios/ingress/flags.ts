/** What happens to the sites of an ingress with a single proxy when its flags change. */
import * as assert from "node:assert/strict";

import { CliDriver } from "../../../../lab/drivers/cli";
import { cli } from "../../clients/commands";
import { failuresDuring, type Site } from "../../clients/https";
import { Terminal } from "../../clients/terminal";
import { visit } from "../../fixtures/ingress-app/app";
import type { World } from "../../runner/world";

type Config = Readonly<Record<string, unknown>> & { readonly ingress: object; readonly workers?: object };
type Env = Readonly<Record<string, string>>;

const RESTART = /the proxy restarts, which interrupts all sites/;
const QUESTION_MS = 300_000;

/**
 * Restarts the proxy with a new flag, and then tries a flag that Traefik rejects. Prints how many requests fail meanwhile.
 * The proxy keeps the first flag until the next deployment.
 * @param config - The configuration that is deployed.
 * @param site - A site of `server` in fixtures/ingress-app.
 */
export async function changesFlags(world: World, config: Config, env: Env, site: Site): Promise<void> {
  const withFlags = (...flags: string[]) => ({ ...config, ingress: { ...config.ingress, flags } });
  const preview = async (next: Config) => (await world.driver.preview(world.config(next), { env })).log;
  const hasFlag = () =>
    world.eventually(120, "the proxy to serve with the flag", async () => {
      assert.match(await visit(site, "/?a=1;b=2"), /^200 \S+ \/\?a=1&b=2\n/);
    });
  const flags = ["http", ...("letsEncrypt" in config.ingress ? ["https"] : [])].map(
    name => `--entryPoints.${name}.http.encodeQuerySemicolons=false`,
  );

  const withWorker = { ...config, workers: { ...config.workers, more: { count: 1 } } };
  assert.match(await visit(site, "/?a=1;b=2"), /^200 \S+ \/\?a=1%3Bb=2\n/);
  assert.doesNotMatch(await preview(withWorker), /interrupts all sites/);

  assert.match(await preview(withFlags(...flags)), RESTART);
  assert.match(await screenUpToQuestion(world, env), RESTART);
  const openRequest = visit(site, "/silent/190").catch((error: unknown) => error);
  await failuresDuring(site, "a restart of the proxy with an open request", async () => {
    await world.up(withFlags(...flags), { env });
    await hasFlag();
  });
  await openRequest;

  await failuresDuring(site, "a flag that stops the proxy", async () => {
    const log = await world.upFails(withFlags("--noSuchOption=true"), { env });
    assert.match(log, /field not found, node: noSuchOption/i);
    assert.match(log, /rolled back/);
    await hasFlag();
  });
  assert.doesNotMatch(await preview(withFlags(...flags)), /interrupts all sites/);
}

/** Runs `deploy` for the configuration of the last preview, and declines. Returns the words before the question. */
async function screenUpToQuestion(world: World, env: Env): Promise<string> {
  assert.ok(world.driver instanceof CliDriver);
  const { place } = world.driver;
  const terminal = new Terminal({
    cwd: place.cwd,
    env: { ...(process.env as Env), ...place.env, ...env },
    dir: world.dir,
    wrap: [],
    report: world.report,
  });
  try {
    const deploy = [process.execPath, ...cli(), "--stack", "lab", "deploy"].map(word => `'${word}'`);
    const screen = await terminal.paste(`${deploy.join(" ")} || true`, [[/yes\/no/, "no"]], QUESTION_MS);
    assert.match(screen, /yes\/no/);
    return screen.slice(0, screen.indexOf("yes/no")).replace(/\s+/g, " ");
  } finally {
    terminal.close();
  }
}
