/** The last lines of `deploy` must describe the whole run. The events have the form of Pulumi's real events. */
import type { EngineEvent } from "@pulumi/pulumi/automation";

import { Narrator } from "../../../../commands/verbs/deploy/narrator";
import { Screen } from "../../../../commands/verbs/deploy/screen";

const PACKAGE = "digitalocean-swarm:index:";
const CLUSTER = `${PACKAGE}SwarmCluster`;
const SWARM = `${CLUSTER}$${PACKAGE}Swarm`;
const STACK = `${PACKAGE}SwarmStack`;
const INGRESS = `${PACKAGE}SwarmIngress`;
const COMMAND = "command:remote:Command";
const UPLOAD = "command:remote:CopyToRemote";
const DROPLET = `${CLUSTER}$${PACKAGE}NodePool$digitalocean:index/droplet:Droplet`;
const FIREWALL = "digitalocean:index/firewall:Firewall";

/** Returns the events at the start and at the end of a step. `types` includes the types of the parents. */
function step(op: string, types: string, name: string, old: object = {}, next: object = {}): object[] {
  const type = types.split("$").at(-1) ?? "";
  const state = { custom: !type.startsWith(PACKAGE), inputs: {} };
  const metadata = {
    op,
    type,
    urn: `urn:pulumi:prod::shop::${types}::${name}`,
    old: op === "create" ? null : { ...state, ...old },
    new: op.startsWith("delete") ? null : { ...state, ...next },
  };
  return [{ resourcePreEvent: { metadata } }, { resOutputsEvent: { metadata } }];
}

const replacement = (types: string, name: string, old?: object, next?: object): object[] =>
  ["create-replacement", "replace", "delete-replaced"].flatMap(op => step(op, types, name, old, next));
const script = (op: string, name: string) => step(op, `${SWARM}$${COMMAND}`, `swarm-${name}`);
const rerun = (name: string) => replacement(`${SWARM}$${COMMAND}`, `swarm-${name}`);
const droplet = (op: string, node: string) => step(op, DROPLET, `swarm-${node}`);

/** Pulumi deletes this Command before it replaces the Command. */
function rotation(before: string, after: string): object[] {
  const [old, next] = [before, after].map(numbers => ({ inputs: { triggers: [numbers, "0 ", "hash"] } }));
  return ["delete-replaced", "replace", "create-replacement"].flatMap(op =>
    step(op, `${SWARM}$${COMMAND}`, "swarm-read-tokens", old, next),
  );
}

const node = (name: string, more: object = {}) => ({
  name,
  pool: name.replace(/-\d.*/, ""),
  hostname: `swarm-${name}-1a2b3c4`,
  nodeId: `id-${name}`,
  ...more,
});
const outputs = (workers: unknown, clusterId = "first") => ({
  outputs: { clusterId, managers: [node("manager-0")], workers },
});
const swarm = (before: unknown, after: unknown, clusterId?: string) =>
  step("same", SWARM, "swarm", outputs(before), outputs(after, clusterId));
const WORKERS = [node("web-0"), node("web-1")];
const SAME_NODES = swarm(WORKERS, WORKERS);

function stack(name: string, op = "same"): object[] {
  const urn = `urn:pulumi:prod::shop::${STACK}::${name}`;
  return [
    { diagnosticEvent: { severity: "info", message: `declared-stack: ${name}` } },
    ...step("same", STACK, name),
    ...step(op === "same" ? op : "update", `${STACK}$command:local:Command`, `${name}-stack-mounts`),
    ...step(op, `${STACK}$${UPLOAD}`, `${name}-stack-scripts`),
    ...step(op, `${STACK}$${COMMAND}`, `${name}-stack-deploy`),
    { diagnosticEvent: { severity: "info", message: `url: https://${name}.example.org`, urn } },
  ];
}

/** Returns the lines of the last paragraph that an update prints. */
function ending(events: readonly object[], status = 0): string[] {
  let printed = "";
  jest.spyOn(Date, "now").mockReturnValue(0);
  jest.spyOn(process.stdout, "write").mockImplementation(text => Boolean((printed += String(text))));

  const narrator = new Narrator(new Screen(), false);
  for (const event of events) narrator.onEvent(event as EngineEvent);
  narrator.finish(status, "");
  jest.restoreAllMocks();
  return (printed.trimEnd().split("\n\n").at(-1) ?? "").replaceAll("\n  ", " ").split("\n");
}

test("a preview lists a renamed Command once, although Pulumi deletes its original under the old name", () => {
  let printed = "";
  jest.spyOn(process.stdout, "write").mockImplementation(text => Boolean((printed += String(text))));
  const narrator = new Narrator(new Screen(), true);
  const events = [
    ...["data", "delete-data", "rotation"].flatMap(name => script("delete-replaced", name)),
    ...["record-placement", "record-protection", "read-tokens"].flatMap(name => script("replace", name)),
  ];
  for (const event of events) narrator.onEvent(event as EngineEvent);
  narrator.finish(0, "");
  jest.restoreAllMocks();

  expect(printed.replace(/\s+/g, " ").trim()).toBe(
    "runs these steps: swarm-record-placement, swarm-record-protection, swarm-read-tokens",
  );
});

