import * as assert from "node:assert/strict";

import { command } from "../../clients/commands";
import {
  advised,
  deployDirectly,
  DirectStack,
  onManager,
  onThreeNodes,
  onWorker,
  sideBySide,
} from "../../clients/direct-stack";
import { must, seenDown } from "../../faults/fault";
import { exported } from "../../fixtures/data";
import { loadImage, provideBusybox } from "../../fixtures/public-images/images";
import {
  addOrder,
  APPLICATION,
  deriveImage,
  healthcheck,
  mounting,
  onNode,
  orders,
  postgres,
  providePostgres,
  sleeper,
} from "../../fixtures/workloads";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";
import {
  advisedLabel,
  GLOBAL_SERVICES,
  globalOnAnotherNode,
  movedMount,
  secondServer,
  spreadReplicas,
} from "./replica-rules";

const WRITE = "echo orders >/data/file";
const READ = "cat /data/file";
const UNMOUNTED = /its image has a volume at \S+ that the service does not mount/;
/** The registry runs on the manager, whose engine needs no TLS for this address. */
const REGISTRY = { server: "localhost:5000", username: "me", password: "lab" };

export const VOLUME_RULES: readonly Scenario[] = [
  onThreeNodes(
    "volume rules: an image's own VOLUME gets a warning, whose line keeps the data",
    async world => {
      await providePostgres(world, world.node("manager-0"), {
        "postgres:with-volume": [
          "ENV PG_MAJOR=17 PGDATA=/var/lib/postgresql/17/docker",
          "VOLUME /var/lib/postgresql",
        ],
      });
      await sideBySide(world, {
        "no-mount": stack => keepsRowsAsAdvised(stack, []),
        "mount-below": stack => keepsRowsAsAdvised(stack, ["rows:/var/lib/postgresql/data"]),
        "image-in-registry": readsImageFromRegistry,
        "image-on-worker": async stack => {
          await deriveImage(world, world.node("worker-0"), "lab/workload:1", "local:1", ["VOLUME /data"]);
          const log = await stack.deploy({
            services: { app: sleeper({ image: "local:1", ...onNode("worker-0") }) },
          });
          assert.match(log, /its image has a volume at \/data/);
          await stack.container("app");
        },
      });
    },
  ),
  onThreeNodes("volume rules: every task that mounts a volume sees its files", async world => {
    provideBusybox(world);
    await loadImage(world, "nginx", "1");
    await onAllNodes(world, "mkdir -p /srv/uploads /srv/media /srv/pages");
    await sideBySide(world, {
      "nginx-replicas": servesUploadsFromAllReplicas,
      "backup-of-two": backsUpVolumesOfTwoNodes,
      "scaled-up": keepsFilesWhenScaled,
      "shared-tmpfs": sharesTmpfs,
      "shared-path": sharesHostPath,
      "new-path": sharesNewHostPath,
      "new-path-replicas": replicasShareNewHostPath,
      "path-on-all-nodes": stack => seesWhatRanBefore(stack, world.nodes),
      "path-on-one-node": stack => seesWhatRanBefore(stack, [world.node("manager-0")]),
    });
  }),
  onThreeNodes("volume rules: a service keeps its data, and a volume has one owner", async world => {
    provideBusybox(world);
    await onAllNodes(world, "mkdir -p /srv/db /srv/old /srv/new /srv/both /srv/busy");
    await sideBySide(world, {
      "volume-to-path": copiesVolumeToPath,
      "renamed-volume": keepsRenamedVolume,
      production: refusesSecondOwner,
      ...onManager({ "moved-mount": movedMount, "second-server": secondServer }),
      ...onWorker({ "moved-mount": movedMount, "second-server": secondServer }),
      "spread-replicas": spreadReplicas,
      "global-elsewhere": globalOnAnotherNode,
      "changed-path": async stack => {
        const file = (path: string, deploy = {}) => ({
          services: { db: mounting(`${path}:/data`, { deploy }) },
        });
        await stack.deploy(file("/srv/old"));
        await stack.exec("db", WRITE);
        const { hostname } = await stack.container("db");
        const log = await stack.refuses(file("/srv/new"), /has data in \/srv\/old at \/data/);
        await stack.deploy(file("/srv/new", { labels: advisedLabel(log) }));
        assert.equal(await stack.exec("db", "ls /data"), "");
        assert.equal((await world.lab.exec(hostname, ["cat", "/srv/old/file"])).stdout, "orders\n");
      },
      "path-production": async stack => {
        const file = { services: { db: mounting("/srv/both:/data", onNode("worker-0")) } };
        await stack.deploy(file);
        await new DirectStack(world, "path-staging").refuses(
          file,
          /path-production_db writes to \/srv\/both/,
        );
      },
      "at-once": async ({ name }) => {
        const file = {
          services: { db: mounting("rows:/data") },
          volumes: { rows: { name: `${name}-rows` } },
        };
        const results = await Promise.all(
          ["a", "b"].map(end => deployDirectly(world, `${name}-${end}`, file)),
        );
        const log = results.map(({ stderr }) => stderr).join("\n");
        assert.deepEqual(results.map(({ code }) => code).sort(), [0, 1], log);
        assert.match(log, /nothing was changed:\s+- volumes.rows: the stack at-once-[ab] writes to/);
      },
    });
  }),
  onThreeNodes("volume rules: an external volume is found on its node, or refused", async world => {
    provideBusybox(world);
    const findsOn = (node: string) => async (stack: DirectStack) => {
      await createByHand(stack, node);
      await stack.deploy(external(stack));
      assert.equal(await stack.exec("db", READ), "orders");
      assert.deepEqual(await nodesWith(world, `${stack.name}-rows`), [node]);
    };
    await sideBySide(world, {
      "on-manager": findsOn("manager-0"),
      "on-worker": findsOn("worker-1"),
      "on-no-node": async stack => {
        const log = await stack.refuses(external(stack), /is external, but no node has on-no-node-rows/);
        assert.deepEqual(await nodesWith(world, "on-no-node-rows"), []);
        const archive = await world.onControl("cd $(mktemp -d) && echo orders >file && tar -c file | base64");
        await command(world, advised(log, /(volumes import \S+) </), 0, {
          input: Buffer.from(archive, "base64"),
        });
        await stack.deploy(external(stack));
        assert.equal(await stack.exec("db", READ), "orders");
      },
      "on-two-nodes": async stack => {
        await must(world, world.node("worker-0"), "docker volume create on-two-nodes-rows");
        await createByHand(stack, "worker-1");
        await nameNode(
          world,
          await stack.refuses(external(stack), /the volume on-two-nodes-rows exists on/),
          "worker-1",
        );
        await stack.deploy(external(stack));
        assert.equal(await stack.exec("db", READ), "orders");
      },
    });

    const drained = new DirectStack(world, "on-drained");
    const setAvailability = (value: string) =>
      world.onControl(`docker node update --availability ${value} ${world.node("worker-0").nodeId}`);
    await createByHand(drained, "worker-0");
    await setAvailability("drain");
    await sideBySide(world, {
      "beside-drained": findsOn("worker-1"),
      "on-drained": async stack => {
        await nameNode(
          world,
          await stack.refuses(external(stack), /worker-0.* could not be searched/),
          "worker-0",
        );
        await stack.refuses(external(stack), /whose availability is drain. Make that node active/);
      },
    });
    await setAvailability("active");
    await drained.deploy(external(drained));
    assert.equal(await drained.exec("db", READ), "orders");
  }),
  onThreeNodes("volume rules: a hotfix goes out while the database's node is down", async world => {
    const stack = new DirectStack(world, "hotfix");
    const file = (dbVersion: number, webVersion: number) => ({
      services: {
        db: mounting("rows:/data", { environment: { VERSION: dbVersion }, ...onNode("worker-1") }),
        web: sleeper({ environment: { VERSION: webVersion }, depends_on: ["db"], ...onNode("worker-0") }),
      },
      volumes: { rows: null },
    });
    await stack.deploy(file(1, 1));
    await stack.exec("db", WRITE);
    const node = world.node("worker-1");
    await must(world, node, "systemctl stop docker.socket docker");
    await seenDown(world, world.node("manager-0"), node);

    const log = await stack.refuses(
      file(2, 2),
      /which is down. Bring that node back.*leave services.db unchanged/,
    );
    assert.doesNotMatch(log, /deleteData/);
    assert.match(await stack.deploy(file(1, 2)), /warning: .*hotfix_rows is on worker-1.*, which is down/);
    assert.equal(await stack.exec("web", "echo $VERSION"), "2");

    await must(world, node, "systemctl start docker");
    assert.equal(await stack.exec("db", READ), "orders");
    await stack.deploy(file(2, 2));
    assert.equal(await stack.exec("db", `echo $VERSION $(${READ})`), "2 orders");
  }),
  GLOBAL_SERVICES,
];

