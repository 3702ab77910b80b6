/**
 * The scenarios that found faults of the product while 0.13.0 was tested, each by a part of its name. They belong to the next
 * version's run, as does the long gate.
 */
export const FOUND_FAULTS: readonly string[] = [
  "protected removal:",
  "rollout: a worker that does not come back",
  "ingress: without a load balancer",
  "plans:",
  "repair: known failures",
  "console:",
  "status: each fault",
  "mesh: behind a load balancer",
  "a project of 0.6.0's init",
];
