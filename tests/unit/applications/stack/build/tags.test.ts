/** Tests which images a deployment builds, given the state of the last one. */
import { rmSync } from "node:fs";

import type { SwarmStackArgs } from "../../../../../components";
import * as buildx from "../../../../../components/applications/stack/build/buildx";
import * as reads from "../../../../../components/applications/stack/build/reads";
import * as selection from "../../../../../components/applications/stack/build/selection";
import { gitIn } from "../../../../checkout";
import { type Contents, save } from "../../../helpers/compose/folder";
import {
  commit,
  deployShop,
  failed,
  type Run,
  type RunOptions,
  useCheckout,
  withFormerRules,
  withInputs,
} from "../../../helpers/deployments";
import type { Recording } from "../../../helpers/mocks";

useCheckout();

const composeWith = (more: Record<string, object> = {}) =>
  JSON.stringify({
    services: {
      api: { build: { context: ".", dockerfile: "api/Dockerfile" }, ...more.api },
      web: { build: { context: ".", dockerfile: "web/Dockerfile" }, ...more.web },
      ...(more.other && { other: more.other }),
    },
  });
const MONOREPO: Contents = {
  "compose.yaml": composeWith(),
  "README.md": "Shop",
  "docs/old.md": "Old",
  "shared/index.js": "1",
  "api/Dockerfile": "FROM node:26\nCOPY shared api /app/",
  "api/server.js": "1",
  "web/Dockerfile": "FROM nginx\nCOPY web /app",
  "web/page.js": "1",
};

const deploy = (last?: Recording, args: Partial<SwarmStackArgs> = {}, more: RunOptions = {}) =>
  deployShop({ last, args: { build: { repository: "registry.example.com/shop" }, ...args }, ...more });

function inputOf({ state }: Recording) {
  const [, command] = Object.entries(state).find(([urn]) => urn.endsWith("shop-stack-deploy")) ?? [];
  return JSON.parse(String(command?.outputs.stdin)) as {
    compose: { services: Record<string, { image: string }> };
    sources: Record<string, string>;
  };
}
const imageOf = (run: Recording, service: string) => String(inputOf(run).compose.services[service]?.image);
/** What the manager compares with a hold. */
const sourceOf = (run: Recording, service: string) => inputOf(run).sources[imageOf(run, service)];

test("a commit builds exactly the images that can read its files", async () => {
  commit(MONOREPO);
  let last = await deploy();
  for (const [file, built] of [
    ["README.md", []],
    ["web/page.js", ["web"]],
    ["shared/index.js", ["api"]],
  ] as const) {
    commit({ [file]: "edited" });
    const run = await deploy(last);
    expect(run.built).toEqual(built);
    expect(["api", "web"].filter(name => sourceOf(run, name) !== sourceOf(last, name))).toEqual(built);
    last = run;
  }
});

describe("a base image", () => {
  const BASE = "ghcr.io/team/base";
  const FILES = { ...MONOREPO, "web/Dockerfile": `FROM ${BASE}\nCOPY web /app` };

  test.each([
    ["with ONBUILD", { [BASE]: true }, ["web"]],
    ["that cannot be inspected", {}, ["web"]],
    ["without ONBUILD", { [BASE]: false }, []],
  ])("%s decides whether any file counts", async (_, onbuild, built) => {
    commit(FILES);
    const last = await deploy(undefined, {}, { onbuild });
    commit({ "README.md": "edited" });
    expect((await deploy(last, {}, { onbuild })).built).toEqual(built);
  });

  test("that has once answered keeps a hold while its registry is away", async () => {
    const build = {
      context: ".",
      dockerfile: "web/Dockerfile",
      labels: { commit: "${DIGITALOCEAN_SWARM_COMMIT}" },
    };
    commit({ ...FILES, "compose.yaml": composeWith({ web: { build } }) });
    const last = await deploy(undefined, {}, { onbuild: { [BASE]: false } });
    commit({ "README.md": "edited" });
    const run = await deploy(last);
    expect([run.built, sourceOf(run, "web")]).toEqual([["web"], sourceOf(last, "web")]);
  });

  test.each([true, false])("is not inspected for an unchanged image (ONBUILD: %s)", async hasOnbuild => {
    commit(FILES);
    const last = await deploy(undefined, {}, { onbuild: { [BASE]: hasOnbuild } });
    jest.restoreAllMocks();
    expect((await deploy(last, {}, { onbuild: { [BASE]: !hasOnbuild } })).built).toEqual([]);
    expect(buildx.hasLocalOnbuild).not.toHaveBeenCalled();
  });
});

