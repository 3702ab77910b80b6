/** The names of the cluster's image store. nodes-program/src/images/__init__.py has the same. */

export const STORE_PORT = 7948;
/** The value of `build.repository` that selects the store. */
export const CLUSTER_REPOSITORY = "cluster";
/** Docker needs no TLS for a loopback address, and no public registry can serve such a name. */
export const STORE_PREFIX = `127.0.0.1:${STORE_PORT}/`;

/** Returns the repository of a stack's images. Docker allows fewer names for it than for a stack. */
export const storeRepository = (stack: string): string =>
  STORE_PREFIX + stack.toLowerCase().split(/[_-]/).filter(Boolean).join("-");