async function keepsRowsAsAdvised(stack: DirectStack, mounts: readonly string[]): Promise<void> {
  const file = (VERSION: number, volumes: readonly string[]) => ({
    services: { db: postgres("postgres:with-volume", "manager-0", { environment: { VERSION }, volumes }) },
    volumes: Object.fromEntries(volumes.map(mount => [mount.replace(/:.*/, ""), null])),
  });
  assert.match(await stack.deploy(file(1, mounts)), UNMOUNTED);
  await addOrder(stack);
  assert.doesNotMatch(await stack.deploy(file(1, mounts)), UNMOUNTED);
  const log = await stack.refuses(file(2, mounts), /this release would drop files[^]*anonymous volume/);

  const fixed = [...mounts, advised(log, /add `- (\S+:\/var\/lib\/postgresql)` to the `volumes` of db/)];
  assert.doesNotMatch(await stack.deploy(file(2, fixed)), /its image has a volume|drops files/);
  await stack.deploy(file(3, fixed));
  assert.equal(await orders(stack), "book");
}

async function readsImageFromRegistry(stack: DirectStack): Promise<void> {
  const { world } = stack;
  const manager = world.node("manager-0");
  const { server, username, password } = REGISTRY;
  const image = `${server}/team/app:1`;
  await loadImage(world, "registry", "3", [manager]);
  await must(world, manager, "docker run --detach --name registry --publish 127.0.0.1:5000:5000 registry:3");
  await deriveImage(world, manager, "lab/workload:1", image, ["VOLUME /uploads"]);
  // The deployment must not find this login.
  const docker = "docker --config /tmp/pusher";
  await world.eventually(60, "the registry to take a login", () =>
    must(world, manager, `${docker} login --username ${username} --password ${password} ${server}`),
  );
  await must(world, manager, `${docker} push ${image} && docker rmi ${image}`);
  const file = { services: { app: sleeper({ image, ...onNode("manager-0") }) } };
  assert.match(await stack.deploy(file, { registries: [REGISTRY] }), /its image has a volume at \/uploads/);
  await must(world, manager, "docker rm --force registry");
}

