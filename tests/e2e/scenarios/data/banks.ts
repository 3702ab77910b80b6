/** Three databases under load. Each transaction keeps two sums equal, which an inconsistent copy would not. */
import * as assert from "node:assert/strict";

import { must } from "../../faults/fault";
import { LIVE, onNode } from "../../fixtures/workloads";
import type { World } from "../../runner/world";

const TRANSFER =
  "BEGIN; UPDATE accounts SET n = n + 1 WHERE id = $((i * 7919 % 20000 + 1)); INSERT INTO history VALUES (1); COMMIT;";
const LOAD = `i=0; while sleep 0.05; do for j in 1 2 3 4 5; do i=$((i + 1)); echo "${TRANSFER}"; done; done`;
const TABLES = "CREATE TABLE accounts (id int PRIMARY KEY, n int); CREATE TABLE history (n int);";
const SUMS = "SELECT count(*) FROM history HAVING count(*) = (SELECT sum(n) FROM accounts)";
const MARIADB = "mariadb --socket /tmp/s --skip-column-names";
const START_MARIADB = `mariadbd --no-defaults --user root --datadir /data --socket /tmp/s --skip-grant-tables --innodb-log-file-size 8M >&2 & until ${MARIADB} -e 'DO 1'; do kill -0 $! || exit 1; sleep 1; done`;
const sum = (column: string, table: string) => `(SELECT sum(${column}) FROM pgbench_${table})`;

const SQLITE = {
  image: "databases:1",
  start: "true",
  create: `sqlite3 /data/db 'PRAGMA journal_mode = WAL; ${TABLES} INSERT INTO accounts SELECT value, 0 FROM generate_series(1, 20000)'`,
  load: `${LOAD} | sqlite3 /data/db`,
  check: `[ $(sqlite3 /data/db 'PRAGMA integrity_check') = ok ] && sqlite3 /data/db '${SUMS}'`,
};

/** `check` prints the number of transactions, but only if the sums are equal. */
const BANKS = {
  postgres: {
    image: "postgres:17",
    start:
      "export PGDATA=/data POSTGRES_PASSWORD=x PGUSER=postgres; /entrypoint.sh postgres -c max_wal_size=32MB >&2 & until pg_isready -qh 127.0.0.1; do kill -0 $! || exit 1; sleep 1; done",
    create: "pgbench -i",
    load: "pgbench -n -R 100 -T 100000",
    check: `psql -Atc 'SELECT count(*) FROM pgbench_history HAVING sum(delta) = ALL (VALUES (${sum("abalance", "accounts")}), (${sum("bbalance", "branches")}))'`,
  },
  mariadb: {
    image: "databases:1",
    start: START_MARIADB,
    // A new MariaDB cannot recover from a crash until it has flushed its files. A restart flushes them, as in the official image.
    create: `${MARIADB} -e SHUTDOWN; wait; ${START_MARIADB}; ${MARIADB} -e 'CREATE DATABASE bank; USE bank; ${TABLES} INSERT INTO accounts SELECT seq, 0 FROM seq_1_to_20000'`,
    load: `${LOAD} | ${MARIADB} bank`,
    check: `${MARIADB} bank -e '${SUMS}'`,
  },
  sqlite: SQLITE,
  // Its volume has the label `live`. The file has 40 MB, so it changes while restic reads it.
  live: {
    ...SQLITE,
    create: `echo picture >/data/upload; ${SQLITE.create} 'ALTER TABLE accounts ADD note; UPDATE accounts SET note = randomblob(2000)'`,
    load: `${LOAD} | sqlite3 -cmd 'PRAGMA wal_autocheckpoint = 10' /data/db`,
    check: `read -r text </data/upload && [ "$text" = picture ] && ${SQLITE.check}`,
  },
};
export const BANK_NAMES = Object.keys(BANKS) as (keyof typeof BANKS)[];

/** Returns a compose file in which each database has a volume of its name. */
export function banksOn(node: string): object {
  const services = Object.entries(BANKS).map(([name, { image, start, create, load }]): [string, object] => [
    name,
    {
      image,
      entrypoint: ["sh", "-ec", `${start}; ${create}; touch /ready; ${load}`.replaceAll("$", "$$$$")],
      stop_signal: "SIGKILL",
      healthcheck: { test: "test -e /ready", interval: "5s", start_period: "5m" },
      volumes: [`${name}:/data`],
      ...onNode(node),
    },
  ]);
  return {
    services: Object.fromEntries(services),
    volumes: Object.fromEntries(BANK_NAMES.map(name => [name, name === "live" ? LIVE : null])),
  };
}

/** Starts a database on a restored volume, asserts its sums, and returns its number of transactions. */
export async function transactionsIn(
  world: World,
  node: string,
  bank: keyof typeof BANKS,
  volume: string,
): Promise<number> {
  const { image, start, check } = BANKS[bank];
  const run = `docker run --rm --interactive --network none --volume ${volume}:/data --entrypoint sh ${image}`;
  const count = Number(await must(world, world.node(node), `${run} <<'END'\n${start}; ${check}\nEND`));
  assert.ok(count > 0, `the sums in ${volume} differ`);
  return count;
}
