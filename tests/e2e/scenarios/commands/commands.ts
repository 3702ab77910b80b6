import * as assert from "node:assert/strict";
import { chmodSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import { execa } from "execa";
import { generatePrivateKey } from "sshpk";

import type { StatusReport } from "../../../../commands/verbs/status/report";
import { CliDriver } from "../../../../lab/drivers/cli";
import { type CommandOptions, swarm, withConfig } from "../../clients/commands";
import { outputSecrets } from "../../clients/secrets";
import { settled, wellFormed } from "../../clients/swarm";
import { powerOff, powerOn } from "../../faults/disaster";
import { must } from "../../faults/fault";
import { serves, webService } from "../../fixtures/service";
import { fill, lostOf } from "../../fixtures/swarm-objects";
import { say } from "../../runner/make-world";
import { lastOfItsCluster, type Scenario } from "../../runner/scenario";
import type { OutputNode, World } from "../../runner/world";
import { BASE, managers, workers } from "../cluster/configs";

/** Returns the report of `status --json`. */
async function status(world: World, options?: CommandOptions): Promise<StatusReport & { exitCode?: number }> {
  const { exitCode, stdout, stderr } = await swarm(world, ["status", "--json"], options);
  assert.ok(stdout.startsWith("{"), stderr);
  return { ...(JSON.parse(stdout) as StatusReport), exitCode };
}

const about = ({ findings }: StatusReport) => findings.map(finding => finding.about);

/** Scenarios of the commands that inspect a cluster, log in to it, or change its nodes. They share one cluster. */
export const COMMANDS: readonly Scenario[] = [
  {
    name: "commands: status of a healthy cluster, with a drained node, with a foreign one, with a host that is down",
    async run(world) {
      await world.ensure(BASE);
      // `status` would also report a service that has no room once a node is drained.
      await world.onControl("docker service ls --quiet | xargs --no-run-if-empty docker service rm");
      await settled(world);
      const healthy = await status(world);
      assert.deepEqual([healthy.exitCode, healthy.findings], [0, []]);
      assert.deepEqual(healthy.raft, { voters: 3, reachable: 3, mayFail: 1 });
      for (const node of healthy.nodes)
        assert.ok(node.state === "ready" && node.disk && node.memory && node.certificateEnds, node.name);

      await world.onControl(
        "docker service create --quiet --detach --no-resolve-image --name migration --restart-condition none lab/workload:1 true",
      );
      await world.eventually(60, "the migration to end", async () =>
        assert.match(
          await world.onControl("docker service ps --format '{{.CurrentState}}' migration"),
          /^Complete/,
        ),
      );
      assert.deepEqual((await status(world)).findings, []);
      assert.match((await swarm(world, ["topology"])).stdout, /"migration<br\/>0 of 0"/);
      await world.onControl("docker service rm migration");

      const drained = world.node("worker-1");
      await world.onControl(`docker node update --availability drain ${drained.nodeId}`);
      const text = await swarm(world, ["status"]);
      assert.equal(text.exitCode, 0, text.stdout);
      assert.match(text.stdout, /^worker-1 +worker +ready +drain /m);
      await world.onControl(`docker node update --availability active ${drained.nodeId}`);

      // These are the outputs of a program that no longer has the node.
      const foreign = await status(world, { outputs: { workers: [world.node("worker-0")] } });
      assert.deepEqual([foreign.exitCode, about(foreign)], [1, [drained.hostname]]);

      // The kernel accepts connections for a stopped sshd, as it does on an overloaded host.
      const signalSshd = (signal: string) =>
        must(world, drained, `systemctl kill --kill-whom main --signal ${signal} ssh.service`);
      await signalSshd("STOP");
      assert.match((await status(world)).findings[0]?.what ?? "", /^worker-1 may be overloaded/);
      await signalSshd("CONT");

      for (const unit of ["ssh", "docker"]) {
        const send = (signal: string) =>
          must(
            world,
            world.node("manager-0"),
            `systemctl kill --kill-whom main --signal ${signal} ${unit}.service`,
          );
        await send("STOP");
        const began = Date.now();
        const [report, exec] = await Promise.all([status(world), swarm(world, ["exec", "absent"])]);
        say(`       status with a manager whose ${unit} hangs: ${(Date.now() - began) / 1000} s`);
        await send("CONT");
        assert.ok(report.raft && about(report).includes("manager-0"), JSON.stringify(report.findings));
        assert.match(exec.stderr, /there is no service absent/);
      }
      await settled(world);

      await world.lab.act(drained.hostname, "power_off");
      await world.eventually(60, "the managers to miss it", async () => {
        const down = await status(world);
        assert.deepEqual([down.exitCode, about(down)], [1, ["worker-1"]]);
        assert.match(down.findings[0]?.what ?? "", /^worker-1 is down: its host does not respond/);
      });
      await world.lab.act(drained.hostname, "power_on");
      await settled(world);
    },
  },
  {
    name: "commands: ssh gets to every node and believes no other host; a Docker context leads to the cluster",
    async run(world) {
      await world.ensure(BASE);
      for (const name of ["manager-0", "worker-1"])
        assert.equal((await swarm(world, ["ssh", name, "hostname"])).stdout, world.node(name).hostname);
      assert.equal((await swarm(world, ["ssh", "worker-0", "exit", "7"])).exitCode, 7);
      const sshHostKey = generatePrivateKey("ed25519").toPublic().toString("ssh");
      const others = (world.outputs.workers as OutputNode[]).map(node => ({ ...node, sshHostKey }));
      const other = await swarm(world, ["ssh", "worker-0", "true"], { outputs: { workers: others } });
      assert.equal(other.exitCode, 255);
      assert.match(other.stderr, /Host key verification failed/);

      // ssh ignores HOME and uses the user's real home, so a wrapper passes it the configuration.
      const home = path.join(world.dir, "home");
      const env = {
        HOME: home,
        PATH: `${home}:${process.env.PATH ?? ""}`,
        DOCKER_HOST: "",
        DOCKER_CONTEXT: "",
      };
      mkdirSync(path.join(home, ".ssh"), { recursive: true });
      writeFileSync(
        path.join(home, "ssh"),
        `#!/bin/sh\nPATH=\${PATH#*:} exec ssh -F '${home}/.ssh/config' "$@"\n`,
      );
      chmodSync(path.join(home, "ssh"), 0o755);
      const made = await swarm(world, ["context", "of-the-lab"], { env });
      assert.equal(made.exitCode, 0, made.stderr);
      const { stdout } = await execa(
        "docker",
        ["--context", "of-the-lab", "info", "--format", "{{.Swarm.Cluster.ID}}"],
        {
          env,
        },
      );
      assert.equal(stdout, world.output("clusterId"));
      assert.equal((await swarm(world, ["context", "of-the-lab", "--remove"], { env })).exitCode, 0);
      rmSync(home, { recursive: true });
    },
  },
  {
    name: "commands: topology draws services and nodes; bundle has the logs of all nodes, and no secret",
    async run(world) {
      await world.ensure(BASE);
      await webService(world);
      for (const [name, options] of Object.entries({
        api: "--replicas 3 --publish mode=host,target=8080,published=8080 --replicas-max-per-node 1",
        cache: "--replicas 1 --constraint node.role==worker",
        metrics: "--mode global",
      }))
        await world.onControl(
          `docker service create --quiet --detach --no-resolve-image --name ${name} ${options} --stop-grace-period 1s lab/workload:1 httpd -f -p 8080`,
        );
      await world.eventually(60, "the services to run", async () =>
        assert.equal((await status(world)).exitCode, 0),
      );
      const { stdout } = await swarm(world, ["topology"]);
      assert.match(stdout, /^flowchart TB\n/);
      for (const word of ["manager-0", "worker-1", "metrics", "8080/tcp"])
        assert.ok(stdout.includes(word), stdout);
      assert.match((await swarm(world, ["topology", "--svg"])).stdout, /^<svg /);

      const bundle = await withConfig(world, {}, file => swarm(world, ["bundle", "--config", file]));
      assert.equal(bundle.exitCode, 0, bundle.stderr);
      for (const { name } of world.nodes) assert.ok(bundle.stdout.includes(`==== ${name} ====`), name);
      assert.match(bundle.stdout, /\$ journalctl .*--unit=docker/);
      for (const [name, secret] of Object.entries(outputSecrets(world)))
        assert.ok(!bundle.stdout.includes(secret), `${name} is in it`);
      await world.onControl("docker service rm web api cache metrics");
    },
  },
  {
    name: "commands: doctor finds nothing wrong with a good token, and names a refused one and a size that the region lacks",
    async run(world) {
      await world.ensure(BASE);
      const wrong = async (changes: Readonly<Record<string, unknown>>) => {
        const args = ["doctor", "--json", "--address", "198.18.0.1", "--config"];
        const { stdout, stderr } = await withConfig(world, changes, file => swarm(world, [...args, file]));
        assert.ok(stdout.startsWith("["), stderr);
        const checks = JSON.parse(stdout) as { what: string; todo?: string }[];
        return checks.filter(({ todo }) => todo).map(({ what }) => what);
      };
      assert.deepEqual(await wrong({}), []);
      assert.deepEqual(
        await wrong({
          "digitalocean-swarm:region": "nyc2",
          "digitalocean-swarm:managers": { count: 3, size: "c-2" },
        }),
        ["nyc2 has no droplets of the size c-2"],
      );
      await world.lab.setFault({ method: "GET", path: "/v2/account$", status: 401 });
      assert.deepEqual(await wrong({}), ["the API token has expired or was revoked"]);
      await world.lab.clearFaults();
    },
  },
  {
    name: "commands: replace gives a pool new droplets, one after the other",
    async run(world) {
      await world.ensure(BASE);
      const before = world.nodes.map(({ nodeId }) => nodeId);
      assert.ok(world.driver instanceof CliDriver);
      const { cwd, env } = world.driver.place;
      const { exitCode, stdout, stderr } = await swarm(
        world,
        ["--stack", "lab", "replace", "worker", "--yes"],
        { env, cwd },
      );
      assert.equal(exitCode, 0, stdout + stderr);
      await world.unchanged(BASE);
      const kept = world.nodes.filter(({ nodeId }) => before.includes(nodeId)).map(({ name }) => name);
      assert.deepEqual(kept, ["manager-0", "manager-1", "manager-2"]);
      await wellFormed(world);
    },
  },
  lastOfItsCluster({
    name: "commands: after a power cut all managers are locked; status says so, and unlock brings the swarm back",
    async run(world) {
      const config = { managers: managers(3), workers: workers(2), swarm: { autolock: true } };
      await world.up(config);
      const kept = await fill(world);
      await powerOff(world, world.nodes);
      await powerOn(world, world.nodes);
      await world.eventually(120, "all managers to be locked", async () => {
        const { findings } = await status(world);
        assert.equal(
          findings.filter(({ about, what }) => about !== "swarm" && what.includes("is locked")).length,
          3,
          JSON.stringify(findings),
        );
      });
      // This edit needs the managers.
      const edited = { ...config, workers: workers(2, { labels: { tier: "api" } }) };
      assert.match(await world.upFails(edited), /is locked: unlock it with 'docker swarm unlock'/);
      const { exitCode, stdout, stderr } = await swarm(world, ["unlock"]);
      assert.deepEqual(
        [exitCode, stdout],
        [0, [0, 1, 2].map(i => `manager-${i}: unlocked`).join("\n")],
        stderr,
      );
      await settled(world);
      await serves(world);
      assert.equal((await status(world)).exitCode, 0);
      assert.deepEqual(await lostOf(world, kept), []);
      await world.up(edited);
      await world.unchanged(edited);
    },
  }),
];
