/** The walk's service with data, and the rule that no `up` loses that data. */
import * as assert from "node:assert/strict";

import { RunFailed, type UpOptions, type UpResult } from "../../lab/drivers";
import { command } from "../e2e/clients/commands";
import { containersOf, hasFile, write } from "../e2e/fixtures/data";
import { say } from "../e2e/runner/make-world";
import type { World } from "../e2e/runner/world";
import type { Asked } from "./model";

const SERVICE = "keeper";
const FILE = "/var/lib/docker/volumes/rows/_data/file";
const LABEL = "digitalocean-swarm.data.volume.rows";
const PIN = `node.labels.${LABEL}==here`;
export const REFUSED = /stays in the swarm, as it has data that would be lost with its droplet, ([\w-]+):/;
export const UNSEEN = /error: (\S+) may have data, so it is not deleted/;
/** The most refusals of one `up`. The data may be moved to a node that is to leave, too. */
const MOST_REFUSALS = 8;

/** The data of one walk. */
export class Data {
  /** The droplet that has it. `undefined` if there is none. */
  private hostname?: string;

  /** The former members that the walk has given up. */
  private readonly deleteData: string[] = [];

  public constructor(private readonly world: World) {}

  public get holder(): string | undefined {
    return this.hostname;
  }

  /** Notes that a droplet is deleted behind the program's back: no promise holds for its data. */
  public lost(hostname: string): void {
    if (hostname === this.hostname) this.hostname = undefined;
  }

  /** Runs `up`. If that is refused for the data, it does what the error says, and runs `up` again. */
  public async up(asked: Asked, options: UpOptions): Promise<UpResult> {
    for (let refusals = 0; ; refusals++)
      try {
        return await this.world.up(
          { ...asked, deleteData: this.deleteData },
          refusals === 0 ? options : { ...options, replace: [] },
        );
      } catch (error) {
        if (!(error instanceof RunFailed) || refusals === MOST_REFUSALS) throw error;
        const [holder, unseen] = [REFUSED, UNSEEN].map(pattern => pattern.exec(error.log)?.[1]);
        if (unseen) {
          this.deleteData.push(/add (\S+) to the cluster's deleteData/.exec(error.log)?.[1] ?? unseen);
          this.lost(unseen);
          say(`     ${unseen} is given up`);
          continue;
        }
        if (!holder) throw error;
        await this.moveAway(holder);
      }
  }

  /** Asserts that the data is there, and that its service runs nowhere else. Makes both anew if they were lost. */
  public async check(): Promise<void> {
    const { world, hostname } = this;
    // The command that moves data reads the state with the CLI.
    if (world.driver.kind !== "cli") return;
    if (!hostname) return this.create();
    assert.equal((await world.lab.exec(hostname, ["cat", FILE])).stdout, "orders\n", "the data is lost");
    await this.deploy();
    const availability = await world.onControl(
      `docker node inspect --format '{{.Spec.Availability}}' ${hostname}`,
    );
    if (availability === "active") await hasFile(world, SERVICE);
    for (const one of await containersOf(world, SERVICE))
      assert.equal(one.hostname, hostname, "the service runs without its data");
  }

  private async create(): Promise<void> {
    const { world } = this;
    const active = await world.onControl("docker node ls --format '{{.Hostname}} {{.Availability}}'");
    const hostname = [...active.matchAll(/^(\S+) Active$/gm)].at(-1)?.[1];
    if (hostname) await this.createOn(hostname);
  }

  /** Removes the service with all copies of its data, and creates both again on a droplet. */
  public async renewOn(hostname: string): Promise<void> {
    const { world } = this;
    if (hostname === this.hostname) return;
    await world.onControl(`docker service rm ${SERVICE}`);
    for (const node of world.nodes) {
      await world.eventually(60, `${node.name} to remove its copy`, async () =>
        assert.equal((await world.inside(node, "docker volume rm --force rows")).code, 0),
      );
      await world.onControl(
        `docker node update --label-add ${LABEL} ${node.nodeId} && docker node update --label-rm ${LABEL} ${node.nodeId}`,
      );
    }
    await this.createOn(hostname);
  }

  private async createOn(hostname: string): Promise<void> {
    const { world } = this;
    await world.onControl(`docker node update --label-add ${LABEL}=here ${hostname}`);
    await this.deploy();
    await write(world, SERVICE);
    this.hostname = hostname;
  }

  /** Creates the service, pinned as a `SwarmStack` would, unless the swarm has it. */
  private async deploy(): Promise<void> {
    await this.world.onControl(
      `docker service inspect ${SERVICE} >/dev/null || docker service create --quiet --detach --no-resolve-image --init ` +
        `--name ${SERVICE} --constraint ${PIN} --mount source=rows,target=/data lab/workload:1 sleep 100000`,
    );
  }

  /** Moves the data off a node that an `up` has refused to remove. */
  public async moveAway(holder: string): Promise<void> {
    const { world } = this;
    assert.equal(holder, this.hostname, "a node without the data was kept for it");
    const droplet = (await world.lab.droplets()).find(({ hostname }) => hostname === holder);
    if (droplet?.status === "off") await world.lab.act(holder, "power_on");
    let target = "";
    await world.eventually(120, `${holder} to be back`, async () => {
      const format =
        '{{.Description.Hostname}} {{.Status.State}} {{index .Spec.Labels "digitalocean-swarm.data.retiring"}}';
      const nodes = await world.onControl(
        `docker node ls --quiet | xargs docker node inspect --format '${format}'`,
      );
      target =
        [...nodes.matchAll(/^(\S+) ready ?$/gm)].findLast(([, hostname]) => hostname !== holder)?.[1] ?? "";
      assert.match(nodes, new RegExp(`^${holder} ready`, "m"));
    });
    await command(world, `volumes move rows ${target}`);
    say(`     the data has moved from ${holder} to ${target}`);
    this.hostname = target;
  }
}

const ofWorlds = new WeakMap<World, Data>();

/** Returns the data of a world's walk. */
export function dataOf(world: World): Data {
  return ofWorlds.get(world) ?? assert.fail("no walk has begun");
}

/** Gives a new cluster its service with data. */
export async function beginData(world: World): Promise<void> {
  ofWorlds.set(world, new Data(world));
  await dataOf(world).check();
}
