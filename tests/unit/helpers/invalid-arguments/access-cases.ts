import { ED25519, OTHER } from "../key-pairs";
import type { Case } from "./cases";
import { firewall } from "./network-cases";

const { publicKey, privateKey } = ED25519;
const HOST = "bastion.example.com";

/** Faults in the settings of SSH. */
export const ACCESS_CASES: Record<string, Case[]> = {
  "SSH's port": [
    ["none", { ssh: { port: 0 } }, "ssh.port", "is 0; expected a whole number from 1 to 65535"],
    [
      "the Docker API's port",
      { ssh: { port: 2376 } },
      "ssh.port",
      "is 2376, which is in use on every node: choose another port",
    ],
    ["the gossip port", { ssh: { port: 7946 } }, "ssh.port", /in use on every node: choose another port$/],
    [
      "the managers' port",
      { ssh: { port: 2222 }, swarm: { listenPort: 2222 } },
      "swarm.listenPort",
      "is 2222, which is in use on every node: choose another port",
    ],
    [
      "published",
      { ssh: { port: 443 }, ...firewall({ publish: ["443"] }) },
      "firewall.publish[0]",
      /^"443" opens SSH \(443\/tcp; use `firewall.sshFrom`\) to the world/,
    ],
  ],
  "SSH's user": [
    [
      "nobody",
      { ssh: { user: "" } },
      "ssh.user",
      /^"" is not a valid user name: use at most 32 lower case letters/,
    ],
    ["a name with a shell command", { ssh: { user: "me$(reboot)" } }, "ssh.user", /is not a valid user name/],
    ["a name with capitals", { ssh: { user: "Admin" } }, "ssh.user", /is not a valid user name/],
  ],
  "a bastion": [
    ["without an address", { ssh: { proxy: { host: "" } } }, "ssh.proxy.host", /^"" is neither an address/],
    [
      "with a URL in place of an address",
      { ssh: { proxy: { host: `ssh://${HOST}` } } },
      "ssh.proxy.host",
      /is neither an address nor a hostname$/,
    ],
    ["with no port", { ssh: { proxy: { host: HOST, port: 0 } } }, "ssh.proxy.port", /^is 0; expected/],
    [
      "with no user",
      { ssh: { proxy: { host: HOST, user: "" } } },
      "ssh.proxy.user",
      /is not a valid user name/,
    ],
    [
      "with the path of a key",
      { ssh: { proxy: { host: HOST, privateKey: "~/.ssh/id" } } },
      "ssh.proxy.privateKey",
      /^is not a key, but perhaps the path of a key file: .*--path ssh\.proxy\.privateKey < FILE`$/,
    ],
    [
      "with a public key for a private one",
      { ssh: { proxy: { host: HOST, privateKey: publicKey } } },
      "ssh.proxy.privateKey",
      /^is a public key, but a private key is required/,
    ],
    [
      "with a private host key",
      { ssh: { proxy: { host: HOST, hostKey: privateKey } } },
      "ssh.proxy.hostKey",
      /^is a private key, but a public key is required/,
    ],
  ],
};

/** A bastion with all its options. */
export const PROXY = {
  host: HOST,
  port: 2200,
  user: "jump",
  privateKey: OTHER.privateKey,
  hostKey: OTHER.publicKey,
};