async function servesUploadsFromAllReplicas(stack: DirectStack): Promise<void> {
  const log = await stack.deploy({
    services: {
      app: mounting("uploads:/data"),
      nginx: { image: "nginx:1", volumes: ["uploads:/www:ro"], deploy: { replicas: 3 } },
    },
    volumes: { uploads: null },
  });
  assert.match(log, /all 3 replicas of nginx-replicas_nginx run on .* A drain .* stops them all/);
  await stack.exec("app", WRITE);
  const pages = (await stack.containers("nginx")).map(async ({ hostname, id }) => {
    const get = `docker run --rm --network container:${id} lab/workload:1 wget -qO- http://127.0.0.1/file`;
    const { stdout, stderr } = await stack.world.lab.exec(hostname, get.split(" "));
    return stdout + stderr;
  });
  assert.deepEqual(await Promise.all(pages), ["orders\n", "orders\n", "orders\n"]);
}

async function backsUpVolumesOfTwoNodes(stack: DirectStack): Promise<void> {
  const volumes = { rows: null, uploads: null };
  await stack.deploy({
    services: {
      db: mounting("rows:/data", onNode("worker-0")),
      app: mounting("uploads:/data", onNode("worker-1")),
    },
    volumes,
  });
  const services = { db: mounting("rows:/data"), app: mounting("uploads:/data") };
  await stack.deploy({ services, volumes });
  for (const service of ["db", "app"]) await stack.exec(service, `echo ${service} >/data/file`);
  const backup = mounting(["rows:/backup/rows:ro", "uploads:/backup/uploads:ro"]);
  const file = { services: { ...services, backup }, volumes };
  const log = await stack.refuses(file, /services.backup: its volumes are on different nodes/);
  await command(stack.world, advised(log, /digitalocean-swarm (volumes move .*)/));
  await stack.deploy(file);
  assert.equal(await stack.exec("backup", "cat /backup/*/file"), "db\napp");
}

