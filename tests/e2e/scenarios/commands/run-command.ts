/** `run SERVICE COMMAND` on real engines. */
import * as assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import * as path from "node:path";

import { quote } from "../../../../components/common/quote";
import { cli, run, startCommand, type StartedCommand, swarm } from "../../clients/commands";
import type { DirectStack } from "../../clients/direct-stack";
import { CTRL_C, Terminal } from "../../clients/terminal";
import { deriveImage, keeper, shell, sleeper } from "../../fixtures/workloads";
import { say } from "../../runner/make-world";

const PROMPT_MS = 300_000;
const PAUSE_LOCK = "/run/digitalocean-swarm-backups/pause";
/** Notes its start and SIGTERM in the volume, and ends when the file `go` appears there. */
const WAIT =
  "trap 'touch /data/terminated; exit' TERM; touch /data/begun; until [ -e /data/go ]; do sleep 0.2; done";

/** The commands that each case has started. */
const started = new Map<DirectStack, StartedCommand[]>();

/** Returns a case that ends its commands, even if it fails. */
const endingCommands = (act: (stack: DirectStack) => Promise<void>) => async (stack: DirectStack) => {
  started.set(stack, []);
  try {
    await act(stack);
  } finally {
    for (const child of started.get(stack) ?? []) child.kill("SIGKILL");
    started.delete(stack);
  }
};

/** Starts `run` or `exec` with a script in the service `web`, and waits until `WAIT` in that script has begun. */
async function begin(stack: DirectStack, verb: "run" | "exec", script = WAIT) {
  await stack.exec("web", "rm -f /data/begun /data/go /data/terminated");
  const args = [verb, `${stack.name}_web`, "sh", "-c", script];
  const child = startCommand(stack.world, args, { outputs: {} });
  started.get(stack)?.push(child);
  await stack.world.eventually(180, `the command of ${verb}`, () => stack.exec("web", "ls /data/begun"));
  // A process is also a promise, which an async function would await.
  return { child };
}

/** Waits until the swarm and the node have nothing left of `run`. */
function removed(stack: DirectStack): Promise<unknown> {
  const filter = `--quiet --filter name=${stack.name}_`;
  return stack.world.eventually(180, "the container of `run` to be removed", async () => {
    assert.doesNotMatch((await stack.names("service")).join(), /-run-/);
    assert.equal(await stack.onHost(`docker ps --all ${filter}.*-run-`), "");
  });
}

/** A release changes the service's variable, secret and network while a command runs. */
export const commandThroughReleases = endingCommands(async stack => {
  const { world, name } = stack;
  const release = (version: string, network: string) => {
    const web = shell("echo web >/www/index.html; exec httpd -f -h /www", {
      environment: { version },
      secrets: ["key"],
      volumes: ["data:/data"],
      networks: { [network]: { aliases: ["site"] } },
      hostname: "front",
      ports: [{ target: 80, mode: "host" }],
      // Without a virtual IP, DNS shows each container that has one of these names.
      deploy: { endpoint_mode: "dnsrr" },
    });
    const services = { web, peer: sleeper({ networks: [network] }) };
    const file = { services, networks: { [network]: null }, volumes: { data: null } };
    return stack.deploy(
      stack.save({ ...file, secrets: { key: { file: "./key" } } }, { key: `key-${version}` }),
    );
  };
  await release("one", "first");

  const script = `wget -qO- web; ${WAIT}; echo $version $(cat /run/secrets/key); echo err >&2; exit 7`;
  const { child: command } = await begin(stack, "run", script);
  const { child: exec } = await begin(stack, "exec");
  for (const host of ["web", "site", "front", `tasks.${name}_web`]) {
    const found = await stack.exec("peer", `nslookup -type=a ${host}. | grep -c '^Address: 10[.]'`);
    assert.equal(found, "1", `${host} has ${found} addresses`);
  }
  assert.equal(await stack.onHost(`docker ps --filter name=${name}_web-run --format '{{.Ports}}'`), "");

  for (const version of ["two", "three"])
    assert.doesNotMatch(await release(version, "second"), /waited|_web-run-/);
  assert.equal((await exec).exitCode, 137);
  assert.match((await exec).stderr, /was ended, because a release/);
  assert.doesNotMatch((await swarm(world, ["status"])).stdout, new RegExp(`${name}_web-run`));

  await stack.exec("web", "touch /data/go");
  const { exitCode, stdout, stderr } = await command;
  assert.deepEqual({ exitCode, stdout, stderr }, { exitCode: 7, stdout: "web\none key-one", stderr: "err" });
  await removed(stack);
  assert.equal((await swarm(world, ["run", `${name}_web`, "cat", "/run/secrets/key"])).stdout, "key-three");
  await removed(stack);

  assert.match(await release("four", "second"), new RegExp(`removed the network ${name}_first`));
  assert.equal((await stack.names("secret")).length, 1);
});

