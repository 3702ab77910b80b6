/** An application whose image is built on the droplet of `Outside`, and deployed by the project's own program. */
import * as assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import * as path from "node:path";

import type { UpOptions } from "../../lab/drivers";
import { save } from "../compose/folder";
import { inContainer } from "./data";
import { must } from "./faults/fault";
import type { Outside } from "./outside";
import { failing, type OutputNode, type World } from "./world";

export const STORE_FOLDER = "/var/lib/digitalocean-swarm-images";
const DOCKERFILE = `FROM lab/workload:1
COPY packages /packages
COPY src /src
STOPSIGNAL SIGKILL
CMD ["httpd", "-f", "-h", "/src"]
`;

export class BuiltApp {
  public version = 0;
  public repository = "cluster";
  /** The variables that select the engine that builds. */
  public env: Readonly<Record<string, string>>;
  private readonly folder: string;

  /** @param cluster - The cluster's keys, which {@link up} adds to. */
  public constructor(
    public readonly world: World,
    public readonly outside: Outside,
    private cluster: Readonly<Record<string, unknown>>,
  ) {
    this.env = outside.env;
    this.folder = save(path.join(world.dir, "built"), { "web/Dockerfile": DOCKERFILE, "web/packages": "" });
    this.edit();
  }

  public compose(file: object): void {
    save(this.folder, { "compose.yaml": JSON.stringify(file) });
  }

  /** Changes one line of the sources. */
  public edit(): void {
    save(this.folder, { "web/src/version": String(++this.version) });
  }

  /** Writes a new file of the image, which gzip shrinks to about half. */
  public fill(file: "packages" | "src/code", megabytes: number): void {
    writeFileSync(path.join(this.folder, "web", file), randomBytes(megabytes * 5e5).toString("hex"));
  }

  /** Runs `up` with lasting changes of the cluster's keys, and returns its log. */
  public async up(changes: object = {}, options: UpOptions = {}): Promise<string> {
    this.cluster = { ...this.cluster, ...changes };
    const shop = {
      compose: path.join(this.folder, "compose.yaml"),
      build: { repository: this.repository },
      ...(this.repository !== "cluster" && { dockerConfig: this.outside.dockerConfig() }),
    };
    return (await this.world.up({ ...this.cluster, stacks: { shop } }, { env: this.env, ...options })).log;
  }

  public upFails(...args: Parameters<BuiltApp["up"]>): Promise<string> {
    return failing("up", this.up(...args));
  }

  public async servesLatest(): Promise<void> {
    await this.world.eventually(120, `version ${this.version}`, async () =>
      assert.equal(await inContainer(this.world, "shop_web", "cat /src/version"), String(this.version)),
    );
  }

  /** Runs both clean-ups of a manager, as if some hours had passed. */
  public async cleanUp(node: OutputNode): Promise<void> {
    await must(
      this.world,
      node,
      `touch --date '3 hours ago' ${STORE_FOLDER}/blobs/*
       for unit in store-sync store-sync images images; do systemctl start digitalocean-swarm-$unit || exit; done`,
    );
  }
}
