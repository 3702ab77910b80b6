/** Docker's engine is broken outside its swarm folder, on a node with a built image and three volumes. */
import * as assert from "node:assert/strict";
import * as path from "node:path";

import { save } from "../../../../unit/helpers/compose/folder";
import { startCommand } from "../../../clients/commands";
import { gone } from "../../../clients/swarm";
import { on, write } from "../../../fixtures/data";
import { Outside } from "../../../fixtures/outside";
import type { Case, Cases } from "../../../fixtures/status-cases";
import { Cluster } from "../../../fixtures/status-cluster";
import type { World } from "../../../runner/world";
import { managers, workers } from "../../cluster/configs";
import { problemsText } from "./advice";
import { appFile, DATA, isHealthy, onNode, repair, START_DOCKER, STOP_DOCKER } from "./cluster";
import { databasePaths } from "./damage";
import { outputOf } from "./follow";
import { forgetContainer, runsOnlyItsTasks, strayInterfaceCommand } from "./leftovers";
import { runDamages } from "./random-damages";
import { remember } from "./unchanged";
import { deploy, reconcile, run, statusSays, succeeds } from "./user";

const NETWORK_DATABASE = "/var/lib/docker/network/files/local-kv.db";
const VOLUME_DATABASE = "/var/lib/docker/volumes/metadata.db";
const CONTAINERD_DATABASE = "/var/lib/containerd/io.containerd.metadata.v1.bolt/meta.db";

/** Creates a cluster whose data is all on one node. `db` has a built image, and the volume `files` has options. */
async function create(cluster: Cluster, node: string): Promise<void> {
  const { world } = cluster;
  const hasWorker = node !== "manager-0";
  const { services, volumes } = appFile();
  const placed = (service: object) => ({
    ...service,
    deploy: { endpoint_mode: "dnsrr", ...(hasWorker && on("node.role == worker").deploy) },
  });
  const file = {
    services: {
      ...services,
      db: { ...placed(services.db), image: undefined, build: "db", secrets: ["password"] },
      files: placed(services.files),
      queue: placed(services.queue),
    },
    secrets: { password: { file: "password" } },
    volumes: { ...volumes, files: { driver_opts: { type: "none", o: "bind", device: "/srv/files" } } },
  };
  const folder = save(path.join(world.dir, "app"), {
    "compose.yaml": JSON.stringify(file),
    password: "made-up",
    "db/Dockerfile": "FROM lab/workload:1\nCOPY Dockerfile /built\n",
  });

  const config = {
    managers: managers(1),
    workers: hasWorker ? workers(1) : {},
    cloudInit: "#!/bin/sh\nmkdir /srv/files\n",
    firewall: { sshFrom: ["198.18.0.0/15"] },
    stacks: {
      app: {
        compose: path.join(folder, "compose.yaml"),
        build: { repository: "cluster" },
        timeoutSeconds: 90,
      },
    },
  };

  world.selection.setup.config = {};
  // Nothing can build the image again afterwards.
  await Outside.with(world, async ({ env }) => {
    await cluster.deploy(config, { env });
  });
  for (const service of Object.values(DATA)) await write(world, service);
  await cluster.becomesClean();
  world.selection.setup.isSpoiled = false;
}

/** Kills Docker, whose tasks keep running with their mounts, and overwrites some files. */
const overwrite = (cluster: Cluster, node: string, files: readonly string[]): Promise<string> =>
  onNode(
    cluster,
    node,
    `systemctl kill --signal SIGKILL docker.service; ${STOP_DOCKER} containerd.service
     for file in ${files.join(" ")}; do head -c 20000 /dev/urandom >$file; done
     ${START_DOCKER}`,
  );

/** Lists the files and folders that a repair has set aside. */
const setAside = async (cluster: Cluster, node: string): Promise<string[]> =>
  (await onNode(cluster, node, "find /var/lib/{docker,containerd} -maxdepth 3 -name '*.damaged-*' -prune"))
    .split("\n")
    .filter(Boolean);

