import { SwarmCluster } from "../../../components";
import { readConfig } from "../../../components/config";
import { outputsOf } from "../../../components/outputs";

const { name, args } = readConfig();

export = outputsOf(new SwarmCluster(name, args, { protect: true }));
