import "./components/stack-traces";

import { SwarmCluster } from "digitalocean-swarm";

import { readConfig } from "./components/config";
import { refuseOtherName } from "./components/guards/fixed-settings";
import { refuseNewerState, STATE_FORMAT } from "./components/guards/state-format";
import { outputsOf } from "./components/outputs";

export = async () => {
  // A newer version may have keys that this one does not know.
  await refuseNewerState();
  const { name, args } = readConfig();
  await refuseOtherName(name);
  return { ...outputsOf(new SwarmCluster(name, args)), stateFormat: STATE_FORMAT };
};
