import * as pulumi from "@pulumi/pulumi";

import { SwarmCluster } from "../../../../components";
import { readConfig } from "../../../../components/program/config";

// The keys are Outputs, like those of another stack: they are not known yet when the program runs.
const { name, args } = readConfig();
const { publicKey = "", privateKey = "" } = args.ssh ?? {};
const cluster = new SwarmCluster(name, {
  ...args,
  ssh: { publicKey: pulumi.output(publicKey), privateKey: pulumi.secret(privateKey) },
});

export const clusterId = cluster.clusterId;
