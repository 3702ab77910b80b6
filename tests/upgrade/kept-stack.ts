/** Runs the Pulumi CLI on a kept state, with a stand-in for DigitalOcean's API that can only be read. */
import { createHmac } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import * as path from "node:path";

import * as pulumi from "@pulumi/pulumi";

import type { StackConfig } from "../../lab/drivers";
import { CliDriver, type Project } from "../../lab/drivers/cli";
import { KEPT_STACK, type KeptState } from "./kept-state";

/** The fields of a state's resources that these tests use. */
export interface Resource {
  readonly urn: string;
  readonly type: string;
  readonly inputs?: Readonly<Record<string, unknown>>;
  readonly outputs: Readonly<Record<string, unknown>>;
}

const DEFAULT_VPC = {
  name: "default-fra1",
  region: "fra1",
  ip_range: "10.114.0.0/20",
  default: true,
};

/** Answers a preview's questions about VPCs, droplets and images from a state's resources. */
function answer(url: string, resources: readonly Resource[]): object | undefined {
  const outputsOf = (type: string) =>
    resources.filter(resource => resource.type.endsWith(`:${type}`)).map(({ outputs }) => outputs);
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
  if (path.startsWith("/v2/images/")) return { image: { id: 1, regions: ["fra1"], min_disk_size: 7 } };
  return path.startsWith("/v2/vpcs/") ? { vpc: vpcs.find(vpc => path.endsWith(vpc.id)) } : undefined;
}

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
  "hazards",
  "earlier_hazards",
  "readiness_check",
  "env_sources",
  "build_salt",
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
 * The kept states come from a build of DigitalOcean's provider that was older than its version says. Returns a state as the
 * published provider stores it, with an `action` in each firewall rule, and with its token as a secret.
 */
function asPublishedProviderStores(kept: KeptState): KeptState {
  const copy = structuredClone(kept);
  const { resources } = copy.state.deployment as { resources: Resource[] };
  for (const { type, inputs = {}, outputs = {} } of resources)
    for (const values of [inputs, outputs] as Record<string, unknown>[]) {
      if (type === "digitalocean:index/firewall:Firewall")
        for (const rule of [values.inboundRules ?? [], values.outboundRules ?? []].flat() as {
          action?: string;
        }[])
          rule.action ??= "allow";
      if (type === "pulumi:providers:digitalocean" && typeof values.token === "string")
        values.token = {
          [pulumi.runtime.specialSigKey]: pulumi.runtime.specialSecretSig,
          plaintext: JSON.stringify(values.token),
        };
    }
  return copy;
}

/** Imports a kept state into a new Pulumi stack, and calls `act` with the configuration and the environment for its runs. */
export async function onKeptState<Result>(
  kept: KeptState,
  project: Project,
  act: (driver: CliDriver, config: StackConfig, env: Record<string, string>) => Promise<Result>,
): Promise<Result> {
  // The states were made with the driver's own passphrase.
  delete process.env.PULUMI_CONFIG_PASSPHRASE;
  const { resources } = kept.state.deployment as { resources: Resource[] };
  const api = createServer(({ url = "" }, response) => {
    const found = answer(url, resources);
    response.writeHead(found ? 200 : 404).end(JSON.stringify(found ?? { id: "not_found", message: url }));
  });
  await new Promise<void>(resolve => api.listen(0, "127.0.0.1", resolve));
  const dir = mkdtempSync(path.join(tmpdir(), "kept-stack-"));

  try {
    const lab = kept.config["digitalocean:apiEndpoint"] as string;
    const here = `http://127.0.0.1:${(api.address() as AddressInfo).port}`;
    // The state has the API's address, too.
    const { config, state } = JSON.parse(
      fitted(asPublishedProviderStores(kept)).replaceAll(lab, here),
    ) as KeptState;
    const driver = new CliDriver(path.join(dir, "stack"), KEPT_STACK, project);
    await driver.importState(state);

    // The hosts of a kept state are gone.
    writeFileSync(path.join(dir, "ssh"), "#!/bin/sh\nexit 255\n", { mode: 0o755 });
    return await act(driver, config, { PATH: [dir, process.env.PATH].join(path.delimiter) });
  } finally {
    api.close();
    rmSync(dir, { recursive: true, force: true });
  }
}