async function keepsFilesWhenScaled(stack: DirectStack): Promise<void> {
  const file = (replicas: number, more: object = {}) => ({
    services: { app: mounting("files:/data", { deploy: { replicas, labels: APPLICATION }, ...more }) },
    volumes: { files: null },
  });
  await stack.deploy(file(1));
  await stack.exec("app", WRITE);
  const ports = [{ target: 80, published: 8081, mode: "host" }];
  await stack.refuses(file(2, { ports }), /do not fit on one node: .* port 8081.*as its other task/);
  const log = await stack.deploy(file(2));
  assert.match(log.slice(0, log.indexOf(": deploys ")), /all 2 replicas of scaled-up_app run on/);
  assert.deepEqual(await stack.execInAll("app", READ), ["orders", "orders"]);
  assert.equal((await nodesWith(stack.world, "scaled-up_files")).length, 1);
}

async function sharesTmpfs(stack: DirectStack): Promise<void> {
  const file = (VERSION: number) => ({
    services: {
      app: mounting("sockets:/data"),
      proxy: mounting("sockets:/data", { environment: { VERSION }, deploy: { replicas: 2 } }),
    },
    volumes: { sockets: { driver_opts: { type: "tmpfs", device: "tmpfs" } } },
  });
  await stack.deploy(file(1));
  await stack.exec("app", WRITE);
  assert.deepEqual(await stack.execInAll("proxy", READ), ["orders", "orders"]);
  await stack.deploy(file(2));
  assert.deepEqual(await stack.execInAll("proxy", READ), ["orders", "orders"]);
}

async function sharesHostPath(stack: DirectStack): Promise<void> {
  const app = (replicas: number) =>
    mounting("/srv/uploads:/data", { deploy: { replicas, labels: APPLICATION } });
  await stack.deploy({ services: { app: app(1) } });
  await stack.exec("app", WRITE);
  await stack.deploy({
    services: { app: app(2), web: mounting("/srv/uploads:/data:ro", { deploy: { replicas: 2 } }) },
  });
  for (const service of ["app", "web"])
    assert.deepEqual(await stack.execInAll(service, READ), ["orders", "orders"]);
}

async function sharesNewHostPath(stack: DirectStack): Promise<void> {
  await stack.deploy({
    services: {
      app: mounting("/srv/media:/data"),
      web: mounting("/srv/media:/data:ro", { deploy: { replicas: 3 } }),
    },
  });
  await stack.exec("app", WRITE);
  assert.deepEqual(await stack.execInAll("web", READ), ["orders", "orders", "orders"]);
}

async function replicasShareNewHostPath(stack: DirectStack): Promise<void> {
  const deploy = { replicas: 3, labels: APPLICATION };
  await stack.deploy({ services: { app: mounting("/srv/pages:/data", { deploy }) } });
  await stack.execInAll("app", "echo >>/data/file");
  assert.deepEqual(await stack.execInAll("app", "wc -l </data/file"), ["3", "3", "3"]);
}

/** @param nodes - The nodes that have the path. */
async function seesWhatRanBefore(stack: DirectStack, nodes: World["nodes"]): Promise<void> {
  const volumes = [`/srv/${stack.name}:/data`];
  for (const node of nodes) await must(stack.world, node, `mkdir -p /srv/${stack.name}`);
  const writing = (text: string) => ({ command: ["sh", "-c", `echo ${text} >>/data/file`] });
  await stack.deploy({
    services: {
      seed: sleeper({ volumes, ...writing("seed"), restart: "no" }),
      web: sleeper({
        volumes,
        depends_on: { seed: { condition: "service_completed_successfully" } },
        pre_start: [writing("first"), writing("second")],
      }),
    },
  });
  assert.equal(await stack.exec("web", READ), "seed\nfirst\nsecond");
}

