/**
 * Exports the components for programs in other languages. `PulumiPlugin.yaml` turns the package into a component
 * provider, which loads this file through `main` in `package.json`. Node.js programs get the compiled package through
 * `exports` instead. `Swarm` is not exported here: its arguments are resources, so only TypeScript programs can use it.
 */
import "./common/runner";

import { serveAsPlugin } from "./common/run";
import { skipUnusedTraces } from "./common/stack-traces";

skipUnusedTraces();
serveAsPlugin();

export { SwarmIngress } from "./applications/ingress/swarm-ingress";
export { SwarmStack } from "./applications/stack/swarm-stack";
export { SwarmCluster } from "./swarm-cluster";
