import { createHmac } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { STATE_FORMAT } from "../../components/last-state/format";
import { CliDriver, CLUSTER } from "../../lab/drivers/cli";
import { needing } from "../needs";
import { withEditedScripts } from "./edited-scripts";
import { KEPT_STACK, type KeptState, keptStates } from "./kept-state";
import { isBefore, programFor, type Version } from "./released-program";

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
const RUNS_ANEW = ["unlock-key", "rotation"];
/** The Commands that point the nodes' timers to the new scripts, and the copies that they need. */
const TIMERS = [...NODES, "db-0"].flatMap(node =>
  ["alerts", "volume-backups", "scripts"].map(name => `${node}-${name}`),
);
/** The copies of the scripts, which each version replaces. */
const COPIES = MANAGERS.map(node => `${node}-scripts`);

/** The upgrade from 0.4.0 deploys the proxy again, as the changelog says. It deploys no other stack. */
const PROXY = ["ingress-stack-deploy", "ingress-stack-scripts"];
/** It is updated in place, for its timeout and the PROXY protocol, and keeps its address. */
const BALANCER = "LoadBalancer ingress";

/** The provider that takes over the reserved IPs, which stay the same. */
const IP_PROVIDER = "digitalocean-swarm-reserved-ips";

/** The resources that are new. A preview assumes that all workers are on; `up` leaves out those that are off. */
const MADE = [
  IP_PROVIDER,
  ...["default", "docker-api", "managers-settings", "rotation", "data", "delete-data"],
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

/** The fields of a state's resources that these tests use. */
interface Resource {
  readonly urn: string;
  readonly type: string;
  readonly inputs?: Readonly<Record<string, unknown>>;
  readonly outputs: Readonly<Record<string, unknown>>;
}
/** The state's resources, from which a preview's questions about VPCs and droplets are answered. */
let resources: readonly Resource[] = [];
const outputsOf = (type: string) =>
  resources.filter(resource => resource.type.endsWith(`:${type}`)).map(({ outputs }) => outputs);
const DEFAULT_VPC = {
  name: "default-fra1",
  region: "fra1",
  ip_range: "10.114.0.0/20",
  default: true,
};
function answer(url: string): object | undefined {
  const own = outputsOf("Vpc").map(({ ipRange, ...vpc }) => ({ ...vpc, ip_range: ipRange }));
  // If the cluster has no VPC of its own, its droplets are in the default one.
  const id = own.length > 0 ? "default" : outputsOf("Droplet")[0]?.vpcUuid;
  const vpcs = [{ ...DEFAULT_VPC, id }, ...own] as { id: string }[];
  const droplets = outputsOf("Droplet").map(({ id, name, tags, vpcUuid, volumeIds }) => ({
    id: Number(id),
    name,
    tags,
    vpc_uuid: vpcUuid,
    volume_ids: volumeIds,
    status: "active",
    networks: { v4: [], v6: [] },
    region: { slug: "fra1" },
    size: { slug: "s-1vcpu-2gb" },
    image: { slug: "ubuntu-24-04-x64" },
  }));
  const path = new URL(url, "http://here").pathname;
  if (path === "/v2/vpcs") return { vpcs };
  if (path === "/v2/droplets") return { droplets };
  return path.startsWith("/v2/vpcs/") ? { vpc: vpcs.find(vpc => path.endsWith(vpc.id)) } : undefined;
}
const api = createServer(({ url = "" }, response) => {
  const found = answer(url);
  response.writeHead(found ? 200 : 404).end(JSON.stringify(found ?? { id: "not_found", message: url }));
});
beforeAll(() => new Promise<void>(resolve => api.listen(0, "127.0.0.1", resolve)));
afterAll(() => void api.close());

let dir = "";
beforeEach(() => {
  // The states were made with the driver's own passphrase.
  delete process.env.PULUMI_CONFIG_PASSPHRASE;
  dir = mkdtempSync(path.join(tmpdir(), "upgrade-"));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

/** The keys of a deployment's input that its version does not cover. */
const NO_TRIGGERS = [
  "release",
  "plain",
  "built",
  "sources",
  "filled",
  "nested",
  "uploaded",
  "folders",
  "earlier_mounts",
  "new_mounts",
  "shown",
  "setting_prefix",
  "address",
  "http_ranges",
  "origin",
  "was_deployed",
];
/** The contents of a stack's configs, or their versions. No kept stack has secrets. */
interface ByKind {
  readonly configs: Readonly<Record<string, string>>;
}

/** Returns a state as text, in which what is derived from a secret fits the secret's stand-in. */
function fitted(kept: KeptState): string {
  const all = (kept.state.deployment as { resources: Resource[] }).resources;
  const plain = (secret: unknown) => JSON.parse((secret as { plaintext: string }).plaintext) as string;
  const { sshPrivateKey, unlockKey } = all.find(({ type }) => type === "pulumi:pulumi:Stack")?.outputs ?? {};
  let text = JSON.stringify(kept);
  if (unlockKey) text = text.replaceAll(new RegExp(`${plain(unlockKey)}\\b`, "g"), "SWMKEY-$&");
  for (const { inputs = {} } of all.filter(({ urn }) => urn.endsWith("-stack-deploy"))) {
    const fit = (version: string, value: unknown) => {
      const hmac = createHmac("sha256", plain(sshPrivateKey)).update(JSON.stringify(value));
      text = text.replaceAll(version, hmac.digest("hex").slice(0, version.length));
    };
    const [, { versions }, attempt] = inputs.triggers as [unknown, { versions: ByKind }, string];
    const sent = JSON.parse(plain(inputs.stdin)) as { contents: ByKind };
    const asked = Object.entries(sent).filter(([key]) => !NO_TRIGGERS.includes(key));
    fit(attempt.replace(/ .*/, ""), JSON.stringify(Object.fromEntries(asked)));
    for (const [name, version] of Object.entries(versions.configs)) fit(version, sent.contents.configs[name]);
  }
  return text;
}

/**
 * Returns the steps of a preview: the resources' names by operation, without the cluster's name as a prefix.
 *
 * @param folder - A copy of the program to run instead of this repository's.
 */
async function preview(kept: KeptState, folder?: string): Promise<Record<string, string[]>> {
  const lab = kept.config["digitalocean:apiEndpoint"] as string;
  const here = `http://127.0.0.1:${(api.address() as AddressInfo).port}`;
  // The state has the API's address, too.
  const { config, state } = JSON.parse(fitted(kept).replaceAll(lab, here)) as KeptState;
  ({ resources } = state.deployment as { resources: Resource[] });
  const driver = new CliDriver(path.join(dir, "stack"), KEPT_STACK, {
    ...CLUSTER,
    main: programFor(config, folder),
  });
  await driver.importState(state);
  // The hosts of a kept state are gone.
  writeFileSync(path.join(dir, "ssh"), "#!/bin/sh\nexit 255\n", { mode: 0o755 });
  const env = { PATH: [dir, process.env.PATH].join(path.delimiter) };
  const { steps, log } = await driver.preview(config, { env });
  expect(log).not.toContain("this release");

  const names: Record<string, string[]> = {};
  // Another build of a provider records another version of its framework.
  const relevant = steps.filter(
    ({ op, urn }) => op !== "update" || !urn.includes("::pulumi:providers:command::"),
  );
  for (const { op, urn } of relevant) (names[op] ??= []).push(nameOf(urn));
  for (const found of Object.values(names)) found.sort();
  return names;
}

/** Returns the kind and name of a DigitalOcean resource, and only the name of any other. */
function nameOf(urn: string): string {
  const [, kind = "", name = ""] = /([^$:]+:[^$]*)::(?:swarm-)?([^:]*)$/.exec(urn) ?? [];
  return kind.startsWith("digitalocean:") ? `${kind.split(":").at(-1) ?? ""} ${name}` : name;
}

describe.each(keptStates())("the cluster of %s", (title, kept) => {
  test("is taken over: nothing is replaced, and no node joins again", async () => {
    const { same = [], update = [], create = [], delete: gone = [], ...others } = await preview(kept);
    const proxy = resources
      .map(({ urn }) => nameOf(urn))
      .filter(name => title.startsWith("0.4.0-") && PROXY.includes(name));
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
    expect([...RUNS_AGAIN, ...RUNS_LATER, ...timers, BALANCER]).toEqual(expect.arrayContaining(update));
    const lasting =
      /^(Droplet|Volume|Firewall|ReservedIp\w*|LoadBalancer|Certificate|DnsRecord) |^bootstrap$|-join$|-stack-deploy$/;
    const names = resources
      .map(({ urn }) => nameOf(urn))
      .filter(name => lasting.test(name) && !proxy.includes(name));
    expect(names).toEqual(expect.arrayContaining(["bootstrap", "Droplet worker-1", "worker-1-join"]));
    expect([...same, ...update.filter(name => name === BALANCER)]).toEqual(expect.arrayContaining(names));
  });
});

/** The states of 0.9.0 and of later releases. Their upgrade may have only the steps that any change of a script causes. */
const RECENT_STATES = keptStates().filter(
  ([title]) => !isBefore(title.replace(/-.*/, "") as Version, "0.9.0"),
);

describe.each(RECENT_STATES)("the cluster of %s", (_title, kept) => {
  test("gets new scripts, and nothing else changes", async () => {
    // With edited scripts, the steps are the same whether or not a script has changed since the release.
    const edited = path.dirname(withEditedScripts(path.join(dir, "edited")));
    const steps = await preview(kept, edited);

    const named = (...patterns: RegExp[]) =>
      resources
        .map(({ urn }) => nameOf(urn))
        .filter(name => patterns.some(pattern => pattern.test(name)))
        .sort();
    const timers = named(/-\d-(alerts|volume-backups)$/);
    // Up to 0.11.0, the join tokens in the state may be outdated, so they are read again.
    const replaced = [...timers, ...named(/^manager-\d-scripts$/, /^rotation$/)].sort();
    const copiesOnWorkers = named(/^(worker|db)-\d-scripts$/);
    const updated = named(/^manager-\d-(backup|docker-api)$/, /-\d-leave$/, /-stack-(scripts|remove-\w+)$/);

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

test("a cluster that a newer version has changed is refused", async () => {
  const [[, kept]] = keptStates() as [[string, KeptState]];
  const { resources: all } = kept.state.deployment as { resources: Resource[] };
  const stack = all.find(({ type }) => type === "pulumi:pulumi:Stack");
  Object.assign(stack?.outputs ?? {}, { stateFormat: STATE_FORMAT + 1 });
  await expect(preview(kept)).rejects.toMatchObject({
    log: expect.stringMatching(/newer version of this program.*Nothing was changed/) as string,
  });
});
