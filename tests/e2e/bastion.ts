import { generatePrivateKey } from "sshpk";

import { ssh, type SshTarget } from "../../lab/ssh";
import { ask } from "./account-api";
import { gone } from "./swarm";
import type { World } from "./world";

/** Makes a pair of SSH keys. */
export function pair(): { publicKey: string; privateKey: string; fingerprint: string } {
  const key = generatePrivateKey("ed25519");
  return {
    publicKey: key.toPublic().toString("ssh"),
    privateKey: key.toString("openssh"),
    fingerprint: key.toPublic().fingerprint("md5").toString("hex"),
  };
}

/** Creates a bastion: a droplet with its own SSH key, through which the nodes are reached. */
export async function makeBastion(
  world: World,
): Promise<{ readonly target: SshTarget & { hostKey: string }; readonly remove: () => Promise<void> }> {
  const { publicKey, privateKey } = pair();
  const { ssh_key: key } = await ask<{ ssh_key: { id: number } }>(world, "POST", "account/keys", {
    name: "bastion",
    public_key: publicKey,
  });
  const { droplet } = await ask<{ droplet: { id: number; name: string } }>(world, "POST", "droplets", {
    ...{
      name: "bastion",
      region: "fra1",
      size: "s-1vcpu-1gb",
      image: "ubuntu-24-04-x64",
      ssh_keys: [key.id],
    },
  });
  let host = "";
  let hostKey = "";
  await world.eventually(120, "the bastion to have its host key, and sshd", async () => {
    host = (await world.lab.droplets()).find(({ id }) => id === droplet.id)?.publicAddress ?? "";
    const { stdout } = await world.lab.exec(droplet.name, ["cat", "/etc/ssh/ssh_host_ed25519_key.pub"]);
    hostKey = stdout.trim();
    await ssh({ host, user: "root", privateKey, hostKey }, "true");
  });
  return {
    target: { host, user: "root", privateKey, hostKey },
    async remove() {
      await world.lab.deleteDroplet(droplet.name);
      await gone(world, droplet.name);
      await ask(world, "DELETE", `account/keys/${key.id}`);
    },
  };
}
