/** Tests the builds that run during the question of `deploy`, with a fake Pulumi CLI and a fake Docker. */
import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

import * as prompts from "../../../../commands/common/prompt";
import { buildAhead, type PlannedBuild } from "../../../../components/applications/stack/build/ahead";
import { RECORD_VARIABLE } from "../../../../components/common/run-record";
import { save } from "../../../unit/helpers/compose/folder";
import { FakePrograms } from "../../helpers/fake-programs";
import { runCli } from "../../helpers/in-process";

let fake: FakePrograms;
const realEnv = process.env;

function planned(build: Partial<PlannedBuild["build"]> = {}, usesRegistry = false): PlannedBuild {
  const defaults = { context: "/shop", dockerfile: { path: "Dockerfile" }, platforms: ["linux/amd64"] };
  const empty = { args: {}, labels: {}, secrets: {}, options: [] };
  return {
    service: "web",
    image: "shop:1",
    pulls: false,
    usesRegistry,
    build: { ...defaults, ...empty, ...build },
  };
}

beforeEach(() => {
  process.env = { PATH: realEnv.PATH, NO_COLOR: "1" };
  fake = new FakePrograms({
    pulumi: `case $1 in
      stack) echo [] ;;
      preview) cat "$DIR/entry" >>"$${RECORD_VARIABLE}"; source "$DIR/preview.sh" ;;
      up) source "$DIR/up.sh" ;;
    esac`,
    docker: `case "$1 $2" in
      "buildx inspect") cat "$DIR/builder" ;;
      "context inspect") [ "$4" = swarm ] && echo ssh://root@203.0.113.7 || echo unix:///run/docker.sock ;;
      "buildx imagetools") [ -e "$DIR/pushed" ] ;;
      "buildx build") source "$DIR/build.sh" ;;
    esac`,
  });
  save(fake.dir, {
    "Pulumi.yaml": "name: shop",
    "Pulumi.prod.yaml": "config: {}",
    "preview.sh": "",
    "up.sh": "",
    "build.sh": "",
    builder: "Name: default\nEndpoint: default\n",
    entry: `${JSON.stringify({ kind: "planned-build", planned: planned() })}\n`,
  });
});
afterEach(() => {
  jest.restoreAllMocks();
  fake.remove();
  process.env = realEnv;
});

const builds = () => fake.calls().filter(call => call.startsWith("docker buildx build"));

describe("deploy", () => {
  const ENDLESS_BUILD = 'echo $$ >"$DIR/new-pid"; mv "$DIR/new-pid" "$DIR/pid"; exec sleep 600';
  const isBuilding = () => existsSync(`/proc/${fake.read("pid").trim()}`);

  /** Gives an answer once the build has begun. */
  function deploy(answer: boolean) {
    jest.spyOn(prompts, "confirm").mockImplementation(async () => {
      while (!existsSync(fake.at("pid"))) await sleep(10);
      return answer;
    });
    return runCli("deploy", { typed: [] });
  }

  test("builds during its question and the update, and ends the build afterwards", async () => {
    fake.write("build.sh", ENDLESS_BUILD);
    fake.write("up.sh", 'kill -0 "$(cat "$DIR/pid")"');
    expect((await deploy(true)).status).toBe(0);
    expect(isBuilding()).toBe(false);
  });

  test("ends the build at a no", async () => {
    fake.write("build.sh", ENDLESS_BUILD);
    expect((await deploy(false)).output).toContain("Nothing was changed");
    expect(isBuilding()).toBe(false);
  });

  test("ends the build, and exits, if it is terminated during its question", async () => {
    fake.write("build.sh", ENDLESS_BUILD);
    const exit = jest.spyOn(process, "exit").mockImplementation(() => undefined as never);
    const before = process.listeners("SIGTERM");
    jest.spyOn(prompts, "confirm").mockImplementation(async () => {
      while (!existsSync(fake.at("pid"))) await sleep(10);
      for (const listener of process.listeners("SIGTERM"))
        if (!before.includes(listener)) listener("SIGTERM");
      expect(exit).toHaveBeenCalledWith(143);
      while (isBuilding()) await sleep(10);
      return false;
    });
    expect((await runCli("deploy", { typed: [] })).output).toContain("Nothing was changed");
  });

  test("leaves a failed build to the update", async () => {
    fake.write("build.sh", 'touch "$DIR/pid"; echo "the token is hunter2" >&2; exit 1');
    const { status, output } = await deploy(true);
    expect(status).toBe(0);
    expect(output).not.toContain("hunter2");
  });

  test("builds nothing after a failed preview", async () => {
    fake.write("preview.sh", "exit 255");
    expect((await deploy(true)).status).toBe(255);
    expect(builds()).toEqual([]);
  });
});

describe("a build ahead", () => {
  const run = (build: PlannedBuild) => buildAhead([build], new AbortController().signal);

  test("writes only to the local cache, and has no secret in its command line", async () => {
    fake.write("build.sh", 'printenv BUILD_SECRET_0 >"$DIR/secret"');
    const options = ["--cache-from=team/cache", "--cache-to=team/cache"];
    await run(planned({ options, secrets: { npm: { value: "hunter2" } } }, true));

    const [call] = builds();
    expect(call).toMatch(/--output=type=cacheonly .*--cache-from=team\/cache/);
    expect(call).not.toMatch(/--cache-to|--push|hunter2/);
    expect(fake.read("secret")).toBe("hunter2\n");
  });

  test.each([
    ["a context with SSH", "Endpoint: swarm\n"],
    ["a cloud", "Endpoint: cloud://team/builder\n"],
    ["a second node elsewhere", "Endpoint: default\n\nEndpoint: tcp://203.0.113.7:1234\n"],
    ["no endpoint", "Error: cannot connect\n"],
  ])("sends no files to a builder with %s", async (_, builder) => {
    fake.write("builder", builder);
    await run(planned());
    expect(builds()).toEqual([]);
  });

  test("is left out if the update would not use it", async () => {
    fake.write("pushed", "");
    await run(planned({}, true));
    await run(planned({ options: ["--no-cache"] }));
    expect(builds()).toEqual([]);
  });
});
