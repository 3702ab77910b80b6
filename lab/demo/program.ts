/** The demo's program: the cluster of the stack's configuration, and a page on it. */
import { readFileSync } from "node:fs";
import * as path from "node:path";

import { outputsOf, SwarmCluster, SwarmStack } from "../../components";
import { readConfig } from "../../components/config";
import { forThisKernel } from "../engine/mesh";

const { name, args } = readConfig();
const cluster = new SwarmCluster(name, args);
const { services } = new SwarmStack("hello", {
  cluster: cluster.access,
  compose: forThisKernel(readFileSync(path.join(__dirname, "../../examples/hello/compose.yaml"), "utf8")),
  // The lab reaches no registry, and each droplet has this busybox.
  variables: { IMAGE: "lab/workload:1" },
});

export = { ...outputsOf(cluster), services };
