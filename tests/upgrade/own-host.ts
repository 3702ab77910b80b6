/** A program with a standalone `Swarm`, for previews. */
import { generatePrivateKey } from "sshpk";

import { Swarm } from "../../components";

const host = { hostname: "rack-0", publicAddress: "127.0.0.1", privateAddress: "10.0.0.10" };

new Swarm("rack", {
  nodes: [{ name: "rack-0", role: "manager", host }],
  ssh: { user: "admin", privateKey: generatePrivateKey("ed25519").toString("openssh") },
  controlAddress: host.publicAddress,
});
