import "./components/stack-traces";

import { SwarmCluster } from "digitalocean-swarm";

import { applicationsOn } from "./components/applications";
import { readConfig } from "./components/config";
import { refuseOtherName } from "./components/guards/fixed-settings";
import { refuseNewerState, STATE_FORMAT } from "./components/guards/state-format";
import { outputsOf } from "./components/outputs";

export = async () => {
  // Check the state's format before reading the configuration, which may have keys that only a newer version knows.
  await refuseNewerState();
  const config = readConfig();
  await refuseOtherName(config.name);
  const cluster = new SwarmCluster(config.name, config.args);
  return { ...outputsOf(cluster), ...applicationsOn(cluster, config), stateFormat: STATE_FORMAT };
};