const CHANGES: [string, object[]][] = [
  [
    "added the node web-1",
    [
      ...droplet("create", "web-1"),
      ...script("create", "web-1-join"),
      ...rotation("0 0 0", "0 0 0"),
      ...swarm([node("web-0")], WORKERS),
    ],
  ],
  ["removed the nodes web-0, web-1", [...swarm(WORKERS, []), ...droplet("delete", "web-0")]],
  [
    "replaced the node web-1 with web-1-r2",
    [
      ...droplet("create", "web-1-r2"),
      ...swarm(WORKERS, [node("web-0"), node("web-1-r2")]),
      ...droplet("delete", "web-1"),
    ],
  ],
  [
    "replaced the node web-1",
    [
      ...replacement(DROPLET, "swarm-web-1"),
      ...rerun("web-1-join"),
      ...swarm(WORKERS, [node("web-0"), node("web-1", { hostname: "another", nodeId: "new" })]),
    ],
  ],
  ["added the node web-10; removed the node web-1", swarm(WORKERS, [node("web-0"), node("web-10")])],
  [
    "repaired the node web-1, which has rejoined under a new ID",
    [...rerun("web-1-join"), ...swarm(WORKERS, [node("web-0"), node("web-1", { nodeId: "new" })])],
  ],
  ["reconciled the nodes", [...rerun("web-1-join"), ...rotation("1 0 0", "1 0 0"), ...SAME_NODES]],
  [
    "recovered the swarm",
    [...script("create", "bootstrap-g1"), ...script("delete", "bootstrap"), ...SAME_NODES],
  ],
  [
    "formed a new swarm",
    [
      ...script("create", "bootstrap-g2"),
      ...swarm([node("web-0")], [node("web-0", { nodeId: "new" })], "second"),
    ],
  ],
  ["rotated the root CA and the managers' join token", [...rotation("0 1 9", "1 1 10"), ...SAME_NODES]],
  [
    "created the cluster with the nodes manager-0, web-0, web-1",
    [
      ...droplet("create", "web-0"),
      ...step("create", `${CLUSTER}$${FIREWALL}`, "swarm"),
      ...script("create", "bootstrap"),
      ...step("create", SWARM, "swarm", {}, outputs(WORKERS)),
    ],
  ],
  ["changed Firewall swarm", [...step("update", `${CLUSTER}$${FIREWALL}`, "swarm"), ...SAME_NODES]],
  [
    // The pool was renamed, and its droplet stays.
    "applied the cluster's settings",
    [
      ...script("update", "jobs-reconcile"),
      ...swarm([node("web-0")], [{ ...node("web-0"), name: "jobs-0", pool: "jobs" }]),
    ],
  ],
  ["updated the scripts on the nodes", replacement(`${SWARM}$${UPLOAD}`, "swarm-manager-0-scripts")],
  [
    "added the ingress",
    [
      // An update that has failed early has already created the component.
      ...step("same", INGRESS, "ingress"),
      ...step("create", `${INGRESS}$${FIREWALL}`, "ingress"),
      ...step("create", `${INGRESS}$${STACK}$${COMMAND}`, "ingress-stack-deploy"),
    ],
  ],
  ["deployed the ingress's proxy", replacement(`${INGRESS}$${STACK}$${COMMAND}`, "ingress-stack-deploy")],
  [
    "removed the stack wiki",
    [...step("delete", `${STACK}$${COMMAND}`, "wiki-stack-remove-wiki"), ...step("delete", STACK, "wiki")],
  ],
  // An earlier update has taken the node out of the outputs, and has then failed.
  ["deleted Droplet swarm-web-2", [...SAME_NODES, ...droplet("delete", "web-2")]],
  ["created Droplet swarm-web-1", [...droplet("create", "web-1"), ...swarm("[secret]", "[secret]")]],
  ["replaced Command mine", replacement(COMMAND, "mine")],
];

describe.each(CHANGES)("an update that has %s", (change, events) => {
  test.each([
    ["no stack", [], []],
    ["an unchanged stack", stack("shop"), ["shop: Unchanged: https://shop.example.org"]],
    ["a release", stack("shop", "create-replacement"), ["Deployed: https://shop.example.org"]],
    [
      "two stacks",
      [...stack("shop"), ...stack("blog", "create")],
      ["blog: Deployed: https://blog.example.org", "shop: Unchanged: https://shop.example.org"],
    ],
  ])("says so in its last line, with %s", (_, stacks, results) => {
    expect(ending([...events, ...stacks])).toEqual([...results, `Done in 0 s: ${change}.`]);
  });
});

test.each([
  ["same", "Unchanged: https://shop.example.org (0 s)"],
  ["create-replacement", "Deployed: https://shop.example.org (0 s)"],
])("if nothing else changes, the result of the only stack's %s is the last line", (op, line) => {
  const refreshed = droplet("refresh", "web-0");
  expect(ending([...refreshed, ...SAME_NODES, ...stack("shop", op)])).toEqual([line]);
});

test.each([
  ["a provider", step("create", "pulumi:providers:command", "default_1_2_1")],
  ["the Command that removes a stack", step("update", `${STACK}$${COMMAND}`, "shop-stack-remove-shop")],
])("an update of %s is not called unchanged", (_, events) => {
  expect(ending([...stack("shop"), ...events]).at(-1)).toBe("Done in 0 s: updated Pulumi's state.");
});

test("a failed update of several stacks does not end with a stack's success", () => {
  const error = { diagnosticEvent: { severity: "error", message: "the droplet was refused" } };
  expect(ending([...stack("blog"), ...stack("shop"), error], 1)).toEqual([
    "blog: Unchanged: https://blog.example.org",
    "shop: Unchanged: https://shop.example.org",
    "The update failed after 0 s.",
  ]);
});
