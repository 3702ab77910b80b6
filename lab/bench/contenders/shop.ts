/** A program with one `SwarmStack`, on the cluster of the benchmark. The configuration has its compose file. */
import * as pulumi from "@pulumi/pulumi";

import { clusterFromStack, SwarmStack } from "../../../components";

const { access } = clusterFromStack(new pulumi.StackReference("organization/digitalocean-swarm/bench"));
new SwarmStack("shop", { cluster: access, compose: new pulumi.Config().require("compose") });
