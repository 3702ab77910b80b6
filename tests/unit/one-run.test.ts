/** Tests what makes the program require a preview, and the builds that start before the question. */
import * as pulumi from "@pulumi/pulumi";

import { ANSWER_VARIABLE, STATE_VARIABLE } from "../../components/common/question";
import { clusterHash } from "../../components/last-state/cluster-hash";
import * as state from "../../components/last-state/read";
import type { BuildRun } from "../../components/stack/build/buildx";
import * as exported from "../../components/stack/build/exported";
import { Store } from "../../components/stack/build/store";
import { Upload } from "../../components/stack/build/upload";
import * as confirmation from "../../components/stack/preview/confirmation";
import { makeCluster, ONE_NODE } from "./cluster";
import { after, dropletsOf } from "./next-up";

const PREFIX = "urn:pulumi:prod::shop::digitalocean-swarm:index:";
const RELEASE = { urn: `${PREFIX}SwarmStack$command:remote:Command::shop-stack-deploy`, id: "1" };
const PROXY = {
  urn: RELEASE.urn.replace("SwarmStack", "SwarmIngress$digitalocean-swarm:index:SwarmStack"),
  id: "2",
};

afterEach(() => jest.restoreAllMocks());

describe("the hash of the state", () => {
  const resources = [RELEASE, PROXY];
  const hash = clusterHash({ resources });

  test("stays the same after a release", () => {
    expect(clusterHash({ resources: [PROXY, { ...RELEASE, id: "3", modified: "now" }] })).toBe(hash);
  });

  test.each([
    { id: "3" },
    { modified: "now" },
    { delete: true },
    { taint: true },
    { outputs: { validityEndTime: new Date(Date.now() + 86_400_000).toISOString(), earlyRenewalHours: 720 } },
  ])("differs if another resource needs a comparison (%#)", change => {
    expect(clusterHash({ resources: [RELEASE, { ...PROXY, ...change }] })).not.toBe(hash);
  });

  test("differs after a failed or interrupted release", () => {
    expect(clusterHash({ resources: [PROXY] })).not.toBe(hash);
    expect(clusterHash({ resources, pending_operations: [{}] })).toBeUndefined();
  });
});

test.each([
  ["active", 0],
  ["off", 1],
  ["deleted", 1],
])("a worker that is %s requires %i previews", async (status, count) => {
  const args = { ...ONE_NODE, workers: { web: { count: 1 } } };
  const last = await makeCluster(args);
  const droplets = dropletsOf(last)
    .map(droplet => ({ ...droplet, status: String(droplet.name).includes("web") ? status : "active" }))
    .filter(droplet => droplet.status !== "deleted");
  jest.replaceProperty(process, "env", {
    ...process.env,
    [ANSWER_VARIABLE]: "yes",
    [STATE_VARIABLE]: clusterHash({}),
  });
  jest.spyOn(state, "encryptedState").mockResolvedValue({});
  const requirePreview = jest.spyOn(confirmation, "requirePreview").mockImplementation();

  await makeCluster(args, { answers: { ...after(last), getDroplets: () => ({ droplets }) } });
  expect(requirePreview).toHaveBeenCalledTimes(count);
});

describe("an early build", () => {
  function start(result: Promise<exported.ExportedImage>, missing: string[]) {
    const run = {
      service: "web",
      image: "web:1",
      hide: String,
      onProgress: jest.fn(),
    } as unknown as BuildRun;
    const build = jest.spyOn(exported, "buildAndExport").mockReturnValue(result);
    const open = jest
      .spyOn(Store, "open")
      .mockResolvedValue({ missing, close: jest.fn() } as unknown as Store);
    const upload = new Upload([run], "shop", Object.create(pulumi.Resource.prototype) as pulumi.Resource);
    upload.startEarly([run]);
    return { build, open, send: () => upload.send({ host: "127.0.0.1" }) };
  }

  test("needs no login, runs once, and reports its failure when the image is needed", async () => {
    const { build, open, send } = start(Promise.reject(new Error("a typo")), ["web:1"]);
    expect([build.mock.calls.length, open.mock.calls.length]).toEqual([1, 0]);

    await expect(send()).rejects.toThrow("a typo");
    expect(build).toHaveBeenCalledTimes(1);
  });

  test("is stopped if the store already has the image", async () => {
    const { build, send } = start(new Promise(() => undefined), []);
    await send();
    expect(build.mock.calls[0]?.[0].signal?.aborted).toBe(true);
  });
});
