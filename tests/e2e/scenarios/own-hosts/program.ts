/** The program of docs/migrating.md, with the further arguments that the cases need. */
import * as pulumi from "@pulumi/pulumi";

import { Swarm, type SwarmNodeArgs, type SwarmOptions, SwarmStack } from "../../../../components";

export interface HostEntry extends Omit<SwarmNodeArgs, "host"> {
  readonly publicAddress: string;
  readonly privateAddress: string;
}

const config = new pulumi.Config();
const swarm = new Swarm("swarm", {
  nodes: config.requireObject<HostEntry[]>("hosts").map(({ publicAddress, privateAddress, ...node }) => ({
    ...node,
    host: { hostname: node.name, publicAddress, privateAddress },
  })),
  ssh: { user: config.get("user"), privateKey: config.requireSecret("privateKey") },
  controlAddress: config.require("controlAddress"),
  options: config.getObject<SwarmOptions>("options"),
});

const compose = config.get("compose");
if (compose) new SwarmStack("app", { cluster: swarm.access, compose });

export const clusterId = swarm.clusterId;
