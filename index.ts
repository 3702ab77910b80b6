import { swarmFromConfig } from "digitalocean-swarm";

export = () => swarmFromConfig();
