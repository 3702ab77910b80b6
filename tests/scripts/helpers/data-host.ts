/** A swarm with a manager and two workers, for the tests of data. */
import type { DiskReport, Inputs } from "../../../components/swarm/commands/script";
import type { NodeState } from "./engine-objects";
import { FakeHost } from "./fake-host";

export const DATA = "digitalocean-swarm.data";
export const DISPOSABLE = { "digitalocean-swarm.disposable": "true" };
export const ROWS = `${DATA}.volume.shop_rows`;
/** The pin of a service to the first copy of `shop_rows`. */
export const PIN = `node.labels.${ROWS}==here`;

/** Adds a node whose ID is its name, and whose hostname is that with `host-` before it. */
export function addNode(host: FakeHost, id: string, { labels, ...state }: NodeState = {}): FakeHost {
  return host.node(id, {
    Hostname: `host-${id}`,
    labels: { "digitalocean-swarm.node": id, ...labels },
    ...state,
  });
}

/** Returns the manager of a swarm that has these nodes, by default `web-0` and `web-1`. */
export function swarmWith(
  nodes: Readonly<Record<string, NodeState>> = {},
  deleteData: readonly string[] = [],
): FakeHost {
  const host = new FakeHost().manager();
  for (const [id, state] of Object.entries({ "web-0": {}, "web-1": {}, ...nodes })) addNode(host, id, state);
  addNode(host, "manager-0", { Role: "manager", Reachability: "reachable" });
  const hostnames = [...host.engine.nodes.keys()].map(id => `host-${id}`);
  host.engine.swarm.Spec.Labels = {
    [`${DATA}.known`]: "true",
    [`${DATA}.consents`]: JSON.stringify(deleteData.map(entry => ({ entry, hostnames }))),
  };
  return host;
}

/** Runs permit-deletion.py with these entries of `deleteData`. */
export async function permit(
  host: FakeHost,
  NAMES: readonly string[],
  SPENT: readonly string[] = [],
): Promise<void> {
  const input = { CLUSTER: "the-cluster", NAMES, SPENT, IS_PROTECTED: false };
  expect(await host.run("permit-deletion", input)).toMatchObject({ code: 0 });
}

/** Returns the entry that an error advises to add to `deleteData`. */
export const advisedEntry = (error: string): string =>
  /add (\S+) to the cluster's deleteData/.exec(error)?.[1] ?? "";

/** Returns the records of all nodes: `web-0 shop_rows=here`. */
export function records({ engine }: FakeHost): string[] {
  return [...engine.nodes.values()].flatMap(({ ID, Spec }) =>
    Object.entries(Spec.Labels ?? {}).flatMap(([key, value]) => {
      const [, kind, name = ""] = /\.data\.(volume|hex)\.(.+)/.exec(key) ?? [];
      return kind ? [`${ID} ${kind === "hex" ? Buffer.from(name, "hex").toString() : name}=${value}`] : [];
    }),
  );
}

/** Returns a host's report as version 0.11.0 has stored it, unless `more` has the details. */
export const disk = (id: string, more: Partial<DiskReport>): DiskReport => ({
  id,
  lasting: [],
  found: [],
  former_name: "",
  ...more,
});

/** Runs record-data.py for the manager and the two workers. */
export const record = (host: FakeHost, more: Partial<Inputs["record-data"]> = {}) =>
  host.run("record-data", {
    CLUSTER: "the-cluster",
    MEMBERS: ["manager-0", "web-0", "web-1"],
    ASKED: "0 ",
    DISKS: [],
    GONE: [],
    FORMER: {},
    UNGUARDED: [],
    UNMATCHED: [],
    START_SECONDS: 5,
    ...more,
  });
