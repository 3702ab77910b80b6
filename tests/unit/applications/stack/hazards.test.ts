import * as ssh from "../../../../components/ssh/remote-program";
import * as mocked from "../../../../components/surroundings/mocked";
import { gitIn } from "../../../checkout";
import {
  commit,
  deployShop,
  failed,
  type RunOptions,
  unrecorded,
  useCheckout,
  withFormerRules,
  withoutShop,
} from "../../helpers/deployments";

useCheckout();

const FROZEN = "services.web.volumes: the volume code keeps the code at /app unchanged";
const BUCKET = {
  endpoint: "https://fra1.digitaloceanspaces.com",
  bucket: "backups",
  accessKeyId: "ID",
  secretAccessKey: "SECRET",
  password: "a long password for the backups",
};

let version = 0;
/** Commits new code with these services. */
function release(web: object, others: object = {}): void {
  const services = { web: { build: ".", ...web }, ...others };
  commit({
    Dockerfile: "FROM node\nWORKDIR /app\nCOPY . .\n",
    "app.js": String(++version),
    "compose.yaml": JSON.stringify({ services, volumes: { code: {}, uploads: {} } }),
  });
}
const SAFE = { volumes: ["uploads:/app/uploads"] };
const UNSAFE = { volumes: ["code:/app"] };
const ALLOWED = { ...UNSAFE, deploy: { labels: { "digitalocean-swarm.allow-old-code": "/app/" } } };

const up = (options: RunOptions = {}) =>
  deployShop({ args: { build: { repository: "ghcr.io/team/shop" } }, ...options });

async function expectWarning(options: RunOptions) {
  const run = await up(options);
  expect(run.refusal).toBeUndefined();
  expect(run.warnings.filter(text => text.includes(FROZEN))).toHaveLength(1);
  return run;
}

async function expectRefusal(options: RunOptions = {}) {
  const { refusal, built } = await up(options);
  expect(refusal).toContain(FROZEN);
  expect(built).toEqual([]);
  return refusal;
}

/** Returns a state in which version 0.12.0 has deployed the hazard. */
async function deployedByOldVersion(options: RunOptions = {}) {
  release(ALLOWED);
  const last = unrecorded(await up(options));
  release(UNSAFE);
  return last;
}

/** Makes the manager answer that it has these services and these labels on its node. */
function swarmHas(services: string[], labels: object, releases: object[] = []) {
  const records = releases.map(label => ["shop", JSON.stringify(label)]);
  jest.spyOn(mocked, "hasEngine").mockReturnValue(true);
  const response = () => Promise.resolve({ services, nodes: [null, labels], records, warnings: [] });
  const program = { response, stdin: { end: jest.fn() }, close: jest.fn() };
  jest.spyOn(ssh, "RemoteProgram").mockImplementation(() => program as unknown as ssh.RemoteProgram);
}

test.each([true, false])("a new stack's hazard is refused (preview: %s)", async preview => {
  release(UNSAFE);
  expect(await expectRefusal({ preview })).toContain("`digitalocean-swarm.allow-old-code: /app`");
});

test.each([SAFE, ALLOWED])("the error's advice deploys without a warning: %j", async web => {
  release(web);
  const { refusal, warnings, built } = await up();
  expect({ refusal, warnings, built }).toEqual({ refusal: undefined, warnings: [], built: ["web"] });
});

test.each([
  ["a deployment", (run: Awaited<ReturnType<typeof up>>) => run],
  ["a deployment by 0.12.0", unrecorded],
])("a hazard is refused if it is added after %s, even after a failure", async (_, stateOf) => {
  release(SAFE);
  const last = stateOf(await up());
  release(SAFE);
  const afterFailure = failed(stateOf(await up({ last })));

  release(UNSAFE);
  await expectRefusal({ last });
  await expectRefusal({ last: afterFailure });
});

test("a hazard that 0.12.0 has only tried to deploy is refused", async () => {
  expect(await expectRefusal({ last: failed(await deployedByOldVersion()) })).toBeDefined();

  release(SAFE);
  const last = await up();
  await expectRefusal({ last: failed(await deployedByOldVersion({ last })) });
});

test("a hazard that runs only warns, in hotfixes, after failures, and until a fix has succeeded", async () => {
  const old = await deployedByOldVersion();
  release({ volumes: ["code:/app", "uploads:/uploads"] });
  const hotfix = await expectWarning({ last: failed(await expectWarning({ last: old })) });
  release(UNSAFE);
  const second = await expectWarning({ last: hotfix });

  release(SAFE);
  const fixed = await up({ last: second });
  release(UNSAFE);
  await expectWarning({ last: failed(fixed) });
  release(SAFE);
  const later = await up({ last: fixed });
  release(UNSAFE);
  await expectRefusal({ last: later });
});

test("a hazard that ran before a failed deployment by 0.12.0 only warns", async () => {
  const last = await deployedByOldVersion();
  await expectWarning({ last: failed(unrecorded(await up({ last }))) });
});

test.each([false, true])("the fix of a hazard can be reverted (hazard recorded: %s)", async isRecorded => {
  release(UNSAFE);
  const cluster = { volumeBackups: { ...BUCKET, takeOver: "0123456789abcdef" } };
  const running = await up({ cluster });
  release(SAFE);
  const last = await up({ last: isRecorded ? running : unrecorded(running), cluster });

  gitIn(process.cwd(), "checkout", "HEAD~", "--", ".");
  await expectWarning({ last, cluster });
  release(SAFE, { worker: { build: ".", ...UNSAFE } });
  expect((await up({ last, cluster })).refusal).toContain("services.worker.volumes");
});

