/** Follows the droplets, block volumes and load balancers in a preview, and says how the monthly cost changes. */
import { isDeepStrictEqual } from "node:util";

import type { EngineEvent, StepEventMetadata } from "@pulumi/pulumi/automation";

import { briefly } from "../../../components/applications/stack/preview/brief";
import { BACKUP_SHARES, BALANCER_PRICE, VOLUME_PRICE } from "../../common/prices";
import { titleOf } from "./urns";

type Properties = Readonly<Record<string, unknown>>;
/** The monthly prices of droplets, by their size. */
type Prices = Readonly<Record<string, number>>;

interface Product {
  readonly plural: string;
  /** The properties on which the price depends. */
  readonly keys: readonly string[];
  /** Returns NaN if the price depends on a value that is secret or not known yet. */
  readonly priceOf: (properties: Properties, prices: Prices) => number;
}

const PRODUCTS: Readonly<Record<string, Product>> = {
  "digitalocean:index/droplet:Droplet": {
    plural: "droplets",
    keys: ["size", "backups", "backupPolicy"],
    priceOf: dropletPrice,
  },
  "digitalocean:index/volume:Volume": {
    plural: "block volumes",
    keys: ["size"],
    priceOf: ({ size }) => Number(size) * VOLUME_PRICE,
  },
  "digitalocean:index/loadBalancer:LoadBalancer": {
    plural: "load balancers",
    keys: ["size", "sizeUnit"],
    priceOf: balancerPrice,
  },
};
const BALANCER_NODES: Readonly<Record<string, number>> = { "lb-small": 1, "lb-medium": 3, "lb-large": 6 };
/** An import costs nothing more, and `replace` only stands between the two steps that do its work. */
const BEGINS = ["create", "create-replacement", "update"];
const ENDS = ["delete", "delete-replaced", "update"];
const MAX_LISTED_RESOURCES = 3;

export class Costs {
  private readonly steps: { readonly step: StepEventMetadata; readonly product: Product }[] = [];

  public readonly onEvent = ({ resourcePreEvent }: EngineEvent): void => {
    const step = resourcePreEvent?.metadata;
    const product = step && PRODUCTS[step.type];
    if (product) this.steps.push({ step, product });
  };

  /**
   * Returns a sentence about the difference, or `undefined` if the cost stays the same.
   * @param offered - The prices that the program has read. It reads them only if it creates a droplet.
   */
  public describe(offered: Prices = {}): string | undefined {
    const prices = { ...this.pricesInState(), ...offered };
    const cents = new Map<string, number>();
    const unknown = new Set<string>();
    for (const { step, product } of this.steps) {
      const difference = Math.round(100 * differenceOf(step, product, prices));
      if (Number.isNaN(difference)) unknown.add(titleOf(step));
      else cents.set(product.plural, (cents.get(product.plural) ?? 0) + difference);
    }

    // Without the price of a new resource, the savings of the one that it replaces would mislead.
    if (unknown.size > 0)
      return `The monthly cost may change, but the price of ${briefly([...unknown], MAX_LISTED_RESOURCES)} is unknown.`;
    return describeDifferences([...cents].filter(([, difference]) => difference !== 0));
  }

  private pricesInState(): Prices {
    const droplets = this.steps.map(({ step }): Properties => step.old?.outputs ?? {});
    return Object.fromEntries(
      droplets.flatMap(({ size, priceMonthly }) =>
        typeof priceMonthly === "number" ? [[String(size), priceMonthly]] : [],
      ),
    );
  }
}

function differenceOf(step: StepEventMetadata, { keys, priceOf }: Product, prices: Prices): number {
  const old = step.old;
  const isSame = (key: string) => isDeepStrictEqual(old?.inputs[key], step.new?.inputs[key]);
  if (step.op === "update" && keys.every(isSame)) return 0;

  const before = { ...old?.inputs, ...old?.outputs };
  // The provider keeps a property that the inputs leave out, such as backups that were turned on in the control panel.
  const after = { ...(step.op === "update" && withoutKeysOf(before, old?.inputs)), ...step.new?.inputs };
  const isRetained = step.op !== "update" && old?.retainOnDelete;

  const added = BEGINS.includes(step.op) ? priceOf(after, prices) : 0;
  const saved = ENDS.includes(step.op) && !isRetained ? priceOf(before, prices) : 0;
  return added - saved;
}

const withoutKeysOf = (properties: Properties, other: Properties = {}): Properties =>
  Object.fromEntries(Object.entries(properties).filter(([key]) => !(key in other)));

function dropletPrice({ size, backups, backupPolicy }: Properties, prices: Prices): number {
  const { plan = "daily" } = (backupPolicy ?? {}) as { plan?: string };
  const share = backups === true ? (BACKUP_SHARES[plan] ?? NaN) : 0;
  return (prices[String(size)] ?? NaN) * (1 + share);
}

function balancerPrice({ type, size, sizeUnit }: Properties): number {
  if (type && type !== "REGIONAL") return NaN;
  const nodes = sizeUnit ? Number(sizeUnit) : size ? BALANCER_NODES[size as string] : 1;
  return (nodes ?? NaN) * BALANCER_PRICE;
}

/** @param differences - In cents, with the plural of each product. */
function describeDifferences(differences: readonly (readonly [string, number])[]): string | undefined {
  const [first] = differences;
  if (!first) return undefined;

  const total = differences.reduce((sum, [, cents]) => sum + cents, 0);
  const change =
    total === 0 ? "the same each month" : `${dollars(total)} ${total > 0 ? "more" : "less"} a month`;
  if (differences.length === 1) return `Your ${first[0]} will cost ${change}.`;

  const parts = differences.map(([plural, cents]) => `${plural} ${cents > 0 ? "+" : "-"}${dollars(cents)}`);
  return `You will pay ${change}: ${parts.join(", ")}.`;
}

const dollars = (cents: number): string => `$${(Math.abs(cents) / 100).toFixed(cents % 100 === 0 ? 0 : 2)}`;
