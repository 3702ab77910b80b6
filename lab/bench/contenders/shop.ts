/** Deploys one `SwarmStack` to the benchmark's cluster. The configuration key `compose` holds the compose file's text. */
import * as pulumi from "@pulumi/pulumi";

import { clusterFromStack, SwarmStack } from "../../../components";

const { access } = clusterFromStack(new pulumi.StackReference("organization/digitalocean-swarm/bench"));
new SwarmStack("shop", { cluster: access, compose: new pulumi.Config().require("compose") });
