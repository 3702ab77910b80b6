/**
 * Returns whether an engine cuts open connections through the routing mesh as soon as a task on another node begins to stop.
 * Docker 29.2.0 has mended it: https://github.com/moby/moby/commit/9ec65542a0
 */
export const cutsConnections = (version: string): boolean => /^29\.[01]\./.test(version);