function knownCases(node: string): Cases {
  const networkDatabase: Case = async cluster => {
    const isSameNode = await remember(cluster, [node], "membership", "volumes");
    const before = await setAside(cluster, node);
    await forgetContainer(cluster, node, "app_db");
    await overwrite(cluster, node, [NETWORK_DATABASE]);
    await repair(cluster);

    await isSameNode();
    const added = (await setAside(cluster, node)).filter(file => !before.includes(file));
    assert.deepEqual(
      added.map(file => file.replace(/\.damaged-\w+$/, "")),
      [NETWORK_DATABASE],
    );
  };

  const severalDatabases: Case = async cluster => {
    const isSameNode = await remember(cluster, [node], "membership", "volumes");
    await overwrite(cluster, node, [NETWORK_DATABASE, VOLUME_DATABASE, CONTAINERD_DATABASE]);
    const output = outputOf(await repair(cluster));

    await isSameNode();
    assert.match(output, /Docker works again without/);
    const servers = await onNode(cluster, node, "pgrep --count --full '^sleep 100000$'");
    assert.equal(servers, await onNode(cluster, node, "docker ps --quiet --filter name=app_ | wc -l"));
    const label = `docker volume inspect --format '{{index .Labels "com.docker.stack.namespace"}}' app_db`;
    assert.equal(await onNode(cluster, node, label), "app");
  };

  const disabledEngine: Case = async cluster => {
    await onNode(cluster, node, "systemctl disable --now docker.socket docker");
    await repair(cluster);
    assert.equal(await onNode(cluster, node, "systemctl is-enabled docker || true"), "enabled");
  };

  const wrongConfiguration: Case = async cluster => {
    const before = await setAside(cluster, node);
    await onNode(cluster, node, `cp /etc/docker/daemon.json /root && echo , >>/etc/docker/daemon.json`);
    await onNode(cluster, node, `${STOP_DOCKER}; ${START_DOCKER}`);
    await statusSays(cluster, ({ problems }) =>
      assert.match(problemsText(problems), /Correct that error in Docker's configuration/),
    );
    assert.match(
      (await reconcile(cluster)).output,
      /keeps its state, because Docker's configuration is wrong/,
    );
    assert.deepEqual(await setAside(cluster, node), before);

    await onNode(cluster, node, "cp /root/daemon.json /etc/docker");
    succeeds(await deploy(cluster));
    await isHealthy(cluster);
  };

  return {
    "network-database": networkDatabase,
    "several-databases": severalDatabases,
    "disabled-engine": disabledEngine,
    "wrong-configuration": wrongConfiguration,
  };
}

/**
 * Without containerd's database, Docker starts its tasks' networks, and then exits. One of those exits may leave a network's
 * interface on the host. That depends on a few milliseconds, so this case adds the interface itself.
 */
const tasksRejected: Case = async cluster => {
  const node = "manager-0";
  const leaveInterface = await strayInterfaceCommand(cluster, node, "app_default");
  await onNode(
    cluster,
    node,
    `set -e; ${STOP_DOCKER} containerd.service; head -c 40000 /dev/urandom >${CONTAINERD_DATABASE}
     ${leaveInterface}; ${START_DOCKER}`,
  );

  succeeds(await reconcile(cluster));
  await cluster.world.eventually(60, "a service to run again", async () => {
    const tasks = "docker service ps --no-trunc --format '{{.CurrentState}} {{.Error}}' app_files";
    assert.match(await onNode(cluster, node, tasks), /^Running/);
  });
  await isHealthy(cluster);
};

/** Breaks Docker's program, which no repair mends, and follows "Docker cannot be repaired" in docs/recovery.md. */
const beyondRepair: Case = async cluster => {
  const { world } = cluster;
  const node = "worker-0";
  const files = `find /var/lib/{docker,containerd} -maxdepth 3 \\( -name '*.db' -o -name '*.damaged-*' \\) -printf '%p %i\\n' | sort`;
  await onNode(cluster, node, `${STOP_DOCKER}; ln -sf /bin/false "$(command -v dockerd)"; ${START_DOCKER}`);
  const before = await onNode(cluster, node, files);

  const nextStep = /replace the node: see .Docker cannot be repaired. in docs\/recovery\.md/;
  await statusSays(cluster, ({ problems }) => assert.match(problemsText(problems), nextStep));
  const { succeeded, output } = await reconcile(cluster);
  assert.ok(!succeeded);
  assert.match(output, nextStep);
  assert.equal(await onNode(cluster, node, files), before);

  const folders = {
    app_db: "/var/lib/docker/volumes/app_db/_data",
    app_queue: "/var/lib/docker/volumes/app_queue/_data",
    "/srv/files": "/srv/files",
  };
  const archives = new Map<string, Buffer>();
  for (const [volume, folder] of Object.entries(folders)) {
    const args = ["ssh", node, `sudo tar --numeric-owner -cC ${folder} .`];
    const { exitCode, stdout } = await startCommand(world, args, {
      encoding: "latin1",
      stripFinalNewline: false,
    });
    assert.equal(exitCode, 0);
    archives.set(volume, Buffer.from(stdout, "latin1"));
  }
  await world.lab.deleteDroplet(world.node(node).hostname);
  await gone(world, world.node(node).hostname);
  await run(cluster, ["pulumi", "up", "--refresh"]);
  for (const [volume, input] of archives) {
    const { exitCode, all } = await startCommand(world, ["volumes", "import", volume], { input });
    assert.equal(exitCode, 0, all);
  }
  succeeds(await deploy(cluster));
  await isHealthy(cluster);
};

/** Runs the known cases and a sample of random damages on a node. `manager-0` is then the only droplet. */
export async function damageDatabases(world: World, node: "manager-0" | "worker-0"): Promise<void> {
  const cluster = new Cluster(world);
  const recreate: Case = () => create(cluster, node);
  if (!world.selection.skipsSetup) await recreate(cluster);

  const known: Cases = {
    ...knownCases(node),
    ...(node === "worker-0" ? { "beyond-repair": beyondRepair } : { "tasks-rejected": tasksRejected }),
  };
  const afterEach: Case = () => runsOnlyItsTasks(cluster, node);
  await runDamages(cluster, { nodes: [node], pathsOf: databasePaths, recreate, known, afterEach });
}
