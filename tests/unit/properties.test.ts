import { execFileSync } from "node:child_process";

import * as fc from "fast-check";

import type { SwarmClusterArgs } from "../../components";
import { quote } from "../../components/common/quote";
import { Reader } from "../../components/common/reader";
import { contains, isNetworkAddress, overlap, parseCidr } from "../../components/network/cidr";
import { guardedPorts } from "../../components/network/firewall";
import { swarmPorts } from "../../components/network/ports";
import { indices, resolvePool } from "../../components/nodes/resolve";
import { rosterOf } from "../../components/swarm/membership/reconcile-pool";
import { sampling } from "../sampling";
import { faultsOf } from "./helpers/cluster";

fc.configureGlobal(sampling());

/** Ranges within 10.0.0.0/24, small enough to list all their addresses. */
const range = fc
  .record({ last: fc.integer({ min: 0, max: 255 }), prefix: fc.integer({ min: 24, max: 32 }) })
  .map(({ last, prefix }) => ({ last, prefix, text: `10.0.0.${last}/${prefix}` }));

function members({ last, prefix }: { last: number; prefix: number }): Set<number> {
  const size = 2 ** (32 - prefix);
  const first = Math.floor(last / size) * size;
  return new Set(Array.from({ length: size }, (_, i) => first + i));
}

function parsed(text: string) {
  const cidr = parseCidr(text);
  if (!cidr) throw new Error(`${text} was not parsed`);
  return cidr;
}

describe("CIDR ranges", () => {
  test("overlap as their addresses do, whichever comes first", async () => {
    await fc.assert(
      fc.property(range, range, (one, other) => {
        const shared = [...members(one)].some(address => members(other).has(address));
        expect(overlap(parsed(one.text), parsed(other.text))).toBe(shared);
        expect(overlap(parsed(other.text), parsed(one.text))).toBe(shared);
      }),
    );
  });

  test("contain one another as their addresses do", async () => {
    await fc.assert(
      fc.property(range, range, (outer, inner) => {
        const all = [...members(inner)].every(address => members(outer).has(address));
        expect(contains(parsed(outer.text), parsed(inner.text))).toBe(all);
      }),
    );
  });

  test("are networks when they start at their first address", async () => {
    await fc.assert(
      fc.property(range, one => {
        expect(isNetworkAddress(parsed(one.text))).toBe(Math.min(...members(one)) === one.last);
      }),
    );
  });

  test("of IPv4 and IPv6 have nothing in common", () => {
    expect(overlap(parsed("0.0.0.0/0"), parsed("::/0"))).toBe(false);
    expect(overlap(parsed("2001:db8::/32"), parsed("2001:db8:1::/48"))).toBe(true);
    expect(isNetworkAddress(parsed("2001:db8::1/32"))).toBe(false);
  });

  test.each(["10.0.0.0", "10.0.0.0/33", "10.0.0/8", "010.0.0.0/8", "0x0a.0.0.0/8", "a/8", "", "::/129"])(
    "do not include %p",
    text => expect(parseCidr(text)).toBeUndefined(),
  );
});

test("a pool's indices are the lowest numbers that are not skipped: as many as wanted, distinct and in order", async () => {
  const skips = fc.array(fc.nat(40));
  await fc.assert(
    fc.property(fc.nat(60), skips, (count, skip) => {
      const found = indices(count, skip);
      expect(found).toHaveLength(count);
      expect([...new Set(found)].sort((a, b) => a - b)).toEqual(found);
      expect(found.filter(index => skip.includes(index))).toEqual([]);
      const below = Array.from({ length: (found.at(-1) ?? -1) + 1 }, (_, i) => i);
      expect(below.filter(index => !found.includes(index) && !skip.includes(index))).toEqual([]);
    }),
  );
});

/** Returns whether a pool's name could be the name of a node of another pool. */
const namesNodeOf = (pools: string[], name: string) =>
  pools.some(one => name.startsWith(`${one}-`) && /^\d+-[a-z]/.test(name.slice(one.length + 1)));
