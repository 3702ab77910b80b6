/** Tests the builds that start while Pulumi checks the cluster. */
import * as pulumi from "@pulumi/pulumi";

import type { BuildRun } from "../../../../../components/applications/stack/build/buildx";
import * as exported from "../../../../../components/applications/stack/build/exported";
import { Store } from "../../../../../components/applications/stack/build/store";
import { Upload } from "../../../../../components/applications/stack/build/upload";
import * as records from "../../../../../components/common/run-record";
import { commit, deployShop, useCheckout } from "../../../helpers/deployments";

afterEach(() => jest.restoreAllMocks());

describe("an early build", () => {
  function start(result: Promise<exported.ExportedImage>, missing: string[]) {
    const run = {
      service: "web",
      image: "web:1",
      hide: String,
      onProgress: jest.fn(),
      onReuse: jest.fn(),
    } as unknown as BuildRun;
    const build = jest.spyOn(exported, "buildAndExport").mockReturnValue(result);
    const open = jest
      .spyOn(Store, "open")
      .mockResolvedValue({ missing, close: jest.fn() } as unknown as Store);
    const upload = new Upload(
      [run],
      [run],
      "shop",
      Object.create(pulumi.Resource.prototype) as pulumi.Resource,
    );
    upload.startEarly();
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

describe("a preview", () => {
  useCheckout();
  const plannedBy = async (run: Promise<unknown>) => {
    const record = jest.spyOn(records, "record");
    await run;
    return record.mock.calls.flatMap(([entry]) => (entry.kind === "planned-build" ? entry.planned : []));
  };
  const args = { build: { repository: "registry.example.com/shop" } };

  test("records each image that the update will build", async () => {
    const compose = { services: { web: { build: "." }, worker: { build: "." } } };
    commit({ "compose.yaml": JSON.stringify(compose), Dockerfile: "FROM scratch\n" });
    expect(await plannedBy(deployShop({ args, preview: true }))).toMatchObject([
      { service: "web", usesRegistry: true, build: { context: process.cwd() } },
    ]);

    const last = await deployShop({ args });
    jest.restoreAllMocks();
    expect(await plannedBy(deployShop({ args, last, preview: true }))).toEqual([]);
  });
});
