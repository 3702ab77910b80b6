import { SwarmCluster } from "digitalocean-swarm";

import { readConfig } from "./components/config";
import { outputsOf } from "./components/outputs";
import { refuseNewerState, STATE_FORMAT } from "./components/state-format";

export = async () => {
  await refuseNewerState();
  const { name, args } = readConfig();
  return { ...outputsOf(new SwarmCluster(name, args)), stateFormat: STATE_FORMAT };
};