describe("`redeploy`", () => {
  const pullsOf = ({ builds }: Run) => builds.map(({ pulls }) => pulls);

  test("pulls once, and never returns to an earlier image", async () => {
    commit(MONOREPO);
    const first = await deploy();
    const patched = await deploy(first, { redeploy: "january" });
    expect(pullsOf(patched)).toEqual([true, true]);

    commit({ "web/page.js": "2" });
    const edited = await deploy(patched, { redeploy: "january" });
    expect(pullsOf(edited)).toEqual([false]);

    const removed = await deploy(edited);
    expect(removed.built).toEqual([]);
    expect(imageOf(removed, "api")).toBe(imageOf(patched, "api"));

    const again = await deploy(removed, { redeploy: "january" });
    expect(pullsOf(again)).toEqual([true, true]);
    expect(new Set([first, patched, again].map(run => imageOf(run, "api"))).size).toBe(3);
    expect(sourceOf(again, "api")?.split("+")[0]).toBe(sourceOf(first, "api")?.split("+")[0]);
  });

  test("is remembered through a deployment without builds", async () => {
    commit(MONOREPO);
    const patched = await deploy(await deploy(), { redeploy: "1" });
    const pulled = await deployShop({
      last: patched,
      args: { compose: '{"services":{"api":{"image":"a"}}}' },
    });
    expect(imageOf(await deploy(pulled), "api")).toBe(imageOf(patched, "api"));
  });

  test("acts again after a failure, and its revert keeps the live images", async () => {
    commit(MONOREPO);
    const live = await deploy(await deploy(), { redeploy: "1" });
    const attempt = await deploy(live, { redeploy: "2" });
    const pushed = attempt.builds.map(({ image }) => image);

    expect(pullsOf(await deploy(failed(attempt), { redeploy: "2" }, { pushed }))).toEqual([true, true]);
    expect(imageOf(await deploy(failed(attempt), { redeploy: "1" }), "api")).toBe(imageOf(live, "api"));
  });
});

test("the keys that ask for a fresh build apply to a shared image, or get a warning if no build runs", async () => {
  const build = { context: ".", dockerfile: "web/Dockerfile", pull: true, no_cache: true };
  commit({ ...MONOREPO, "compose.yaml": composeWith({ other: { build, pull_policy: "build" } }) });
  const warningsOf = ({ warnings }: Run) => warnings.filter(text => text.includes("no build runs"));
  const first = await deploy();
  expect(first.builds.find(({ service }) => service !== "api")?.build.options).toEqual([
    "--pull",
    "--no-cache",
  ]);
  expect(warningsOf(first)).toEqual([]);

  const keys =
    "`services.other.build.pull` and `services.other.build.no_cache` and `services.other.pull_policy`";
  const expected = [expect.stringContaining(`${keys}. To rebuild the image, change \`redeploy\``)];
  expect(warningsOf(await deploy(first))).toEqual(expected);
  expect(warningsOf(await deploy(undefined, {}, { pushed: [imageOf(first, "web")] }))).toEqual(expected);
});

test("a local cache among the sources is refused until `.dockerignore` lists it", async () => {
  const build = { context: ".", dockerfile: "web/Dockerfile", cache_to: ["type=local,dest=web/.cache"] };
  commit({ ...MONOREPO, "compose.yaml": composeWith({ web: { build } }) });
  expect((await deploy()).refusal).toContain("Add the line `web/.cache` at the end of .dockerignore");
  commit({ ".dockerignore": "web/.cache" });
  expect((await deploy()).refusal).toBeUndefined();
});

/** Deploys as version 0.13.0 did: from the whole context, and without a record of the images. */
async function deployFormerly(last?: Recording, args: Partial<SwarmStackArgs> = {}): Promise<Recording> {
  const { readsOf } = reads;
  jest
    .spyOn(reads, "readsOf")
    .mockImplementation(build => ({ ...readsOf(build), images: [], paths: [reads.WHOLE_CONTEXT] }));
  const run = await deploy(last, args);
  jest.restoreAllMocks();
  return withInputs(withFormerRules(run), stdin =>
    JSON.stringify(JSON.parse(stdin), (key, value: unknown) =>
      ["images", "build_salt"].includes(key) ? undefined : value,
    ),
  );
}

