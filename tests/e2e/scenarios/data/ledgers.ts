import * as assert from "node:assert/strict";

import { command, startCommand } from "../../clients/commands";
import { Ledger, POSTGRES } from "../../clients/ledger";
import { gone, lose } from "../../clients/swarm";
import { containerOf, containersOf, moveAsAdvised } from "../../fixtures/data";
import { versions } from "../../fixtures/prepared-droplet";
import { awaiting, provide } from "../../fixtures/public-images/images";
import { Storage } from "../../fixtures/storage";
import { stacks, withStacks } from "../../fixtures/with-stacks";
import { say } from "../../runner/make-world";
import type { Scenario } from "../../runner/scenario";
import type { World } from "../../runner/world";

const COMPOSE = {
  services: { postgres: POSTGRES },
  volumes: { rows: null },
  secrets: { password: { content: "of-the-ledger" } },
};

/** PostgreSQL on a plain named volume goes through every kind of change, while a client writes. */
export const LEDGERS: readonly Scenario[] = [false, true].map(isOnBlock =>
  withStacks(
    `data: a ledger on ${isOnBlock ? "a block volume" : "a droplet's own disk"} keeps every row`,
    async world => {
      // Nodes get age from the lab's cache of Debian's packages.
      await versions(world);
      await provide(world, "postgres", "17");
      const storage = await Storage.ready(world);
      await storage.start();
      try {
        await new Journey(world, storage, isOnBlock).run();
      } finally {
        await storage.stop();
      }
    },
  ),
);

class Journey {
  private readonly ledger: Ledger;
  private poolName = "db";
  private pool: Record<string, unknown>;
  private cluster: Record<string, unknown>;
  private stacks = stacks({ shop: { compose: COMPOSE } });

  public constructor(
    private readonly world: World,
    private readonly storage: Storage,
    private readonly isOnBlock: boolean,
  ) {
    this.ledger = new Ledger(world);
    this.pool = {
      count: 2,
      cloudInit: awaiting("postgres:17"),
      ...(isOnBlock ? { volumes: { data: { size: 1, docker: true } } } : {}),
    };
    this.cluster = {
      managers: { count: 1 },
      dockerMirror: world.lab.dockerMirror,
      cloudInit: storage.cloudInit(),
      backup: { ...storage.options, schedule: "yearly" },
    };
  }

  public async run(): Promise<void> {
    await this.up();
    await this.ledger.open();
    const steps: Record<string, () => Promise<unknown>> = {
      daemon: async () => {
        const { log } = await this.up({ daemon: { labels: { rack: "a" } } });
        assert.match(
          log,
          /shop_postgres stays on the node that has shop_rows, so the service is down while db-0/,
        );
      },
      maintenance: () => this.up({ maintenance: "spring" }),
      "a new revision": () => this.revision(),
      "--replace": () => this.replace(),
      "volumes move": () => this.move(),
      "a move that is killed half way": () => this.killedMove(),
      "a scale-in": () => this.scaleIn(),
      "a renamed pool": () => this.renamePool(),
      "a renamed stack": () => this.renameStack(),
      "a power cut": async () => this.world.lab.act(await this.home(), "reboot"),
      "a node that is off while it is replaced": () => this.replaceWhileOff(),
      "a restored backup": () => this.restore(),
      "a raised generation": () => this.raiseGeneration(),
    };
    for (const [name, step] of Object.entries(steps)) {
      const began = Date.now();
      await step();
      const rows = await this.ledger.check();
      say(
        `     ${this.isOnBlock ? "block" : "disk"}, ${name}: ${rows} rows, ${Math.round((Date.now() - began) / 1000)} s`,
      );
    }
    await this.ledger.close();
    await this.world.unchanged(this.config());
    const outlives = this.isOnBlock ? "yes" : "no";
    assert.match(
      await command(this.world, "status"),
      new RegExp(`^shop_rows +pg-0\\S* +\\d+ % +shop_postgres +${outlives}$`, "m"),
    );
  }

  private config(changes: object = {}): Record<string, unknown> {
    Object.assign(this.cluster, changes);
    return { ...this.cluster, workers: { [this.poolName]: this.pool }, ...this.stacks };
  }

  private up(changes: object = {}, options = {}) {
    return this.world.up(this.config(changes), options);
  }

  private async refused(reason: RegExp, options = {}): Promise<string> {
    const log = await this.world.upFails(this.config(), options);
    assert.match(log, reason);
    return log;
  }

  /** Runs an `up` that is refused for a node's data, takes the advice to move it, and runs `up` again. */
  private async refusedAndMoved(options = {}, node?: string): Promise<void> {
    const container = await containerOf(this.world, "_postgres");
    const log = await this.refused(
      /stays in the swarm, as it has data[^]*shop_rows, of the service shop_postgres/,
      options,
    );
    assert.deepEqual(
      await containerOf(this.world, "_postgres"),
      container,
      "the refusal has stopped the database",
    );
    assert.doesNotMatch(await command(this.world, "status", 1), /node rm/);
    await moveAsAdvised(this.world, log, node);
    await this.up();
  }

