import type { SwarmClusterArgs, WorkerPoolOptions } from "../../../../components";
import { ED25519 } from "../key-pairs";

const { publicKey, privateKey } = ED25519;
const PAIR = { publicKey, privateKey };

/** A title, the arguments that differ from sound ones, and the one fault that they must give. */
export type Case = [title: string, args: Partial<SwarmClusterArgs>, path: string, reason: RegExp | string];
/** Returns the arguments for a pool of one worker. */
export const web = (pool: Partial<WorkerPoolOptions>): Partial<SwarmClusterArgs> => ({
  workers: { web: { count: 1, ...pool } },
});
export const NODE_CASES: Record<string, Case[]> = {
  volumes: [
    [
      "a name with capitals",
      web({ volumes: { Data: { size: 1 } } }),
      "workers.web.volumes.Data",
      /^"Data" cannot be a volume's name: use at most 16 lower case .* starting with a letter$/,
    ],
    [
      "a name that no file system can have",
      web({ volumes: { ["d".repeat(17)]: { size: 1 } } }),
      `workers.web.volumes.${"d".repeat(17)}`,
      /: use at most 16 /,
    ],
    [
      "a size of 0",
      web({ volumes: { data: { size: 0 } } }),
      "workers.web.volumes.data.size",
      "is 0; expected a whole number from 1 to 16384",
    ],
    [
      "more than a droplet can have",
      web({ volumes: Object.fromEntries(Array.from({ length: 16 }, (_, i) => [`v${i}`, { size: 1 }])) }),
      "workers.web.volumes",
      "has 16 volumes; a droplet can have at most 15",
    ],
  ],
  managers: [
    ["none", { managers: { count: 0 } }, "managers.count", "is 0; a swarm needs a manager: 1, 3, 5 or 7"],
    [
      "an even number",
      { managers: { count: 4 } },
      "managers.count",
      /^is 4, an even number: the swarm survives the loss of 1 of them, the same as with 3 managers.*Choose 3 or 5, or set `allowEvenCount`$/,
    ],
    ["too many", { managers: { count: 9 } }, "managers.count", /^is 9; more than 7 managers/],
    [
      "a fraction",
      { managers: { count: 1.5 } },
      "managers.count",
      "is 1.5; expected a whole number from 0 up",
    ],
    ["NaN", { managers: { count: NaN } }, "managers.count", "is NaN; expected a number"],
  ],
  pools: [
    ["a negative count", web({ count: -2 }), "workers.web.count", "is -2; expected a whole number from 0 up"],
    [
      "a name with capitals",
      { workers: { Web: { count: 1 } } },
      "workers.Web",
      /^"Web" cannot be part of a hostname: use at most 20 lower case/,
    ],
    [
      "a name that is too long",
      { workers: { ["w".repeat(21)]: { count: 1 } } },
      `workers.${"w".repeat(21)}`,
      /: use at most 20 /,
    ],
    [
      "a name that ends in a hyphen",
      { workers: { "web-": { count: 1 } } },
      "workers.web-",
      /cannot be part of a hostname/,
    ],
    [
      "the managers' name",
      { workers: { manager: { count: 1 } } },
      "workers.manager",
      /^"manager" is the managers' own pool/,
    ],
    [
      "a name that a node of another pool could have",
      { workers: { web: { count: 1 }, "web-1-db": { count: 1 } } },
      "workers.web-1-db",
      /^its node names could be mistaken for those of the pool "web"/,
    ],
    [
      "a skipped number below 0",
      web({ skip: [0, -1] }),
      "workers.web.skip[1]",
      "is -1; expected a node's number, from 0 up",
    ],
    [
      "a node's key that is not a number",
      web({ nodes: { first: {} } }),
      "workers.web.nodes.first",
      /^"first" is not a node's number; use "0"/,
    ],
  ],
  nodes: [
    [
      "a revision with an underscore",
      web({ revision: "r_2" }),
      "workers.web.revision",
      /^"r_2" cannot be part of a hostname/,
    ],
    [
      "a long revision of one node",
      web({ nodes: { "0": { revision: "r".repeat(13) } } }),
      "workers.web.nodes.0.revision",
      /: use at most 12 /,
    ],
    [
      "an unknown availability",
      web({ availability: "off" as "drain" }),
      "workers.web.availability",
      'is "off"; expected one of `active`, `pause`, `drain`',
    ],
    [
      "a label's key with a quote",
      web({ labels: { "a'; reboot; '": "c" } }),
      "workers.web.labels",
      /is not a valid label key/,
    ],
    [
      "a label of the program's own",
      web({ labels: { "digitalocean-swarm.node": "db-0" } }),
      "workers.web.labels",
      '"digitalocean-swarm.node" is reserved for this program\'s own labels: choose another name',
    ],
    [
      "a label's value with a line break",
      web({ labels: { a: "b\nc" } }),
      "workers.web.labels.a",
      "has a line break or another control character",
    ],
    [
      "a manager's label",
      { managers: { count: 1, labels: { "": "x" } } },
      "managers.labels",
      /^"" is not a valid label key/,
    ],
  ],
  others: [
    ["no region", { region: "" }, "region", /^is missing; name a region such as `fra1`/],
    [
      "half a key pair",
      { ssh: { publicKey: ED25519.publicKey } },
      "ssh",
      /^needs `privateKey` with `publicKey`, or `privateKey` with `existingKey`, or none/,
    ],
    ["the other half", { ssh: { privateKey: ED25519.privateKey } }, "ssh", /^needs `privateKey` with/],
    ["an existing key alone", { ssh: { existingKey: "512190" } }, "ssh", /^needs `privateKey` with/],
    ["two keys for one", { ssh: { ...PAIR, existingKey: "512190" } }, "ssh", /^needs `privateKey` with/],
    ["a tag with a blank", { tags: ["a", "b c"] }, "tags[1]", /^"b c" is not a tag/],
    [
      "a managers' tag with a dot",
      { managers: { count: 1, tags: ["a.b"] } },
      "managers.tags[0]",
      /^"a.b" is not a tag/,
    ],
    [
      "a pool's empty tag",
      { workers: { web: { count: 1, tags: ["a", ""] } } },
      "workers.web.tags[1]",
      /^"" is not a tag/,
    ],
    [
      "a vague Docker version",
      { dockerVersion: "28" },
      "dockerVersion",
      /^"28" is not one of `any`, `distribution`/,
    ],
    [
      "a Docker version with a shell command",
      { dockerVersion: "1.2.3; reboot" },
      "dockerVersion",
      /is not one of/,
    ],
    ["0 workers at a time", { rollout: { parallel: 0 } }, "rollout.parallel", /^is 0; expected a whole/],
    [
      "maintenance with a shell command",
      { maintenance: "$(reboot)" },
      "maintenance",
      /^"\$\(reboot\)" is not valid: use at most 64/,
    ],
    ["a mirror without a scheme", { dockerMirror: "mirror.example" }, "dockerMirror", /is not the address/],
    ["a mirror with a query", { dockerMirror: "https://m.example/?a" }, "dockerMirror", /is not the address/],
    ["a mirror with a password", { dockerMirror: "https://u:p@m.example" }, "dockerMirror", /without cred/],
    [
      "a mirror with a shell command",
      { dockerMirror: "https://m.example/$(reboot)" },
      "dockerMirror",
      /is not/,
    ],
    ["a mirror with blanks", { dockerMirror: "https://m.example x y" }, "dockerMirror", /is not/],
    [
      "a timeout of 0",
      { timeouts: { boot: 0 } },
      "timeouts.boot",
      "is 0; expected a whole number from 1 to 3600",
    ],
    ["a timeout above an hour", { timeouts: { drain: 3601 } }, "timeouts.drain", /^is 3601/],
  ],
};
