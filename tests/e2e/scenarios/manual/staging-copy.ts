/** Pastes the recipe "Copy production's data". Two services of one stack stand for the databases of two Pulumi stacks. */
import * as assert from "node:assert/strict";
import { mkdir, rm, writeFile } from "node:fs/promises";
import * as path from "node:path";

import { quote } from "../../../../components/common/quote";
import { cli } from "../../clients/commands";
import type { DirectStack } from "../../clients/direct-stack";
import { runnableIn } from "../../clients/reader";
import { Terminal } from "../../clients/terminal";

const DATABASE = {
  image: "postgres:17",
  environment: { POSTGRES_PASSWORD: "Vt8qLm2Xw9Rk4ZpN" },
  healthcheck: { test: "pg_isready --host 127.0.0.1", interval: "2s", start_period: "5m" },
  labels: { "digitalocean-swarm.disposable": "true" },
};

const SCHEMA = `
  CREATE EXTENSION citext;
  CREATE TABLE invoices (id serial PRIMARY KEY, customer citext);
  CREATE SCHEMA "Audit";
  CREATE TABLE "Audit".events (invoice int REFERENCES invoices);
  SELECT lo_from_bytea(4711, 'a scan');`;
const PRODUCTION_ROWS = `
  INSERT INTO invoices (customer) SELECT md5(n::text) FROM generate_series(1, 20000) n;
  INSERT INTO "Audit".events VALUES (1);`;
const MIGRATION = `
  CREATE TABLE payments (id serial PRIMARY KEY, invoice int REFERENCES invoices);
  CREATE SCHEMA reports;
  CREATE EXTENSION hstore SCHEMA reports;
  CREATE VIEW reports.customers AS SELECT customer FROM invoices;`;

export async function stagingCopy(stack: DirectStack): Promise<void> {
  const sql = (service: string, text: string) =>
    stack.exec(service, `psql --username postgres --set ON_ERROR_STOP=1 --command ${quote(text)}`);
  // `\restrict` has a random key.
  const contentOf = (service: string) =>
    stack.exec(
      service,
      `bash -o pipefail -c "pg_dump --username postgres --no-comments | mawk '!/restrict /' | md5sum"`,
    );

  await stack.deploy({ services: { prod: DATABASE, staging: DATABASE } });
  await sql("prod", SCHEMA + PRODUCTION_ROWS);
  await sql("staging", `${SCHEMA} ${MIGRATION} INSERT INTO invoices (customer) VALUES ('a tester');`);
  const production = await contentOf("prod");

  await pasteRecipe(stack);
  assert.equal(await contentOf("staging"), production);
  assert.equal(await contentOf("prod"), production);

  await sql("staging", MIGRATION);
  const migrated = await contentOf("staging");
  assert.notEqual(migrated, production);
  const changesNothing = async (error: RegExp, filter?: string) => {
    await assert.rejects(pasteRecipe(stack, filter), error);
    assert.equal(await contentOf("staging"), migrated);
  };
  // The stream ends early, although its sender reports no error.
  await changesNothing(/input file is too short/, "cat >/dev/null");
  await changesNothing(/end of file/, "head --bytes -100000");
  await changesNothing(/end of file/, "head --bytes -1");

  // This error comes after all rows.
  await sql("prod", "CREATE ROLE analyst; GRANT SELECT ON invoices TO analyst");
  await changesNothing(/role "analyst" does not exist/);

  await sql("prod", "ALTER ROLE postgres NOLOGIN");
  await changesNothing(/pg_dump: error: .*not permitted to log in/);
}

/**
 * Pastes the recipe into a terminal, whose `digitalocean-swarm` only translates `--stack NAME db` into the service NAME.
 * @param filter - A command through which the output of production passes.
 */
async function pasteRecipe({ world, name }: DirectStack, filter = "cat"): Promise<void> {
  const recipe = runnableIn("docs/staging.md").find(({ heading }) => heading === "Copy production's data");
  assert.ok(recipe);

  const dir = path.join(world.dir, name);
  const outputs = path.join(dir, "outputs.json");
  await rm(dir, { recursive: true, force: true });
  await mkdir(dir);
  await writeFile(outputs, JSON.stringify(world.outputs), { mode: 0o600 });
  const swarm = [process.execPath, ...cli(), "--outputs", outputs].map(word => quote(word)).join(" ");
  const script = `#!/bin/bash
set -o pipefail
case "$1 $2 $3 $4" in
  "exec --stack prod db") ${swarm} exec ${name}_prod "\${@:5}" | ${filter} ;;
  "exec --stack staging db") ${swarm} exec ${name}_staging "\${@:5}" ;;
  *) exit 2 ;;
esac
`;
  await writeFile(path.join(dir, "digitalocean-swarm"), script, { mode: 0o755 });

  const env = { ...process.env, PATH: `${dir}${path.delimiter}${process.env.PATH}`, TERM: "xterm" };
  const terminal = new Terminal({ cwd: __dirname, env, dir, wrap: [], report: world.report });
  await terminal.paste(recipe.text, [], 300_000 * world.patience).finally(() => terminal.close());
}