describe("after the upgrade from 0.13.0", () => {
  const identityOf = (run: Recording, name: string) => [imageOf(run, name), sourceOf(run, name)];

  test("unchanged sources keep their tags and their holds, through later commits too", async () => {
    commit(MONOREPO);
    const former = await deployFormerly();
    const upgraded = await deploy(former);
    // The upgrade has saved what it found, so it no longer needs Git.
    rmSync(".git", { recursive: true });
    save(".", { "README.md": "edited", "api/server.js": "2" });
    const later = await deploy(upgraded);

    expect([upgraded.built, later.built]).toEqual([[], ["api"]]);
    expect(identityOf(later, "web")).toEqual(identityOf(former, "web"));
    expect(sourceOf(later, "api")).not.toBe(sourceOf(former, "api"));
  });

  test("other files may have changed since the last deployment", async () => {
    commit(MONOREPO);
    const former = await deployFormerly();
    rmSync("docs", { recursive: true });
    commit({ "README.md": "edited", "a/new.md": "New", "api/server.js": "2" });
    save(".", { "notes.txt": "untracked" });

    const upgraded = await deploy(former);
    expect(identityOf(upgraded, "web")).toEqual(identityOf(former, "web"));
    expect(imageOf(upgraded, "api")).not.toBe(imageOf(former, "api"));
  });

  test("a deployment that `rollback` has stopped stays stopped", async () => {
    commit(MONOREPO);
    const live = await deployFormerly();
    commit({ "web/page.js": "faulty" });
    const stopped = await deployFormerly(live);
    const upgraded = await deploy(failed(stopped));
    for (const name of ["api", "web"]) expect(sourceOf(upgraded, name)).toBe(sourceOf(stopped, name));
    expect(imageOf(upgraded, "api")).toBe(imageOf(live, "api"));
  });

  test("a hold survives a fix that fails and is reverted", async () => {
    commit(MONOREPO);
    const former = await deployFormerly();
    commit({ "web/page.js": "no fix" });
    const attempt = failed(await deploy(former));
    commit({ "web/page.js": "1", "README.md": "edited" });
    const reverted = await deploy(attempt);
    for (const name of ["api", "web"]) expect(identityOf(reverted, name)).toEqual(identityOf(former, name));
  });

  test("an edited file of Pulumi that the Dockerfile names gives a new image, and ends no hold", async () => {
    const copy = { "web/Dockerfile": "FROM nginx\nCOPY Pulumi.prod.yaml /" };
    commit({ ...MONOREPO, ...copy, "Pulumi.yaml": "name: shop", "Pulumi.prod.yaml": "1" });
    // Version 0.13.0 left that file out.
    jest
      .spyOn(selection, "filesOf")
      .mockImplementation(({ entries }) => entries.filter(({ owner }) => !owner));
    const former = await deployFormerly();
    commit({ "Pulumi.prod.yaml": "2" });
    const upgraded = await deploy(former);
    expect([upgraded.built, sourceOf(upgraded, "web")]).toEqual([["web"], sourceOf(former, "web")]);
  });

  test.each<[string, () => void]>([
    ["a deleted source", () => rmSync("web/page.js")],
    ["a source that Git ignores", () => save(".", { ".git/info/exclude": "*.local", "web/a.local": "" })],
    ["a source that 0.13.0 left out", () => save(".", { "web/Pulumi.yaml": "" })],
    [
      "a build argument",
      () => {
        const build = { context: ".", dockerfile: "web/Dockerfile", args: { A: "1" } };
        save(".", { "compose.yaml": composeWith({ web: { build } }) });
      },
    ],
  ])("%s gives a new image", async (_, edit) => {
    commit(MONOREPO);
    const former = await deployFormerly();
    edit();
    const upgraded = await deploy(former);
    expect(upgraded.built).toContain("web");
    expect(sourceOf(upgraded, "web")).not.toBe(sourceOf(former, "web"));
  });

  test("`redeploy` rebuilds, and ends no hold", async () => {
    commit(MONOREPO);
    const former = await deployFormerly();
    const rebuilt = await deploy(former, { redeploy: "1" });
    expect(rebuilt.built).toEqual(["api", "web"]);
    expect(sourceOf(rebuilt, "web")?.split("+")[0]).toBe(sourceOf(former, "web")?.split("+")[0]);
  });
});

