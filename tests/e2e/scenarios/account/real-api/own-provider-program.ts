import * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { SwarmCluster } from "../../../../../components";
import { outputsOf } from "../../../../../components/cluster/outputs";
import { readConfig } from "../../../../../components/program/config";

const { name, args } = readConfig();
const apiEndpoint = new pulumi.Config("digitalocean").require("apiEndpoint");
const provider = new digitalocean.Provider("mine", { token: "mine", apiEndpoint });

export = outputsOf(new SwarmCluster(name, args, { provider }));