  private async home(): Promise<string> {
    return (await containerOf(this.world, "_postgres")).hostname;
  }

  /** Returns the name of the worker that has the database, or of the other one. */
  private async worker(hasIt: boolean): Promise<string> {
    const home = await this.home();
    const node = this.world.nodes.slice(1).find(({ hostname }) => (hostname === home) === hasIt);
    return node?.name ?? assert.fail(`no such worker beside ${home}`);
  }

  private async revision(): Promise<void> {
    this.pool.revision = "r2";
    await (this.isOnBlock ? this.up() : this.refusedAndMoved());
  }

  private async replace(): Promise<void> {
    const options = { replace: [`swarm-${await this.worker(true)}`] };
    await (this.isOnBlock ? this.up({}, options) : this.refusedAndMoved(options));
  }

  private async move(): Promise<void> {
    const to = await this.worker(false);
    assert.match(await command(this.world, `volumes move shop_rows ${to}`), /removed the old copy/);
    assert.equal(await this.worker(true), to);
    assert.equal(
      (await command(this.world, "volumes")).match(/^shop_rows +\S+ +[\d.]+ MiB +shop_postgres/gm)?.length,
      1,
    );
  }

  private async killedMove(): Promise<void> {
    const [home, to] = [await this.home(), this.world.node(await this.worker(false))];
    // The new node's tar gets a part of the data, and then hangs.
    const slowTar =
      '#!/bin/sh\\nhead -c 9000000 | /usr/bin/tar "$@"; touch /run/half; cat >/dev/null; sleep 60\\n';
    await this.world.inside(to, `printf '${slowTar}' >/usr/local/bin/tar; chmod +x /usr/local/bin/tar`);
    const moving = startCommand(this.world, ["volumes", "move", "shop_rows", to.name]);
    await this.world.eventually(120, "half of the copy", async () =>
      assert.equal((await this.world.inside(to, "rm /run/half")).code, 0),
    );
    assert.deepEqual(await containersOf(this.world, "_postgres"), []);
    moving.kill("SIGKILL");
    await this.world.inside(to, "rm /usr/local/bin/tar");
    assert.equal(await this.home(), home);
    assert.match(await command(this.world, "volumes"), /incomplete copy/);
  }

  private async scaleIn(): Promise<void> {
    const other = await this.worker(false);
    assert.match(other, /^db-0/);
    this.pool.count = 1;
    if (!this.isOnBlock) return this.refusedAndMoved({}, other);
    await this.refused(/would delete a block volume with its data, so nothing is deleted: db-1-data/);
    await command(this.world, `volumes move shop_rows ${other}`);
    await this.up({ deleteData: ["db-1-data"] });
    await this.up({ deleteData: [] });
  }

  private async renamePool(): Promise<void> {
    this.poolName = "pg";
    if (!this.isOnBlock) return this.refusedAndMoved({}, "pg-0-r2");
    const container = await containerOf(this.world, "_postgres");
    await this.refused(/nothing is deleted: db-0-data[^]*`formerName`/);
    this.pool.formerName = "db";
    await this.up();
    assert.deepEqual(await containerOf(this.world, "_postgres"), container);
    delete this.pool.formerName;
    await this.up();
  }

  private async renameStack(): Promise<void> {
    const container = await containerOf(this.world, "_postgres");
    this.stacks = stacks({ store: { compose: COMPOSE } });
    await this.refused(/volumes.rows: would begin empty.* set `name` to shop/);
    this.stacks = stacks({ store: { compose: COMPOSE, name: "shop" } });
    await this.up();
    assert.deepEqual(await containerOf(this.world, "_postgres"), container);
  }

  private async replaceWhileOff(): Promise<void> {
    const [home, options] = [await this.home(), { replace: [`swarm-${await this.worker(true)}`] }];
    await this.world.lab.act(home, "power_off");
    if (this.isOnBlock) {
      await this.up({}, options);
      return;
    }
    const log = await this.refused(/stays in the swarm, as it has data[^]*Switch its droplet on/, options);
    await this.world.lab.act(home, "power_on");
    await this.ledger.check();
    await moveAsAdvised(this.world, log);
    await this.up();
    await gone(this.world, home);
  }

  private async restore(): Promise<void> {
    await this.world.onControl("systemctl start digitalocean-swarm-backup");
    await lose(this.world, "manager-0");
    const backup = {
      ...this.storage.options,
      schedule: "yearly",
      restore: { identity: this.storage.key.identity },
    };
    await this.up({ backup, swarm: { generation: 1 } }, { refresh: true });
  }

  /** All that the managers knew is lost. Another worker is there, on which the database would begin empty. */
  private async raiseGeneration(): Promise<void> {
    await lose(this.world, "manager-0");
    this.pool.count = 2;
    await this.up({ backup: undefined, swarm: { generation: 2 } }, { refresh: true });
  }
}
