/** Shows which variables the values of a stack's services refer to. */
import { ErrorCollector } from "../errors";
import { TooLarge } from "../limits";
import type { Tree } from "../tree";
import { loadSources, type Sources } from "./sources";

/**
 * Returns the merged compose files in the long syntax. The values of `environment`, `build.args`, `command`,
 * `entrypoint` and `healthcheck.test` stay as they are written. Errors are left for `readCompose` to report.
 */
export function uninterpolated(sources: Sources): Tree {
  try {
    return loadSources(sources, new ErrorCollector(), { keepsReferences: true }).tree;
  } catch (error) {
    if (!(error instanceof TooLarge)) throw error;
    return {};
  }
}
