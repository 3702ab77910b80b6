/** Makes a Node.js program send its DNS queries to the lab's name server. `Lab.visitorEnvironment` preloads this file. */
require("node:dns").setServers([process.env.SWARM_LAB_NAME_SERVER]);
