/** The configuration of an interrupted walk's cluster. */
import type { KeyPair } from "../../e2e/fixtures/login-keys";

export interface Pool {
  readonly count: number;
  readonly revision?: string;
  readonly formerName?: string;
  readonly nodes?: Readonly<Record<string, { readonly revision: string }>>;
  readonly volumes?: Readonly<Record<string, { readonly size: number }>>;
}

export interface Config {
  readonly managers: Pool;
  /** A pool's name begins with its kind, also after a rename. */
  readonly workers: Readonly<Record<string, Pool>>;
  readonly ssh?: KeyPair;
}

/** The pool `web` has plain workers, and the pool `db` has a block volume. */
export type PoolKind = "web" | "db";

export function startConfig(managers: number): Config {
  return {
    managers: { count: managers },
    workers: { web: { count: 1 }, db: { count: 1, volumes: { data: { size: 1 } } } },
  };
}

export function nameOf({ workers }: Config, kind: PoolKind): string {
  return Object.keys(workers).find(name => name.startsWith(kind)) ?? kind;
}

export function withPool(config: Config, kind: PoolKind, change: (pool: Pool) => Partial<Pool>): Config {
  const name = nameOf(config, kind);
  const pool = config.workers[name] ?? { count: 0 };
  return { ...config, workers: { ...config.workers, [name]: { ...pool, ...change(pool) } } };
}

/** Gives a pool a name that it has never had. */
export function renamed(config: Config, kind: PoolKind): Config {
  const formerName = nameOf(config, kind);
  const { [formerName]: pool = { count: 0 }, ...others } = config.workers;
  return { ...config, workers: { ...others, [`${formerName}x`]: { ...pool, formerName } } };
}

export const nextRevision = (revision = "r1"): string => `r${Number(revision.slice(1)) + 1}`;