describe("a build that reads another service's image", () => {
  const filesWith = (from: string, api: object = { image: "shop-base" }) => ({
    ...MONOREPO,
    "compose.yaml": composeWith({ api }),
    "web/Dockerfile": from,
  });

  test.each([
    ["FROM docker.io/library/shop-base:latest", undefined],
    ["ARG BASE=shop-base\nFROM nginx AS a\nFROM $BASE", undefined],
    ["FROM nginx\nCOPY --from=shop-base /app /app", undefined],
    ["FROM shop-api", {}],
    ["FROM shop-base", { build: { context: "api", tags: ["shop-base"] } }],
    ["FROM shop-base", { image: "shop-base", profiles: ["base"] }],
  ])("is refused: %j with %j", async (from, api) => {
    commit(filesWith(from, api));
    const { refusal, built } = await deploy();
    expect(refusal).toMatch(
      /services.web.build: reads shop-\w+:latest, the image of the service api, .*`build.target`/,
    );
    expect(built).toEqual([]);
  });

  test.each([
    ["a pinned version", "FROM shop-base:1.0", undefined],
    ["a stage", "FROM nginx AS shop-base\nFROM shop-base", undefined],
    ["a public image that the other service extends", "FROM node:26", { image: "node:26" }],
  ])("may be %s", async (_, from, api) => {
    commit(filesWith(from, api));
    expect((await deploy()).refusal).toBeUndefined();
  });

  test("stays deployable after the upgrade, until the other service changes", async () => {
    commit(filesWith("FROM shop-base\nCOPY web /app"));
    const upgraded = await deploy(await deployFormerly());
    expect((await deploy(upgraded, { redeploy: "1" })).refusal).toBeUndefined();
    commit({ "web/page.js": "2" });
    const fixed = await deploy(upgraded);
    expect([upgraded.refusal, fixed.refusal, fixed.built]).toEqual([undefined, undefined, ["web"]]);

    commit({ "api/server.js": "2" });
    expect((await deploy(fixed)).refusal).toContain("would not get that service's changes");
  });
});

describe("a checkout without contents", () => {
  const POINTER = `version https://git-lfs.github.com/spec/v1\noid sha256:${"0".repeat(64)}\nsize 9\n`;
  const LFS = { ...MONOREPO, ".gitattributes": "*.png filter=lfs" };
  const submoduleAt = (folder: string) => {
    gitIn(".", "config", "--file=.gitmodules", "submodule.theme.path", folder);
    save(".", { [`${folder}/`]: "" });
  };

  test("is refused if the live image has the contents, even if the image before it had none", async () => {
    commit({ ...LFS, "web/logo.png": "picture" });
    const live = await deploy();
    save(".", { "web/logo.png": POINTER });
    expect((await deploy(live)).refusal).toMatch(/web.build: .* pointers .*\(web\/logo.png\).*git lfs pull/);

    const former = await deployFormerlyDespiteRefusal();
    const fixed = await deploy(await deploy(former), { timeoutSeconds: 99 });
    save(".", { "web/logo.png": "picture" });
    const complete = await deploy(fixed);
    save(".", { "web/logo.png": POINTER });
    expect((await deploy(complete)).refusal).toContain("Git LFS pointers");
  });

  /** 0.13.0 did not refuse a pointer. */
  async function deployFormerlyDespiteRefusal(): Promise<Recording> {
    save(".", { ".git/info/attributes": "*.png -filter" });
    const former = await deployFormerly();
    rmSync(".git/info/attributes");
    return former;
  }

  test("is only a warning if the live image lacks the same files", async () => {
    commit({ ...LFS, "web/logo.png": POINTER });
    const former = await deployFormerlyDespiteRefusal();
    const upgraded = await deploy(former);
    commit({ "web/page.js": "2" });
    expect((await deploy(former)).refusal).toBeUndefined();
    const fixed = await deploy(upgraded);
    expect([upgraded.refusal, fixed.refusal, fixed.built]).toEqual([undefined, undefined, ["web"]]);
    expect(fixed.warnings.join()).toContain("Git LFS pointers");

    commit({ "web/banner.png": POINTER });
    expect((await deploy(fixed)).refusal).toContain("web/banner.png, web/logo.png");
  });

  test.each(["COPY web /app", "COPY web/theme/*.css /app/"])(
    "is refused for a submodule in `%s`",
    async copy => {
      commit({ ...MONOREPO, "web/Dockerfile": `FROM nginx\n${copy}` });
      submoduleAt("web/theme");
      expect((await deploy()).refusal).toMatch(
        /web.build: .* submodules \(web\/theme\).*submodules: recursive/,
      );
      save(".", { "web/theme/a.css": "" });
      expect((await deploy()).refusal).toBeUndefined();
    },
  );

  test("passes if no build needs the contents", async () => {
    commit({ ...LFS, "docs/a.png": POINTER, "web/sample.txt": POINTER, "web/empty/": "" });
    submoduleAt("docs/theme");
    const { refusal, warnings } = await deploy();
    expect([refusal, warnings.filter(text => text.includes("this checkout has"))]).toEqual([undefined, []]);
  });
});
