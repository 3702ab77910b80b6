/** The errors are those of DigitalOcean's provider. The scenarios "real API:" cause most of them, and follow the advice. */
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";

import type { EngineEvent } from "@pulumi/pulumi/automation";

import { ProviderAdvice } from "../../../../commands/verbs/deploy/provider-advice";
import { fingerprintOf } from "../../../../lab/api/routes/keys";
import { ED25519 } from "../../../unit/helpers/key-pairs";

const NIL_STATE = "expected non-nil error with nil state during Create of urn";
const { publicKey } = ED25519;

function advised(kind: string, error: string, parent = "digitalocean-swarm:index:SwarmCluster$"): string {
  const type = `digitalocean:index/kind:${kind}`;
  const urn = `urn:pulumi:prod::shop::${parent}${type}::name`;
  const advice = new ProviderAdvice();
  advice.onEvent({
    resourcePreEvent: {
      metadata: { urn, type, new: { inputs: { publicKey, name: "web-1a2b3c4" } } },
    },
  } as unknown as EngineEvent);
  return advice.addTo(urn, error);
}

test.each([
  ["ReservedIp", NIL_STATE, "may have reserved an IP"],
  [
    "ReservedIp",
    "Error creating reserved IP: POST https://api/v2/reserved_ips: 504 timeout",
    "may have reserved an IP",
  ],
  ["ReservedIp", "Error deleting reserved IP: 422 The IP already has a pending event.", "In a minute"],
  ["ReservedIpAssignment", NIL_STATE, "adopts the assignment"],
  ["ReservedIpAssignment", "POST https://api/v2/reserved_ips/192.0.2.1/actions: 504 timeout", "adopts"],
  ["ReservedIpAssignment", "actions: 422 Droplet already has a pending event.", "still busy"],
  [
    "ReservedIpAssignment",
    "actions: 422 (request) Droplet is already assigned to another reserved IP.",
    "adopts the assignment",
  ],
  [
    "Volume",
    "Error resizing volume (1): POST https://api/v2/volumes/1/actions: 422 only upwards",
    "pulumi refresh",
  ],
  ["Volume", "volumes `size` can only be expanded and not shrunk", "pulumi refresh"],
  ["Firewall", NIL_STATE, "the firewall web-1a2b3c4"],
  ["Vpc", "POST https://api/v2/vpcs: 504 timeout", "the VPC web-1a2b3c4"],
  ["SshKey", NIL_STATE, `ssh-key delete ${fingerprintOf(publicKey)}`],
  [
    "SshKey",
    "422 SSH Key is already in use on your account",
    `\`ssh.existingKey\` to ${fingerprintOf(publicKey)}`,
  ],
  [
    "Droplet",
    "Error waiting for droplet (7) to become ready: couldn't find resource (121 retries)",
    "up --refresh",
  ],
  [
    "Droplet",
    "Error deleting droplet: timeout while waiting for state to become 'Not Found'",
    "up --refresh",
  ],
  ["Droplet", "to be unlocked for destroy (7): unexpected state 'Not Found'", "up --refresh"],
  ["Droplet", "Error creating droplet: POST https://api/v2/droplets: 504 timeout", "orphans"],
  ["Volume", "Error creating Volume: 409 a volume with that name already exists", "orphans"],
  [
    "LoadBalancer",
    "Error waiting for Load Balancer (x) to become active: timeout",
    "up --replace 'urn:pulumi:prod::",
  ],
])("%s: %s", (kind, error, advice) => {
  const [cause, added] = advised(kind, error).split("\n");
  expect(cause).toBe(error);
  expect(added).toContain(advice);
});

test("a forgotten creation of each type that the components create says what may be left, and names `orphans`", () => {
  const folder = path.join(__dirname, "../../../../components");
  const types = readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter(file => file.endsWith(".ts"))
    .flatMap(file => readFileSync(path.join(folder, file), "utf8").match(/(?<=new digitalocean\.)\w+/g) ?? [])
    .filter(type => type !== "Provider");

  expect(types).toContain("Firewall");
  for (const type of types)
    expect(`${type}: ${advised(type, NIL_STATE)}`).toMatch(
      /\nDigitalOcean may have .*digitalocean-swarm orphans/,
    );
});

test.each([
  [
    "Droplet",
    "Error creating droplet: POST https://api/v2/droplets: 422 Droplet already has a pending event.",
  ],
  ["Droplet", "Error creating droplet: POST https://api/v2/droplets: 422 Invalid volume allocations"],
  [
    "LoadBalancer",
    "Error creating Load Balancer: POST https://api/v2/load_balancers: 422 name must be unique",
  ],
  ["Droplet", "Error resizing droplet: POST https://api/v2/droplets/7/actions: 500 Server Error"],
])("a request that has created nothing is not called a creation: %s, %s", (type, error) => {
  expect(advised(type, error)).not.toMatch(/may have created|billed/);
});

test("both of Pulumi's reports of an error become the same text", () => {
  const cause = "Error waiting for droplet (7) to become ready: timeout";
  const logged = `  sdk-v2/provider2.go:572: sdk.helper_schema: ${cause}: provider=digitalocean@4.80.1`;
  expect(advised("Droplet", logged)).toBe(advised("Droplet", `1 error occurred:\n\t* ${cause}\n\n`));
});

test("an error that explains itself, and the error of a user's own resource, get no advice", () => {
  const limit = "Error creating droplet: POST https://api/v2/droplets: 422 will exceed your droplet limit";
  expect(advised("Droplet", limit)).toBe(limit);
  expect(advised("ReservedIp", NIL_STATE, "")).toBe(NIL_STATE);
});
