import { SwarmCluster } from "../../../../components";
import { outputsOf } from "../../../../components/cluster/outputs";
import { readConfig } from "../../../../components/program/config";

const { name, args } = readConfig();

export = outputsOf(new SwarmCluster(name, args, { protect: true }));
