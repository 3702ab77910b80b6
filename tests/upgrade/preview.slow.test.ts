import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { currentNameOf } from "../../components/last-state/command-names";
import { STATE_FORMAT } from "../../components/last-state/format";
import { CLUSTER } from "../../lab/drivers/cli";
import { needing } from "../needs";
import { withEditedScripts } from "./edited-scripts";
import { onKeptState, type Resource } from "./kept-stack";
import { type KeptState, keptStates, versionOf } from "./kept-state";
import { isBefore, programFor } from "./released-program";

const test = needing("pulumi");

const MANAGERS = ["manager-0", "manager-1", "manager-2"];
const NODES = [...MANAGERS, "worker-0", "worker-1"];

/** The Commands that run again, only on managers. Each looks first, and changes only what differs. */
const RUNS_AGAIN = MANAGERS.flatMap(node => [`${node}-backup`, `${node}-docker-api`]);
/** The Commands that change only in the state. Each runs when its node is removed. */
const RUNS_LATER = [
  ...[...NODES, "db-0"].map(node => `${node}-leave`),
  ...["shop", "ingress"].flatMap(stack => [`${stack}-stack-remove-${stack}`, `${stack}-stack-scripts`]),
  ...["ca-rotation", "manager-token-rotated", "worker-token-rotated"],
];
/** The Commands that may be replaced, which only read. No pool is reconciled, because one of its nodes may be off. */
const RUNS_ANEW = ["read-autolock-key", "read-tokens"];
/** The Commands that point the nodes' timers to the new scripts, and the copies that they need. */
const TIMERS = [...NODES, "db-0"].flatMap(node =>
  ["alerts", "backup-timer", "scripts"].map(name => `${node}-${name}`),
);
/** The copies of the scripts, which each version replaces. */
const COPIES = MANAGERS.map(node => `${node}-scripts`);

/** The upgrade to 0.13.0 gives the proxy new flags, as the changelog says. It deploys no other stack. */
const PROXY = ["ingress-stack-deploy", "ingress-stack-scripts"];
const getsNewProxy = (title: string) => isBefore(versionOf(title), "0.13.0");
/** It records that deployment in the state. */
const PROXY_MOUNTS = "ingress-stack-mounts";
/** A stack that builds images records their former hashes in the state. That Command runs nothing. */
const recordsImages = ({ config }: KeptState) => JSON.stringify(config).includes("repository");
/** It is updated in place, for its timeout and the PROXY protocol, and keeps its address. */
const BALANCER = "LoadBalancer ingress";

/** The provider that takes over the reserved IPs, which stay the same. */
const IP_PROVIDER = "digitalocean-swarm-reserved-ips";

/** The resources that are new. A preview assumes that all workers are on; `up` leaves out those that are off. */
const MADE = [
  IP_PROVIDER,
  ...["default", "docker-api", "managers-settings", "read-tokens", "record-placement", "record-protection"],
  ...NODES.flatMap(node => [`${node}-scripts`, `${node}-image-cleanup`]),
  ...["shop-stack-mounts", "ingress-stack-mounts"],
  // 0.1.0 gave nodes no names.
  ...["manager-reconcile", "worker-reconcile"],
];

/** The resources that are no longer needed. Nothing runs when they are deleted. */
const GONE = [
  // Workers get the scripts again when something is to run there.
  ...["worker-0", "worker-1", "db-0"].map(node => `${node}-scripts`),
  ...["control", "manager-settle", "manager-token", "worker-settle", "worker-token"],
  ...["backup", "docker-api", "manager-pool", "worker-pool"].map(name => `${name}-settings`),
  ...["ca-rotation", "manager-token-rotated", "members", "worker-token-rotated"],
];

/** The resources of the state that was last previewed. */
let resources: readonly Resource[] = [];

let dir = "";
beforeEach(() => void (dir = mkdtempSync(path.join(tmpdir(), "upgrade-"))));
afterEach(() => rmSync(dir, { recursive: true, force: true }));

/**
 * Returns the steps of a preview: the resources' names by operation, without the cluster's name as a prefix.
 *
 * @param folder - A copy of the program to run instead of this repository's.
 */
async function preview(kept: KeptState, folder?: string): Promise<Record<string, string[]>> {
  ({ resources } = kept.state.deployment as { resources: Resource[] });
  const project = { ...CLUSTER, main: programFor(kept.config, folder) };
  const { steps, log } = await onKeptState(kept, project, (driver, config, env) =>
    driver.preview(config, { env }),
  );
  expect(log).not.toContain("this release");

  const names: Record<string, string[]> = {};
  // Another build of a provider records another version of its framework.
  const relevant = steps.filter(
    ({ op, urn }) => op !== "update" || !urn.includes("::pulumi:providers:command::"),
  );
  for (const { op, urn } of relevant) (names[op] ??= []).push(nameOf(urn));
  for (const found of Object.values(names)) found.sort();
  // Each cluster with an ingress has a single manager.
  expect(log.includes("the proxy restarts")).toBe(names.replace?.includes("ingress-stack-deploy") ?? false);
  return names;
}

/** Returns the kind and name of a DigitalOcean resource, today's name of a Command, and only the name of any other. */
function nameOf(urn: string): string {
  const [, kind = "", name = ""] = /([^$:]+:[^$]*)::(?:swarm-)?([^:]*)$/.exec(urn) ?? [];
  if (kind === "command:remote:Command") return currentNameOf(name);
  return kind.startsWith("digitalocean:") ? `${kind.split(":").at(-1) ?? ""} ${name}` : name;
}

