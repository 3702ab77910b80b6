/** `deploy` skips its preview only while the program registers the same resources outside the releases. */
import * as pulumi from "@pulumi/pulumi";

import { RunRecord } from "../../commands/verbs/deploy/run-record";
import { withoutSeparators } from "../../components/common/masking";
import { MESSAGES_VARIABLE, WITH_SEPARATORS } from "../../components/common/messages";
import { ANSWER_VARIABLE, RESOURCES_VARIABLE } from "../../components/common/question";
import * as onlyReleases from "../../components/guards/only-releases";
import { swarmFromConfig } from "../../components/program/from-config";
import { CLUSTER } from "./cluster";
import { type MockOptions, quiet, type Recording, startRecording } from "./mocks";
import { after } from "./next-up";

const COMPOSE = `services:
  web: { image: "shop:\${TAG}", x-ports: [shop.example.org:80/https], ports: ["8080:80"] }
  idle: { image: shop, x-ports: [idle.example.org:80/https], deploy: { replicas: 0 } }`;
const stacksWith = (TAG: string) => ({ shop: { compose: COMPOSE, variables: { TAG } } });
const CONFIG = {
  managers: CLUSTER.managers,
  workers: CLUSTER.workers,
  firewall: { ...CLUSTER.firewall, publish: ["8080/tcp"] },
  ingress: { domain: "example.org" },
  stacks: stacksWith("1"),
};
const realEnv = process.env;

afterEach(() => {
  process.env = realEnv;
  jest.restoreAllMocks();
});

/** Runs the program as an update of `deploy` does. */
async function update(config: object, mocks: MockOptions = {}, env: NodeJS.ProcessEnv = {}) {
  const record = new RunRecord();
  process.env = { ...realEnv, ...record.env, [MESSAGES_VARIABLE]: WITH_SEPARATORS, ...env };
  const info = jest.spyOn(pulumi.log, "info").mockClear().mockResolvedValue();
  const world = await startRecording(mocks);

  const values = Object.entries(config).map(
    ([key, value]) => [`digitalocean-swarm:${key}`, JSON.stringify(value)] as const,
  );
  pulumi.runtime.setAllConfig({ "digitalocean-swarm:region": "fra1", ...Object.fromEntries(values) });
  // A stack's transformations need the root resource. Unlike the engine, the mocks would put its type into each URN.
  const monitor = pulumi.runtime.getMonitor() as unknown as { newUrn(...parts: string[]): string };
  const newUrn = monitor.newUrn.bind(monitor);
  monitor.newUrn = (parent = "", ...rest) =>
    newUrn(parent.includes("::pulumi:pulumi:Stack::") ? "" : parent, ...rest);
  await pulumi.runtime.runInPulumiStack(() => swarmFromConfig());
  await quiet();

  const messages = info.mock.calls.map(([text]) => withoutSeparators(text));
  return { world, messages, hash: record.resourcesHash() };
}

/** Returns what a preview compares, for each resource that is not part of the stack's release. */
function comparedInputs({ resources }: Recording): Record<string, unknown> {
  const others = resources.filter(({ name }) => !/^shop-stack-(deploy|mounts|scripts)$/.test(name));
  const entries = others.map(({ type, name, inputs, ignoreChanges }) => {
    const compared = Object.entries(inputs).filter(
      ([key]) => !ignoreChanges.some(ignored => [key, "*"].includes(ignored)),
    );
    return [`${type} ${name}`, Object.fromEntries(compared)] as const;
  });
  return Object.fromEntries(entries);
}

const failedCertificate = { getCertificate: () => ({ state: "error" }) };

test.each<[string, boolean, object, MockOptions["answers"]]>([
  ["nothing has changed", true, {}, {}],
  ["a variable has changed", true, { stacks: stacksWith("2") }, {}],
  ["the certificate has failed", false, {}, failedCertificate],
  ["the program wants a further resource", false, { imageCleanup: { days: 3 } }, {}],
  ["the program wants fewer resources", false, { ingress: { domain: "example.org", records: ["*"] } }, {}],
])("if %s, the shortcut is taken: %s", async (_, isTaken, config, answers) => {
  const first = await update(CONFIG);
  for (const [urn, { outputs }] of Object.entries(first.world.state))
    if (urn.endsWith("Certificate::ingress")) Object.assign(outputs, { state: "verified" });

  jest.spyOn(onlyReleases, "previewIfClusterChanged").mockResolvedValue();
  jest.spyOn(process, "exit").mockImplementation();
  const next = await update(
    { ...CONFIG, ...config },
    { answers: { ...after(first.world), getCertificate: () => ({ state: "verified" }), ...answers } },
    { [ANSWER_VARIABLE]: __filename, [RESOURCES_VARIABLE]: first.hash },
  );

  const decision = next.messages.find(text => /^(question|needs-preview):/.test(text));
  expect(decision).toMatch(isTaken ? /^question/ : /^needs-preview: a resource outside/);
  expect(next.hash === first.hash).toBe(isTaken);
  if (isTaken) expect(comparedInputs(next.world)).toEqual(comparedInputs(first.world));
  else expect(comparedInputs(next.world)).not.toEqual(comparedInputs(first.world));
});

test("`deploy` learns the URLs of a stack before its deployment", async () => {
  const urlsOf = async (config: object) =>
    (await update(config)).messages.filter(text => text.startsWith("unchecked-url"));
  expect(await urlsOf(CONFIG)).toEqual(["unchecked-url: https://shop.example.org"]);

  const stacks = { shop: { compose: "services:\n  web: { image: shop, ports: ['8080:80', '81:81'] }" } };
  const { managers, firewall } = CONFIG;
  expect(await urlsOf({ managers, firewall, stacks })).toEqual([
    expect.stringMatching(/ http:\/\/[\d.]+:8080$/),
  ]);
});
