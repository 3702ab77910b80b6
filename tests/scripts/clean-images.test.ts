import { existsSync, utimesSync } from "node:fs";

import { FakeHost } from "./helpers/fake-host";

const PULLED = { RepoTags: ["web:1"], RepoDigests: ["web@sha256:1"] };
const DENIED = new Error("pull access denied");

/** Cleans a host whose one image was first seen unused so many days ago. */
async function clean(
  image: object,
  days: number,
  answer: string | Error = "sha256:1",
  prepare: (host: FakeHost) => void = () => undefined,
) {
  const host = new FakeHost().write("state/unused/id", "");
  const then = Date.now() / 1000 - days * 86_400;
  utimesSync(host.path("state/unused/id"), then, then);
  Object.assign(host.engine.objects, { images: [{ Id: "id", ...image }] }).registry["web@sha256:1"] = answer;
  prepare(host);
  const { code, stderr } = await host.run(
    "clean-images",
    { DAYS: 14 },
    { env: { UNUSED: host.path("state/unused") } },
  );
  return { code, stderr, removed: host.engine.changes, isMarked: existsSync(host.path("state/unused/id")) };
}

test.each<[string, object, string | Error]>([
  ["its registry has it", PULLED, "sha256:1"],
  ["it was pulled by its digest", { ...PULLED, RepoTags: null }, "sha256:1"],
  ["it is from a registry that needs a login", PULLED, DENIED],
])("an old image is removed if %s", async (_, image, answer) => {
  expect((await clean(image, 15, answer)).removed).toContain("remove images web@sha256:1");
});

test.each<[string, object, number, string | Error, RegExp]>([
  ["it is not old enough", PULLED, 13, "sha256:1", /^$/],
  [
    "it was built here",
    { ...PULLED, RepoDigests: [] },
    15,
    "sha256:1",
    /it was built, loaded or named on this node/,
  ],
  [
    "it has a name of this node's own",
    { ...PULLED, RepoTags: ["web:1", "mine:1"] },
    15,
    "sha256:1",
    /built, loaded or named/,
  ],
  [
    "its registry has lost it",
    PULLED,
    15,
    new Error("manifest unknown"),
    /does not confirm that the image can be pulled again: manifest unknown/,
  ],
])("an image stays if %s", async (_, image, days, answer, said) => {
  expect(await clean(image, days, answer)).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(said) as string,
    removed: [],
  });
});

test("an image that a container uses stays, and its days begin anew", async () => {
  const outcome = await clean(PULLED, 15, "sha256:1", ({ engine }) => (engine.objects.inUse = ["id"]));
  expect(outcome).toMatchObject({ removed: [], isMarked: false });
});

test("with containerd's store, a digest does not prove that a tagged image is from a private registry", async () => {
  expect(
    (await clean(PULLED, 15, DENIED, ({ engine }) => (engine.store = "io.containerd.snapshotter.v1")))
      .removed,
  ).toEqual([]);
});

test.each<[string, string | Error, string[]]>([
  ["is removed if its registry has it", "sha256:1", ["remove images id"]],
  ["stays if its registry does not confirm it", DENIED, []],
])("an image that has lost its digest with its tag %s", async (_, answer, removed) => {
  const host = new FakeHost().write("state/unused/id", "");
  const run = () => host.run("clean-images", { DAYS: 14 }, { env: { UNUSED: host.path("state/unused") } });
  Object.assign(host.engine.objects, { images: [{ Id: "id", ...PULLED }] }).registry["web@sha256:1"] = answer;
  await run();
  Object.assign(host.engine.objects, { images: [{ Id: "id", RepoTags: [], RepoDigests: [] }] });
  utimesSync(host.path("state/unused/id"), 0, 0);
  await run();
  expect(host.engine.changes).toEqual(removed);
});

test("an image of the cluster's store is removed in the next run, although the store has deleted it", async () => {
  const name = "127.0.0.1:7948/shop@sha256:1";
  expect((await clean({ RepoTags: null, RepoDigests: [name] }, 1 / 24)).removed).toEqual([
    `remove images ${name}`,
  ]);
});

test("a manager keeps the image of a recent release", async () => {
  const Labels = {
    "com.docker.stack.namespace": "shop",
    "digitalocean-swarm.release": JSON.stringify({ number: 1, images: ["web:1@sha256:1"] }),
  };
  const outcome = await clean(PULLED, 15, "sha256:1", ({ engine }) => {
    engine.manager = true;
    engine.objects.configs["release-1-shop"] = { Spec: { Labels } };
  });
  expect(outcome).toMatchObject({ code: 0, removed: [] });
});

test("an unused asset volume is removed, unless a deployment may still need it", async () => {
  const outcome = await clean(PULLED, 1, "sha256:1", host => {
    host.engine.unusedVolumes = ["old", "prepared"].map(version => ({
      Name: `digitalocean-swarm-assets.shop_web.${version}`,
      Labels: { "digitalocean-swarm.assets-of": "shop_web" },
      Mountpoint: host.write(`${version}/_data/app.css`, "").path(`${version}/_data`),
    }));
    utimesSync(host.path("old"), 0, 0);
  });
  expect(outcome.removed).toEqual(["remove volumes/digitalocean-swarm-assets.shop_web.old"]);
});
