import type { EngineEvent } from "@pulumi/pulumi/automation";

import { Costs } from "../../../../commands/verbs/deploy/costs";

const OFFERED = { small: 12, large: 24 };
const TYPES = { Droplet: "droplet", Volume: "volume", LoadBalancer: "loadBalancer", Firewall: "firewall" };
type Step = [op: string, type: keyof typeof TYPES, inputs?: object, old?: object];

const saved = (inputs: object, outputs: object = {}) => ({ inputs, outputs: { ...inputs, ...outputs } });
const SMALL = saved({ size: "small" }, { priceMonthly: 12, backups: false });
const replaces = (size: string): Step[] =>
  ["create-replacement", "replace", "delete-replaced"].map(op => [op, "Droplet", { size }, SMALL]);

function describeSteps(steps: readonly Step[], offered?: Record<string, number>): string | undefined {
  const costs = new Costs();
  for (const [op, name, inputs, old] of steps) {
    const type = `digitalocean:index/${TYPES[name]}:${name}`;
    const metadata = { op, type, urn: `urn:pulumi:prod::shop::${type}::web`, old, new: inputs && { inputs } };
    costs.onEvent({ resourcePreEvent: { metadata } } as EngineEvent);
  }
  return costs.describe(offered);
}

test.each<[string, Step[], string]>([
  ["a new droplet", [["create", "Droplet", { size: "small" }]], "Your droplets will cost $12 more a month."],
  ["a larger droplet", replaces("large"), "Your droplets will cost $12 more a month."],
  [
    "a new droplet with daily backups",
    [["create", "Droplet", { size: "small", backups: true }]],
    "Your droplets will cost $15.60 more a month.",
  ],
  [
    "a larger volume",
    [["update", "Volume", { size: 25 }, saved({ size: 10 })]],
    "Your block volumes will cost $1.50 more a month.",
  ],
  [
    "a load balancer with more nodes",
    [["update", "LoadBalancer", { sizeUnit: 3 }, saved({}, { sizeUnit: 1, type: "REGIONAL" })]],
    "Your load balancers will cost $24 more a month.",
  ],
  [
    "several products",
    [
      ["delete", "Droplet", undefined, SMALL],
      ["create", "LoadBalancer", {}],
      ["create", "Volume", { size: 100 }],
    ],
    "You will pay $10 more a month: droplets -$12, load balancers +$12, block volumes +$10.",
  ],
])("%s changes the monthly cost", (_, steps, sentence) => {
  expect(describeSteps(steps, OFFERED)).toBe(sentence);
});

test("the state has the price of a droplet that is removed, or that loses its backups", () => {
  expect(describeSteps([["delete", "Droplet", undefined, SMALL]])).toBe(
    "Your droplets will cost $12 less a month.",
  );
  const old = saved({ size: "small", backups: true }, { priceMonthly: 12 });
  expect(describeSteps([["update", "Droplet", { size: "small" }, old]])).toMatch(/\$3\.60 less/);
});

test.each<[string, Step[]]>([
  ["a replacement of the same size", replaces("small")],
  ["an unchanged droplet", [["same", "Droplet", { size: "unlisted" }, saved({ size: "unlisted" })]]],
  ["an imported droplet", [["import", "Droplet", { size: "small" }]]],
  [
    "a volume that is retained",
    [["delete", "Volume", undefined, { ...saved({ size: 9 }), retainOnDelete: true }]],
  ],
  ["a firewall", [["create", "Firewall", {}]]],
  [
    "new tags on a droplet whose backups were turned on in the control panel",
    [["update", "Droplet", { size: "small", tags: ["a"] }, saved({ size: "small" }, { backups: true })]],
  ],
  [
    "a new rule of a load balancer that has no known price",
    [["update", "LoadBalancer", { type: "GLOBAL", forwardingRules: [{}] }, saved({ type: "GLOBAL" })]],
  ],
])("%s gives no sentence", (_, steps) => {
  expect(describeSteps(steps, OFFERED)).toBeUndefined();
});

test("an unknown price does not count as nothing", () => {
  expect(describeSteps(replaces("[secret]"), OFFERED)).toBe(
    "The monthly cost may change, but the price of Droplet web is unknown.",
  );
});