/** Pipes, a terminal, entrypoints, an image without a shell, and a service without a task. */
export async function commandsOfAllKinds(stack: DirectStack): Promise<void> {
  const { world, name } = stack;
  const entrypoint = 'ENTRYPOINT ["/bin/env", "FROM=the image"]';
  await deriveImage(world, stack.node, "lab/workload:1", "lab/entrypoint:1", [entrypoint]);
  await stack.onHost(
    "docker run --name no-shell lab/workload:1 rm /bin/sh && docker commit no-shell lab/no-shell:1 && docker rm no-shell",
  );
  await stack.deploy({
    services: {
      web: sleeper({ image: "lab/entrypoint:1", user: "1000", working_dir: "/tmp", read_only: true }),
      own: sleeper({
        image: "lab/entrypoint:1",
        entrypoint: ["env", "FROM=the file"],
        deploy: { replicas: 0 },
      }),
      none: sleeper({ image: "lab/entrypoint:1", entrypoint: [], deploy: { mode: "global" } }),
      bare: sleeper({ image: "lab/no-shell:1" }),
    },
  });
  const output = async (service: string, ...words: string[]) => {
    const { stdout, stderr } = await swarm(world, ["run", `${name}_${service}`, ...words]);
    return stdout + stderr;
  };
  assert.equal(await output("web", "sh", "-c", "echo $FROM $(id -u) $PWD"), "the image 1000 /tmp");
  assert.equal(await output("own", "sh", "-c", "echo $FROM"), "the file");
  assert.equal(await output("none", "sh", "-c", "echo ${FROM-none}"), "none");
  assert.equal(await output("bare", "printf", "[%s]", "--force", "$HOME 'x'", ""), "[--force][$HOME 'x'][]");

  const outputs = path.join(world.dir, `${name}-outputs.json`);
  writeFileSync(outputs, JSON.stringify(world.outputs), { mode: 0o600 });
  const line = [process.execPath, ...cli(), "--outputs", outputs, "run", `${name}_web`].map(quote).join(" ");
  const file = path.join(world.dir, `${name}-bytes`);
  writeFileSync(file, randomBytes(3_000_000));
  const env = process.env as Record<string, string>;
  const terminal = new Terminal({ cwd: __dirname, env, dir: world.dir, wrap: [], report: world.report });
  try {
    await terminal.paste(`${line} cat <${quote(file)} | cmp - ${quote(file)}`, [], PROMPT_MS);
    const screen = await terminal.paste(
      `${line} sh || echo "status $?"`,
      [
        [/\/tmp \$ /, "stty size; echo sle''eps; sleep 1000", "once"],
        [/sleeps/, CTRL_C, "once"],
        [/\^C[^]*\/tmp \$ /, "exit 3", "once"],
      ],
      PROMPT_MS,
    );
    assert.match(screen, /50 120[^]*status 3/);
  } finally {
    terminal.close();
  }
  await removed(stack);
}

/** The command gets SIGTERM, and its container is removed, however the connection ends. */
export const commandsEndWithConnections = endingCommands(async stack => {
  const { world } = stack;
  await stack.deploy({ services: { web: keeper("data") }, volumes: { data: null } });
  const ended = async () => {
    await removed(stack);
    await stack.exec("web", "ls /data/terminated");
  };

  (await begin(stack, "run")).child.kill("SIGKILL");
  await ended();

  // Like a laptop that sleeps, a stopped process keeps its connections open.
  const { child: asleep } = await begin(stack, "run");
  asleep.kill("SIGSTOP");
  await ended().finally(() => asleep.kill("SIGCONT"));
  say((await asleep).stderr);
  assert.match((await asleep).stderr, /the connection was silent/);

  // As in a power cut, the manager's script dies without removing anything. Its lock has the service's name.
  const { child: orphan } = await begin(stack, "run");
  const lock = `@digitalocean-swarm/${stack.name}_web-run-`;
  await world.onControl(`kill -KILL "$(ss -xap | sed -n 's|.*${lock}.*pid=\\([0-9]*\\).*|\\1|p')"`);
  await world.onControl("systemctl start digitalocean-swarm-minute");
  await ended();
  say((await orphan).stderr);
  assert.match((await orphan).stderr, /ends with its connection to the manager/);
});

/** The cluster must have volume backups. */
export const commandDuringBackups = endingCommands(async stack => {
  const { world, name } = stack;
  // With a job, the backup follows the events of all runs.
  const job = shell("true", { volumes: ["data:/data"], triggers: { manual: true } });
  await stack.deploy({ services: { web: keeper("data") }, jobs: { job }, volumes: { data: null } });
  const { child } = await begin(stack, "run", `${WAIT}; exit 7`);

  const since = await stack.onHost("date +%s");
  assert.doesNotMatch(await run(world, "volumes backup"), /incomplete|warning/);
  const events = `docker events --since ${since} --until $(($(date +%s) + 1)) --filter event=pause`;
  assert.match(await stack.onHost(events), new RegExp(`name=${name}_web-run-`));

  await stack.exec("web", "touch /data/go");
  assert.equal((await child).exitCode, 7);
  await removed(stack);
  assert.doesNotMatch(await run(world, "volumes backup"), /incomplete|warning/);
  assert.match(await run(world, "status"), /Nothing is wrong/);

  const hold = `touch /tmp/held; while [ -e /tmp/held ]; do sleep 0.1; done`;
  await stack.onHost(`flock ${PAUSE_LOCK} timeout 600 sh -c '${hold}' >/dev/null 2>&1 </dev/null &`);
  await world.eventually(60, "the lock to be held", () => stack.onHost("ls /tmp/held"));
  const waiting = startCommand(world, ["run", `${name}_web`, "echo", "ran"], { outputs: {} });
  started.get(stack)?.push(waiting);
  let printed = "";
  waiting.all.on("data", (chunk: Buffer) => (printed += chunk.toString()));
  await world.eventually(180, "`run` to wait for the backup", () =>
    Promise.resolve().then(() => assert.match(printed, /^waits up to .* for a backup's copy of the data\n$/)),
  );
  await stack.onHost("rm /tmp/held");
  assert.equal((await waiting).stdout, "ran");

  await world.onControl(`docker stack rm ${name}`);
  await world.eventually(120, "the volume's removal", () => run(world, `volumes remove --yes ${name}_data`));
});
