/**
 * Returns whether this Docker version drops open connections through the routing mesh as soon as a task on another node
 * begins to stop. Docker 29.2.0 fixed the bug: https://github.com/moby/moby/commit/9ec65542a0
 */
export const cutsConnections = (version: string): boolean => /^29\.[01]\./.test(version);
