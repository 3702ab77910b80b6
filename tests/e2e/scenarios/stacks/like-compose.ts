/** Compose files that need a translation to work on a swarm. tests/unit/applications/stack/compose/translate/like-compose.test.ts has the forms of each. */
import * as assert from "node:assert/strict";

import { command } from "../../clients/commands";
import { DirectStack, onThreeNodes, sideBySide } from "../../clients/direct-stack";
import { mounting, onNode, sleeper } from "../../fixtures/workloads";
import type { Scenario } from "../../runner/scenario";
import { cancelledRestart, checkedRestart, longLog, orderedLogs, usageByService } from "../commands/incident";

const web = (keys: object) => ({ services: { web: sleeper(keys) } });
const server = (keys: object = {}) =>
  sleeper({ command: ["sh", "-c", "echo served >/www/index.html; exec httpd -f -h /www"], ...keys });
const failingCheck = (node: string) =>
  web({ healthcheck: { test: "curl -f http://localhost/", interval: "1s", retries: 2 }, ...onNode(node) });
const cannotWrite = async (stack: DirectStack, file: string) =>
  assert.match(await stack.exec("web", `(echo a >>${file}) 2>&1; true`), /Read-only file system/);

export const LIKE_COMPOSE: readonly Scenario[] = [
  onThreeNodes("like compose: a local folder is uploaded or is a volume, and no write is lost", world =>
    sideBySide(world, {
      async uploaded(stack) {
        const volumes = [
          "./site:/site",
          "./site/conf:/conf",
          "./rows:/site/rows",
          "./state.json:/state.json",
        ];
        const files = { "site/hello.sh": "#!/bin/sh\necho hello", "site/conf/a": "a", "state.json": "{}" };
        await stack.deploy(stack.save(web({ volumes }), files));
        const script = "/site/hello.sh; echo b >/site/rows/b; cat /site/conf/a /conf/a /site/rows/b";
        assert.equal(await stack.exec("web", script), "hello\naab");
        for (const file of ["/site/new", "/site/conf/new", "/site/hello.sh", "/conf/new", "/state.json"])
          await cannotWrite(stack, file);
      },
      async "files-added"(stack) {
        const file = web({ volumes: ["./jobs:/jobs"] });
        await stack.deploy(stack.save(file, { "jobs/.gitkeep": "" }));
        await stack.exec("web", "touch /jobs/written");
        const before = await stack.container("web");
        const log = await stack.deploy(stack.save(file, { "jobs/nightly.py": "pass" }));
        assert.match(log, /warning: .*jobs stays the volume files-added_jobs, which does not get the local/);
        assert.deepEqual(
          [await stack.exec("web", "ls /jobs"), await stack.container("web")],
          ["written", before],
        );
      },
      async nested(stack) {
        const services = { db: mounting("./data/db:/db"), backup: mounting("./data:/all") };
        await stack.deploy(stack.save({ services }));
        await stack.exec("db", "echo book >/db/rows");
        assert.equal(await stack.exec("backup", "cat /all/db/rows"), "book");
      },
      async timezone(stack) {
        const log = await stack.fails(web({ volumes: ["/etc/timezone:/etc/timezone:ro"] }));
        assert.match(log, /bind source path does not exist: \/etc\/timezone/);
      },
    }),
  ),
  onThreeNodes("like compose: names, health checks and options of a container work", world =>
    sideBySide(world, {
      async "own-name"(stack) {
        const healthcheck = { test: "wget -q --spider http://api/", interval: "2s", retries: 30 };
        await stack.deploy({ services: { api: server({ healthcheck }) } });
      },
      async dotted(stack) {
        const deploy = { endpoint_mode: "dnsrr" };
        await stack.deploy({ services: { "shop.test": server({ deploy }), web: sleeper() } });
        assert.equal(await stack.exec("web", "wget -qO- http://shop.test/"), "served");
      },
      async options(stack) {
        const options = {
          security_opt: ["no-new-privileges:true", "label:disable"],
          tmpfs: "/t:size=8m,mode=1770",
        };
        await stack.deploy(web(options));
        const seen = await stack.exec("web", "grep NoNewPrivs /proc/self/status; stat -c %a /t");
        assert.equal(seen, "NoNewPrivs:\t1\n1770");
        const { hostname, id } = await stack.container("web");
        assert.match((await world.lab.exec(hostname, ["docker", "inspect", id])).stdout, /"label=disable"/);
      },
      async check(stack) {
        for (const node of ["manager-0", "worker-0"])
          assert.match(
            await stack.fails(failingCheck(node)),
            /health check runs `curl -f http:..localhost.`, which exits with 127:\n.*curl: not found/,
          );
      },
    }),
  ),
  onThreeNodes("like compose: `exec` takes a user and a node, and `logs` takes a stack", async world => {
    const talking = (name: string) =>
      sleeper({
        command: ["sh", "-c", `echo from ${name}; exec sleep 100000`],
        user: "1000",
        environment: { NODE: "{{.Node.Hostname}}" },
        deploy: { mode: "global" },
      });
    await new DirectStack(world, "talk").deploy({
      services: { a: talking("a"), b: talking("b"), c: talking("c") },
    });
    for (const line of ["exec -u 7 a id -u", "exec a --user 7 id -u", "exec a --user=7 -- id -u"])
      assert.equal(await command(world, line), "7", line);
    for (const line of ["--node worker-1 a env", "a --node worker-1 env", "a env --node worker-1"])
      assert.ok(
        (await command(world, `exec ${line}`)).includes(`NODE=${world.node("worker-1").hostname}`),
        line,
      );
    const talkers = async (line: string) =>
      (await command(world, line))
        .match(/(?<=from )\w/g)
        ?.sort()
        .join("");
    assert.deepEqual([await talkers("logs talk"), await talkers("logs c talk_a")], ["aaabbbccc", "aaaccc"]);
  }),
  onThreeNodes(
    "like compose: `logs` is in order of time, `status` shows usage, and `restart` checks URLs",
    world =>
      sideBySide(world, {
        ordered: orderedLogs,
        long: longLog,
        usage: usageByService,
        checked: checkedRestart,
        cancelled: cancelledRestart,
      }),
  ),
];