async function copiesVolumeToPath(stack: DirectStack): Promise<void> {
  const { world } = stack;
  await stack.deploy({ services: { db: mounting("rows:/data") }, volumes: { rows: null } });
  await stack.exec("db", WRITE);
  const file = (labels: object) => ({ services: { db: mounting("/srv/db:/data", { deploy: { labels } }) } });
  const log = await stack.refuses(file({}), /has data in volume-to-path_rows at \/data/);
  const input = await exported(world, advised(log, /digitalocean-swarm (volumes export .*?) >/));
  // The import also pins the service of another stack, whose deployment must go on.
  const busy = new DirectStack(world, "busy");
  const db = mounting("/srv/busy:/data", { healthcheck: healthcheck("test -e /tmp/ready") });
  const importMeanwhile = async () => {
    await busy.container("db");
    await command(world, advised(log, /&& digitalocean-swarm (volumes import .*?) </), 0, { input });
    await busy.exec("db", "touch /tmp/ready");
  };
  await Promise.all([importMeanwhile(), busy.deploy({ services: { db } })]);
  await stack.deploy(file(advisedLabel(log)));
  assert.equal(await stack.exec("db", READ), "orders");
}

async function keepsRenamedVolume(stack: DirectStack): Promise<void> {
  const backup = mounting("rows:/data:ro");
  await stack.deploy({ services: { db: mounting("rows:/data"), backup }, volumes: { rows: null } });
  await stack.exec("db", WRITE);
  const file = (orders: object | null) => ({
    services: { db: mounting("orders:/data"), backup },
    volumes: { rows: null, orders },
  });
  const log = await stack.refuses(file(null), /services.db: has data in renamed-volume_rows/);
  await stack.deploy(file({ name: advised(log, /give the new volume `name: (\S+)`/) }));
  for (const service of ["db", "backup"]) assert.equal(await stack.exec(service, READ), "orders");
}

async function refusesSecondOwner(production: DirectStack): Promise<void> {
  const file = (rows: object | null) => ({ services: { db: mounting("rows:/data") }, volumes: { rows } });
  const named = { name: "production-pgdata" };
  await production.deploy(file(named));
  await production.exec("db", WRITE);

  const staging = new DirectStack(production.world, "staging");
  await staging.refuses(
    file(named),
    /the stack production writes to .* remove the volume's `name`.* `external: true`/,
  );
  await staging.deploy(file(null));
  assert.equal(await staging.exec("db", "ls /data"), "");

  const sharing = new DirectStack(production.world, "sharing");
  await sharing.deploy(file({ ...named, external: true }));
  assert.equal(await sharing.exec("db", READ), "orders");
}

const external = ({ name }: DirectStack) => ({
  services: { db: mounting("rows:/data") },
  volumes: { rows: { name: `${name}-rows`, external: true } },
});

async function createByHand({ world, name }: DirectStack, node: string): Promise<void> {
  await must(
    world,
    world.node(node),
    `docker run --rm --volume ${name}-rows:/data lab/workload:1 sh -c '${WRITE}'`,
  );
}

/** Runs the command with which a refusal lets the user name the node of a volume. */
async function nameNode(world: World, log: string, node: string): Promise<void> {
  await world.onControl(
    advised(log, /'(docker node update .*?)'/).replace("HOSTNAME", world.node(node).hostname),
  );
}

/** Returns the names of the nodes whose engines have a volume. */
async function nodesWith(world: World, volume: string): Promise<string[]> {
  const lists = await onAllNodes(world, "docker volume ls --quiet");
  return world.nodes.filter((_, i) => lists[i]?.split("\n").includes(volume)).map(({ name }) => name);
}

function onAllNodes(world: World, line: string): Promise<string[]> {
  return Promise.all(world.nodes.map(node => must(world, node, line)));
}