test("a hazard that a `rollback` has brought back from any release only warns", async () => {
  const old = await deployedByOldVersion();
  const restored = await up({ cluster: { volumeBackups: { ...BUCKET, takeOver: "0123456789abcdef" } } });

  for (let last of [old, restored]) {
    for (let count = 0; count < 3; count++) {
      release(SAFE);
      last = await up({ last });
    }
    release(UNSAFE);
    swarmHas([], {}, [{ number: 4 }]);
    await expectRefusal({ last, preview: true });
    swarmHas([], {}, [{ number: 5, restores: 1, deployed: 4 }]);
    await expectWarning({ last, preview: true });
    jest.spyOn(mocked, "hasEngine").mockReturnValue(false);
  }
});

test("a hazard that runs does not excuse another service", async () => {
  const old = await deployedByOldVersion();
  const recorded = await up({ last: old });
  release(UNSAFE, { worker: { build: ".", ...UNSAFE } });
  for (const last of [old, recorded])
    expect((await up({ last })).refusal).toMatch(/1 error[^]*services.worker.volumes/);
});

test("the record of hazards changes no trigger, and is secret", async () => {
  const first = await up({ last: await deployedByOldVersion() });
  const last = unrecorded(first);
  const again = await expectWarning({ last });

  expect(again.get("shop-stack-deploy").inputs.triggers).toEqual(
    first.get("shop-stack-deploy").inputs.triggers,
  );
  const [, saved] = Object.entries(last.state).find(([urn]) => urn.endsWith("-stack-mounts")) ?? [];
  expect(again.get("shop-stack-mounts").inputs.stdin).toBe(saved?.outputs.stdin);
  for (const name of ["shop-stack-deploy", "shop-stack-mounts"]) {
    expect(first.get(name).inputs.stdin).toContain("frozen-code web /app");
    expect(first.get(name).secrets).toContain("stdin");
  }
});

test("a recovery into a new swarm only warns, until the stack runs again", async () => {
  release(SAFE);
  const last = await up({ cluster: {} });
  const cluster = { swarm: { generation: 1 } };
  const waitsForData = failed(await up({ last, cluster }));
  const recovered = await up({ last: waitsForData, cluster });

  release(UNSAFE);
  await expectWarning({ last, cluster });
  await expectWarning({ last: waitsForData, cluster });
  await expectRefusal({ last: recovered, cluster });
});

test("a restore goes on after another stack is back, but does not cover a later stack", async () => {
  const cluster = { volumeBackups: { ...BUCKET, takeOver: "0123456789abcdef" } };
  const options = { cluster, others: ["docs"] };
  release(UNSAFE);
  await expectWarning({ ...options, last: withoutShop(await up(options)) });

  const last = await up({ ...options, withoutStack: true });
  expect(await expectRefusal({ ...options, last })).not.toContain("takeOver");
});

test("the advice about `takeOver` is given only where it works", async () => {
  const options = { cluster: { volumeBackups: BUCKET }, others: ["docs"] };
  release(UNSAFE);
  expect(await expectRefusal(options)).toMatch(/If another cluster has used .* Otherwise remove `takeOver`/);
  const last = await up({ ...options, withoutStack: true });
  expect(await expectRefusal({ ...options, last })).not.toContain("takeOver");
});

test("a new Pulumi stack that takes over backups only warns", async () => {
  release(UNSAFE);
  expect(await expectRefusal({ cluster: { volumeBackups: BUCKET } })).toContain("`volumeBackups.takeOver`");

  const cluster = { volumeBackups: { ...BUCKET, takeOver: "0123456789abcdef" } };
  const waitsForData = failed(await expectWarning({ cluster }));
  await expectWarning({ last: waitsForData, cluster: { volumeBackups: BUCKET } });

  release(SAFE);
  const restored = await up({ cluster });
  release(UNSAFE);
  await expectRefusal({ last: restored, cluster });
});

test("data that is imported after a refusal counts as a restore", async () => {
  release(SAFE);
  const deployed = await up({ cluster: {} });
  // A refusal leaves only the Command that would remove the stack.
  const kept = Object.entries(deployed.state).filter(([urn]) => !/::shop-stack-(?!remove)/.test(urn));
  const last = { ...deployed, state: Object.fromEntries(kept) };

  release(UNSAFE);
  swarmHas([], { "digitalocean-swarm.data.volume.shop_code": "here" });
  await expectWarning({ last, cluster: {}, preview: true });
});

test("a new Pulumi stack only warns if the swarm has its data or its services", async () => {
  release(UNSAFE);
  const last = await up({ cluster: {}, withoutStack: true });
  const options = { last, cluster: {}, preview: true };

  swarmHas([], { "digitalocean-swarm.data.volume.blog_code": "here" });
  await expectRefusal(options);
  swarmHas([], { "digitalocean-swarm.data.volume.shop_code": "here" });
  await expectWarning(options);
  swarmHas(["shop_web"], {});
  await expectWarning({ preview: true });
});

test("a writable folder of pictures is refused, unless it is only read, or 0.13.0 has deployed it", async () => {
  const mount = (suffix: string, image = "shop:1") =>
    commit({
      "compose.yaml": `services: { web: { image: "${image}", volumes: ["./photos:/app/photos${suffix}"] } }`,
      "photos/a.jpg": "picture",
    });
  mount("", "nginx:1");
  const served = await deployShop();
  mount(":ro");
  const readOnly = await deployShop();
  expect([served.refusal, readOnly.refusal]).toEqual([undefined, undefined]);

  mount("");
  expect((await deployShop()).refusal).toMatch(/photos looks like a folder for uploads.*named volume.*`:ro`/);
  const hotfix = await deployShop({ last: withFormerRules(served) });
  expect([hotfix.refusal, hotfix.warnings.join()]).toEqual([undefined, expect.stringContaining("uploads")]);
});