const name = fc.stringMatching(/^[a-z]([a-z0-9-]{0,18}[a-z0-9])?$/).filter(text => text !== "manager");
const label = fc.stringMatching(/^[a-zA-Z0-9]([a-zA-Z0-9._/-]{0,10}[a-zA-Z0-9])?$/);
const text = fc.string({ unit: "grapheme" }).filter(value => !/\p{Cc}/u.test(value));
const node = {
  size: fc.constantFrom("s-1vcpu-2gb", "c-4"),
  labels: fc.dictionary(label, text, { maxKeys: 4, noNullPrototype: true }),
  availability: fc.constantFrom("active" as const, "pause" as const, "drain" as const),
  revision: fc.oneof(fc.nat(9999).map(String), fc.stringMatching(/^[a-z0-9]([a-z0-9-]{0,10}[a-z0-9])?$/)),
};
const guarded = new Set(guardedPorts(swarmPorts()).map(({ first }) => first));
const pool = fc
  .record(
    {
      count: fc.nat(20),
      ...node,
      skip: fc.array(fc.nat(30)),
      nodes: fc.dictionary(fc.nat(20).map(String), fc.record(node, { requiredKeys: [] }), {
        noNullPrototype: true,
      }),
    },
    { requiredKeys: ["count"] },
  )
  // Only the settings of nodes that the pool has are kept.
  .map(one => ({
    ...one,
    nodes: Object.fromEntries(
      Object.entries(one.nodes ?? {}).filter(([key]) => indices(one.count, one.skip).includes(Number(key))),
    ),
  }));
const soundArgs: fc.Arbitrary<SwarmClusterArgs> = fc.record(
  {
    region: fc.constantFrom("fra1", "nyc3"),
    managers: fc.record({ count: fc.constantFrom(1, 3, 5, 7), ...node }, { requiredKeys: ["count"] }),
    workers: fc
      .dictionary(name, pool, { maxKeys: 4, noNullPrototype: true })
      .filter(
        workers => !Object.keys(workers).some(one => namesNodeOf(["manager", ...Object.keys(workers)], one)),
      ),
    firewall: fc.record(
      {
        sshFrom: fc.array(
          range.map(one => one.text),
          { minLength: 1, maxLength: 5 },
        ),
        publish: fc.array(
          fc
            .integer({ min: 1, max: 65535 })
            .filter(port => !guarded.has(port))
            .map(String),
          { maxLength: 40 },
        ),
      },
      { requiredKeys: ["sshFrom"] },
    ),
    tags: fc.array(fc.stringMatching(/^[a-zA-Z0-9_:-]{1,20}$/), { maxLength: 4 }),
    dockerVersion: fc.constantFrom("any", "distribution", "28.5.1"),
    dockerMirror: fc.constantFrom("https://m.example", "http://10.0.0.1:8081/docker/ce", "http://[::1]:80/a"),
    timeouts: fc.record({ boot: fc.integer({ min: 1, max: 3600 }) }, { requiredKeys: [] }),
  },
  { requiredKeys: ["region", "managers", "firewall"] },
);

test("sound arguments have no error, and make distinct hostnames of at most 63 characters, Pulumi's suffix included", async () => {
  await fc.assert(
    fc.property(name, soundArgs, (cluster, args) => {
      expect(faultsOf(cluster, args)).toEqual([]);
      const pools = Object.entries({ manager: args.managers, ...args.workers });
      const names = pools.flatMap(([key, one]) =>
        resolvePool(new Reader("demo"), key, key, "worker", one).map(({ name }) => `${cluster}-${name}`),
      );
      for (const one of names) expect(`${one}-0123abc`.length).toBeLessThanOrEqual(63);
      expect(new Set(names).size).toBe(pools.reduce((sum, [, { count }]) => sum + count, 0));
    }),
  );
});

test("quoted words come back from bash as they went in", async () => {
  const words = fc.array(
    fc.string({ unit: "binary" }).filter(word => !word.includes("\0")),
    { minLength: 1 },
  );
  await fc.assert(
    fc.property(words, list => {
      const source = `printf '%s\\0' ${list.map(quote).join(" ")}`;
      const out = execFileSync("bash", ["--norc", "-c", source], { encoding: "utf8" });
      expect(out.split("\0").slice(0, -1)).toEqual(list);
    }),
    sampling(60),
  );
});

test("a roster does not depend on the order in which labels were written", async () => {
  await fc.assert(
    fc.property(fc.uniqueArray(fc.tuple(label, text), { selector: ([key]) => key }), pairs => {
      const entry = (labels: [string, string][]) =>
        rosterOf([{ id: "id", name: "web-0", availability: "active", labels: Object.fromEntries(labels) }]);
      expect(JSON.stringify(entry([...pairs].reverse()))).toBe(JSON.stringify(entry(pairs)));
    }),
  );
});
