/** Configurations that the scenarios move between. */

export const managers = (count: number, more: object = {}) => ({ count, ...more });

/** Returns one pool of workers, with a label. */
export const workers = (count: number, more: object = {}) => ({
  worker: { count, labels: { tier: "web" }, ...more },
});

/** The default configuration of scenarios. */
export const BASE = { managers: managers(3), workers: workers(2) };
