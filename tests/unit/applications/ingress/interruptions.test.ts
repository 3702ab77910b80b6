import {
  SwarmCluster,
  type SwarmClusterArgs,
  SwarmIngress,
  type SwarmIngressArgs,
} from "../../../../components";
import { DESCRIBE_VARIABLE } from "../../../../components/common/advice";
import { CLUSTER, ONE_NODE } from "../../helpers/cluster";
import { type MockOptions, quiet, type Recording, startRecording } from "../../helpers/mocks";
import { after } from "../../helpers/next-up";

interface Program {
  cluster?: Partial<SwarmClusterArgs>;
  ingress?: Partial<SwarmIngressArgs>;
}

async function run({ cluster, ingress }: Program, options?: MockOptions): Promise<Recording> {
  const world = await startRecording(options);
  const { access } = new SwarmCluster("demo", { ...CLUSTER, ...ONE_NODE, ...cluster });
  new SwarmIngress("ingress", { cluster: access, domain: "example.org", loadBalancer: false, ...ingress });
  await quiet();
  return world;
}

const interruptions = ({ warnings }: Recording) => warnings.filter(text => text.includes(" interrupts "));

async function announced(first: Program, second: Program, options?: MockOptions): Promise<string[]> {
  return interruptions(await run(second, { answers: after(await run(first)), ...options }));
}

// The mocks know no outputs in a preview, so the tests use an update that prints a preview's messages.
beforeAll(() => (process.env[DESCRIBE_VARIABLE] = "1"));
afterAll(() => Reflect.deleteProperty(process.env, DESCRIBE_VARIABLE));

const RESTART = /^the proxy restarts, which interrupts all sites for about 3 s/;
const UPDATE = /^updating the first manager interrupts all sites/;
const BALANCED = { loadBalancer: true };
const THREE = { managers: { count: 3 } };

test.each<[Program, RegExp]>([
  [{ ingress: { accessLog: true } }, RESTART],
  [{ ingress: { flags: ["--log.level=INFO"] } }, RESTART],
  [{ ingress: { images: { traefik: "traefik:v3.7.1" } } }, RESTART],
  [{ ingress: { letsEncrypt: { serverCertificate: "PEM" } } }, RESTART],
  [{ ingress: { redeploy: "1" } }, /^if Traefik has a newer image, the proxy restarts/],
  [{ cluster: { maintenance: "1" } }, UPDATE],
  [{ cluster: { daemon: { logDriver: "local" } } }, UPDATE],
  [{ ingress: BALANCED }, /^turning the load balancer on/],
])("without a load balancer, the edit %j is announced once", async (edit, warning) => {
  expect(await announced({}, edit)).toEqual([expect.stringMatching(warning)]);
});

test("another pause between orders of certificates is accepted, and interrupts nothing", async () => {
  expect(await announced({}, { ingress: { letsEncrypt: { retrySeconds: 60 } } })).toEqual([]);
});

test("the replacement of the first manager is announced", async () => {
  expect(await announced({}, {}, { generations: { "demo-manager-0": 1 } })).toEqual([
    expect.stringMatching(/^replacing the first manager interrupts all sites/),
  ]);
});

test("a load balancer does not hide the restart of the only proxy", async () => {
  expect(await announced({ ingress: BALANCED }, { ingress: { ...BALANCED, accessLog: true } })).toEqual([
    expect.stringMatching(/^the proxy restarts, .* half a minute/),
  ]);
});

test.each<[Program, Program]>([
  [{}, {}],
  [{}, { ingress: { domains: ["stage.example.org"], images: { haproxy: "haproxy:3.2" } } }],
  [{}, { cluster: { workers: { web: { count: 1 } } } }],
  [{ cluster: { maintenance: "1" } }, { cluster: { maintenance: "1" } }],
  [{ ingress: BALANCED }, { ingress: { ...BALANCED, domains: ["stage.example.org"] } }],
  [
    { cluster: THREE, ingress: BALANCED },
    { cluster: { ...THREE, maintenance: "1" }, ingress: { ...BALANCED, accessLog: true } },
  ],
])("nothing is announced from %j to %j", async (first, second) => {
  expect(await announced(first, second)).toEqual([]);
});

test("a new ingress announces nothing", async () => {
  expect(interruptions(await run({ cluster: { maintenance: "1" } }))).toEqual([]);
});
