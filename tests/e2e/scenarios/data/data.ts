import * as assert from "node:assert/strict";
import { gzipSync } from "node:zlib";

import { command } from "../../clients/commands";
import { advised } from "../../clients/direct-stack";
import { lose } from "../../clients/swarm";
import { must } from "../../faults/fault";
import {
  containerOf,
  containersOf,
  exported,
  hasFile,
  inContainer,
  moveAsAdvised,
  on,
  write,
} from "../../fixtures/data";
import { provideBusybox } from "../../fixtures/public-images/images";
import { stacks, withStacks } from "../../fixtures/with-stacks";
import { keeper } from "../../fixtures/workloads";
import type { Scenario } from "../../runner/scenario";
import { managers, workers } from "../cluster/configs";

const cluster = (pool: object = {}) => ({ managers: managers(1), workers: workers(2, pool) });
const compose = (db: object = keeper("rows"), volumes: object = { rows: null }) => ({
  services: { db },
  volumes,
});
const shop = (...args: Parameters<typeof compose>) => stacks({ shop: { compose: compose(...args) } });
const REFUSED = /stays in the swarm, as it has data[^]*shop_rows, of the service shop_db/;
const BY_HAND = "docker service create --quiet --no-resolve-image --init";

/** Data on a droplet's own disk. */
export const DATA: readonly Scenario[] = [
  withStacks("data: a change of `daemon` moves no service away from its volume", async world => {
    await world.up({ ...cluster(), ...shop() });
    await write(world, "shop_db");
    await world.up({ ...cluster(), ...shop(), daemon: { labels: { rack: "a" } } });
    await hasFile(world, "shop_db");

    await world.onControl(
      `${BY_HAND} --name own --mount source=own,target=/data lab/workload:1 sleep 100000`,
    );
    await write(world, "own");
    const container = await containerOf(world, "own");
    const next = { ...cluster(), ...shop(), daemon: { labels: { rack: "b" } } };
    const log = await world.upFails(next);
    assert.doesNotMatch(log, /: is drained/);
    const [pin = ""] = /docker service update --detach --constraint-add .* own/.exec(log) ?? assert.fail(log);
    await world.onControl(pin);
    assert.deepEqual(await containerOf(world, "own"), container);
    await world.up(next);
    for (const service of ["own", "shop_db"]) await hasFile(world, service);
  }),
  withStacks(
    "data: a node with data does not leave, and each fix that the error names works",
    async world => {
      await world.up({ ...cluster(), ...shop() });
      await write(world, "shop_db");
      const revised = (revision: string, rest: object = shop()) => ({ ...cluster({ revision }), ...rest });
      const log = await world.upFails(revised("r2"));
      assert.match(log, REFUSED);
      await hasFile(world, "shop_db");
      await moveAsAdvised(world, log);
      await world.up(revised("r2"));
      await hasFile(world, "shop_db");

      assert.match(
        await command(world, "replace worker-0-r2 --yes"),
        /shop_rows moves to the new worker-0-r2/,
      );
      await world.unchanged(revised("r2"));
      await hasFile(world, "shop_db");

      const given = await world.up(revised("r3", { ...shop(), deleteData: ["shop_rows", "shop_rose"] }));
      assert.match(given.log, /deleteData names shop_rose, but no node has such data/);
      assert.equal(await inContainer(world, "shop_db", "ls /data"), "");

      // The record outlives the service, and the forgotten entry does not cover the new volume.
      const refusal = await world.upFails(revised("r4", { ...stacks({}), deleteData: ["shop_rows"] }));
      assert.match(refusal, /shop_rows, which no service mounts/);
      const deleteData = [advised(refusal, /add (\S+) to the cluster's deleteData/)];
      const again = revised("r4", { ...stacks({}), deleteData });
      assert.match((await world.up(again)).log, /this data is deleted with the droplet: shop_rows/);
      await world.unchanged(again);

      await world.up(revised("r4", { ...shop(), deleteData }));
      const cache = shop(keeper("rows"), { rows: { labels: { "digitalocean-swarm.disposable": "true" } } });
      await world.up(revised("r5", cache));
    },
  ),
  withStacks(
    "data: a service that is tied to its node by hand stops a replacement, and follows its data",
    async world => {
      const tied = (node: string) => on(`node.labels.digitalocean-swarm.node == ${node}`);
      const app = (node: string) =>
        stacks({
          shop: {
            compose: {
              services: {
                db: keeper("rows", tied(node)),
                web: keeper("", { volumes: [], ...tied(node.replace("0", "1")) }),
              },
              volumes: { rows: null },
            },
          },
        });
      await world.up({ ...cluster(), ...app("worker-0") });
      await write(world, "shop_db");
      const revised = cluster({ revision: "r2" });
      const log = await world.upFails({ ...revised, ...app("worker-0") });
      assert.match(log, REFUSED);
      assert.match(log, /shop_web \(.* == worker-1\) can run only on worker-1 /);
      assert.match(
        await world.upFails({ ...revised, ...app("worker-0-r2") }),
        /its volume shop_rows is on worker-0 .*, which its constraints exclude/,
      );
      assert.match(await moveAsAdvised(world, log), /services stay stopped.*: shop_db\./);
      assert.match(
        await world.upFails({ ...revised, ...app("worker-0") }),
        /its volume shop_rows is on worker-0-r2/,
      );
      await world.up({ ...revised, ...app("worker-0-r2") });
      await hasFile(world, "shop_db");
    },
  ),
  withStacks(
    "data: what no pin can keep gets a warning, and services that share a volume get one node",
    async world => {
      const services = {
        nameless: keeper("", { volumes: ["/data"] }),
        many: keeper("uploads", { deploy: { replicas: 2, placement: { max_replicas_per_node: 1 } } }),
        db: keeper("rows"),
        reader: keeper("", { volumes: ["rows:/data:ro"] }),
        path: keeper("/srv"),
      };
      const app = stacks({ shop: { compose: { services, volumes: { rows: null, uploads: null } } } });
      const { log } = await world.up({ ...cluster(), ...app, deleteData: ["shop_uploads"] });
      assert.match(
        log,
        /warning: services.nameless has a volume without a name at \/data\. Each update empties/,
      );
      assert.match(log, /warning: services.many: .* spreads its replicas/);
      for (const service of ["shop_db", "shop_path"]) await write(world, service);
      await hasFile(world, "shop_reader");
      const rolled = { ...cluster(), ...app, daemon: { labels: { rack: "a" } } };
      assert.match((await world.up(rolled)).log, /shop_many has several replicas/);
      for (const service of ["shop_reader", "shop_path"]) await hasFile(world, service);

      // A host that joins anew brings its records back, those of paths too.
      for (const node of world.nodes.slice(1)) {
        await must(world, node, "docker swarm leave --force");
        await world.onControl(`docker node rm --force ${node.nodeId}`);
      }
      await world.up({ ...rolled, swarm: { reconcile: "1" } });
      for (const service of ["shop_db", "shop_reader", "shop_path"]) await hasFile(world, service);
      await world.onControl("docker service rm shop_reader");
      assert.match(await command(world, "status", 1), /the service shop_reader of the stack shop is gone/);
    },
  ),
  withStacks(
    "data: another name of a stack or a volume deletes nothing, and leaves no stack behind",
    async world => {
      provideBusybox(world);
      const base = { managers: managers(1), workers: workers(1) };
      const file = compose(keeper("rows", { ports: [{ target: 80, published: 8080, mode: "host" }] }));
      const names = () => world.onControl("docker service ls --format '{{.Name}}'");
      const fails = async (all: Parameters<typeof stacks>[0], reason: RegExp) => {
        assert.match(await world.upFails({ ...base, ...stacks(all) }), reason);
        assert.equal(await names(), "shop_db");
        await hasFile(world, "shop_db");
      };
      await world.up({ ...base, ...stacks({ shop: { compose: file, removeVolumes: true } }) });
      await write(world, "shop_db");
      await fails({ store: { compose: file, removeVolumes: true } }, /`removeVolumes` would delete its data/);
      await world.up({ ...base, ...stacks({ shop: { compose: file } }) });
      await fails(
        { shop: { compose: compose(keeper("orders"), { orders: null }) } },
        /give the new volume `name: shop_rows`/,
      );
      await world.up({ ...base, ...stacks({ shop: { compose: file } }) });
      await fails(
        { store: { compose: file, alias: "shop" } },
        /would begin empty[^]*shop_db has 8080\/tcp until/,
      );
      const container = await containerOf(world, "shop_db");
      await world.up({ ...base, ...stacks({ store: { compose: file, name: "shop" } }) });
      assert.deepEqual(await containerOf(world, "shop_db"), container);

      // Another name in the swarm, in two steps as the error advises. The volume keeps its name.
      const kept = compose(keeper("orders"), { orders: { name: "shop_rows" } });
      await fails({ store: { compose: kept } }, /shop_db has shop_rows until this stack is deployed/);
      await world.up({ ...base, ...stacks({}) });
      await world.up({ ...base, ...stacks({ store: { compose: kept } }) });
      await hasFile(world, "store_db");

      const labels = { "digitalocean-swarm.unmount": "shop_rows" };
      const plain = compose(keeper("", { volumes: [], deploy: { labels } }), {});
      await world.up({ ...base, ...stacks({ store: { compose: plain } }) });
      await world.up({ ...base, ...stacks({ mall: { compose: plain, alias: "store" } }) });
      assert.equal(await names(), "mall_db");
      await world.up({ ...base, ...stacks({ mall: { compose: compose(), removeVolumes: true } }) });
      await world.up({ ...base, ...stacks({}) });
      assert.deepEqual((await command(world, "volumes")).match(/^\w+_rows/gm), ["shop_rows"]);
    },
  ),
  withStacks(
    "data: a service waits if its droplet is gone for good, until an export is imported",
    async world => {
      const config = { ...cluster(), ...shop() };
      await world.up(config);
      await write(world, "shop_db");
      const odd =
        "cd /data; truncate -s 1G sparse; ln file hard; ln -s file soft; mkfifo pipe; chown 70:71 file; chmod 4750 file";
      const describe = () => inContainer(world, "shop_db", "cd /data; stat -c '%n %F %a %u:%g %h %s %b' *");
      await inContainer(world, "shop_db", odd);
      const before = await describe();
      await command(world, "volumes move shop_rows worker-1");
      assert.equal(await describe(), before);

      // The service cannot start on a node that lacks its image.
      await must(
        world,
        world.node("worker-0"),
        "docker container prune --force && docker rmi lab/workload:1",
      );
      assert.match(
        await command(world, "volumes move shop_rows worker-0", 2),
        /(No such image|failed to resolve reference)[^]*stays on worker-1/,
      );
      await hasFile(world, "shop_db");

      const archive = await exported(world, "volumes export --stop shop_rows");
      await hasFile(world, "shop_db");
      assert.match(
        await command(world, "volumes import shop_rows", 2, { input: archive }),
        /nothing is overwritten/,
      );
      await lose(world, "worker-1");
      const { log } = await world.up(config, { refresh: true });
      assert.match(log, /shop_db does not run, as the node with its shop_rows is gone/);
      await world.unchanged(config);
      assert.match(await command(world, "status", 1), /shop_db waits for shop_rows/);
      assert.match(
        await world.upFails({ ...cluster(), ...shop(keeper("rows", { environment: { A: "1" } })) }),
        /the node with its volume shop_rows is gone/,
      );
      assert.match(
        await command(world, "volumes import shop_rows worker-1", 2, { input: archive.subarray(0, 2048) }),
        /No service will use the partially imported data/,
      );
      assert.deepEqual(await containersOf(world, "shop_db"), []);
      await command(world, "volumes import shop_rows worker-1", 0, { input: gzipSync(archive) });
      assert.equal(await describe(), before);
      await world.up(config);
    },
  ),
  withStacks("data: the `up` that makes a new swarm deletes no node of the old one", async world => {
    await world.up({
      ...cluster(),
      ...shop(keeper("rows", on("node.labels.digitalocean-swarm.node == worker-1"))),
    });
    await write(world, "shop_db");
    await world.lab.deleteDroplet(world.node("manager-0").hostname);
    const anew = (count: number) => ({ ...cluster({ count }), ...shop(), swarm: { generation: 1 } });
    assert.match(await world.upFails(anew(1), { refresh: true }), /waits for shop_rows/);
    await world.up(anew(2));
    await hasFile(world, "shop_db");
    assert.match(await world.upFails(anew(1)), REFUSED);
  }),
];
