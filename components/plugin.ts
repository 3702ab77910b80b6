/**
 * Exports the components that other languages can use. `PulumiPlugin.yaml` makes a component provider of this folder, which loads the `main`
 * of `package.json`. Users of Node.js get the compiled package by its `exports`. `Swarm` is for programs in TypeScript only:
 * its arguments are resources.
 */
import "./stack-traces";
import "./common/runner";

import { serveAsPlugin } from "./common/run";

serveAsPlugin();

export { SwarmIngress } from "./ingress/swarm-ingress";
export { SwarmStack } from "./stack/swarm-stack";
export { SwarmCluster } from "./swarm-cluster";