describe.each(keptStates())("the cluster of %s", (title, kept) => {
  test("is taken over: nothing is replaced, and no node joins again", async () => {
    const { same = [], update = [], create = [], delete: gone = [], ...others } = await preview(kept);
    const proxy = resources
      .map(({ urn }) => nameOf(urn))
      .filter(name => getsNewProxy(title) && PROXY.includes(name));
    const timers = "digitalocean-swarm:volumeBackups" in kept.config ? TIMERS : [];
    expect(Object.values(others).flat()).toEqual(expect.arrayContaining(proxy));
    expect([...RUNS_ANEW, ...timers, ...COPIES, ...proxy]).toEqual(
      expect.arrayContaining(Object.values(others).flat()),
    );
    expect(GONE).toEqual(expect.arrayContaining(gone));
    // No deletion may run a script: 0.1.0's would turn the Docker API off, or refuse the deletion of a rotation.
    const runAtDeletion = resources.filter(({ inputs }) => inputs?.delete).map(({ urn }) => nameOf(urn));
    const deleted = [...gone, ...Object.values(others).flat()];
    expect(deleted.filter(one => runAtDeletion.includes(one))).toEqual([]);
    expect([...MADE, ...RUNS_AGAIN, ...RUNS_ANEW]).toEqual(expect.arrayContaining(create));
    const records = recordsImages(kept) ? [PROXY_MOUNTS, "shop-stack-mounts"] : [PROXY_MOUNTS];
    expect([...RUNS_AGAIN, ...RUNS_LATER, ...timers, BALANCER, ...records]).toEqual(
      expect.arrayContaining(update),
    );
    const lasting =
      /^(Droplet|Volume|Firewall|ReservedIp\w*|LoadBalancer|Certificate|DnsRecord) |^bootstrap$|-join$|-stack-deploy$/;
    const names = resources
      .map(({ urn }) => nameOf(urn))
      .filter(name => lasting.test(name) && !proxy.includes(name));
    expect(names).toEqual(expect.arrayContaining(["bootstrap", "Droplet worker-1", "worker-1-join"]));
    expect([...same, ...update.filter(name => name === BALANCER)]).toEqual(expect.arrayContaining(names));
  });
});

/** The states of 0.9.0 and of later releases. Their upgrade may only change the scripts, and deploy the proxy. */
const RECENT_STATES = keptStates().filter(([title]) => !isBefore(versionOf(title), "0.9.0"));

describe.each(RECENT_STATES)("the cluster of %s", (title, kept) => {
  test("gets new scripts, and nothing else changes", async () => {
    // With edited scripts, the steps are the same whether or not a script has changed since the release.
    const edited = path.dirname(withEditedScripts(path.join(dir, "edited")));
    const steps = await preview(kept, edited);

    const named = (...patterns: RegExp[]) =>
      resources
        .map(({ urn }) => nameOf(urn))
        .filter(name => patterns.some(pattern => pattern.test(name)))
        .sort();
    const timers = named(/-\d-(alerts|backup-timer)$/);
    // Up to 0.11.0, the join tokens in the state may be outdated, so they are read again.
    const tokens = isBefore(versionOf(title), "0.12.0") ? named(/^read-tokens$/) : [];
    const proxy = getsNewProxy(title) ? named(/^ingress-stack-(deploy|scripts)$/) : [];
    const replaced = [...timers, ...named(/^manager-\d-scripts$/), ...tokens, ...proxy].sort();
    const copiesOnWorkers = named(/^(worker|db)-\d-scripts$/);
    const updated = named(
      /^manager-\d-(backup|docker-api)$/,
      /-\d-leave$/,
      /-stack-(scripts|remove-\w+)$/,
      ...(getsNewProxy(title) ? [/^ingress-stack-mounts$/] : []),
      ...(recordsImages(kept) ? [/^shop-stack-mounts$/] : []),
    ).filter(name => !proxy.includes(name));

    expect(steps).toEqual({
      same: expect.any(Array) as string[],
      ...(named(/^ReservedIp /).length > 0 && named(/-reserved-ips$/).length === 0
        ? { create: [IP_PROVIDER] }
        : {}),
      "create-replacement": replaced,
      replace: replaced,
      "delete-replaced": replaced,
      // A worker gets the new scripts only if it has a timer.
      ...(timers.length > 0
        ? { update: [...updated, ...copiesOnWorkers].sort() }
        : { update: updated, delete: copiesOnWorkers }),
    });
  });
});

test("an upgrade that was interrupted after it has renamed one Command runs none of the renamed Commands", async () => {
  const [, kept] = keptStates().find(([title]) => title === "0.12.0-secured") as [string, KeptState];
  const halfRenamed = JSON.stringify(kept).replaceAll('::swarm-data"', '::swarm-record-placement"');
  expect(halfRenamed).toMatch(/::swarm-record-placement".*::swarm-rotation"/);

  const { same } = await preview(JSON.parse(halfRenamed) as KeptState);
  expect(same).toEqual(
    expect.arrayContaining(["record-placement", "record-protection", "read-tokens", "read-autolock-key"]),
  );
});

test("a cluster that a newer version has changed is refused", async () => {
  const [[, kept]] = keptStates() as [[string, KeptState]];
  const { resources: all } = kept.state.deployment as { resources: Resource[] };
  const stack = all.find(({ type }) => type === "pulumi:pulumi:Stack");
  Object.assign(stack?.outputs ?? {}, { stateFormat: STATE_FORMAT + 1 });
  await expect(preview(kept)).rejects.toMatchObject({
    log: expect.stringMatching(/newer version of this program.*Nothing was changed/) as string,
  });
});
