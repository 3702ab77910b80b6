import * as assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import * as path from "node:path";

import type { StackConfig, UpOptions, UpResult } from "../../lab/drivers";
import { CliDriver } from "../../lab/drivers/cli";
import type { Scenario } from "./scenario";
import { failing, type World } from "./world";

/** Returns a service that does nothing, and stops at once. */
export const sleeper = (more: object = {}) => ({
  image: "lab/workload:1",
  command: "sleep 100000",
  stop_signal: "SIGKILL",
  ...more,
});

/** The stack `shop` on a world's cluster, deployed by a Pulumi project of its own. */
export class AppStack {
  public readonly driver: CliDriver;
  /** The value of the secret variable PASSWORD. */
  public password = "";
  /** The output of all its `up`s. */
  public log = "";

  public constructor(
    private readonly world: World,
    stack = "dev",
  ) {
    const project = { name: "shop", main: path.join(__dirname, "programs/stack.ts") };
    this.driver = new CliDriver(
      path.join(world.dir, `shop-${stack}`),
      stack,
      project,
      path.join(world.dir, "state"),
    );
  }

  public config(compose: object, args: object = {}): StackConfig {
    return { "shop:args": JSON.stringify({ compose: JSON.stringify(compose), ...args }) };
  }

  public up(compose: object, args: object = {}, options: UpOptions = {}): Promise<UpResult> {
    const onOutput = (text: string) => {
      this.log += text;
      this.world.report(text);
    };
    return this.driver.up(this.config(compose, args), {
      onOutput,
      env: { SHOP_PASSWORD: this.password },
      ...options,
    });
  }

  public upFails(...args: Parameters<AppStack["up"]>): Promise<string> {
    return failing("up", this.up(...args));
  }

  /** Returns the names of the stack's services, configs, secrets or networks. */
  public async names(kind: string): Promise<string[]> {
    const names = await this.world.onControl(
      `docker ${kind} ls --filter label=com.docker.stack.namespace=shop --format '{{.Name}}'`,
    );
    return names.split("\n").filter(Boolean).sort();
  }

  /** Returns the names of the compose file's configs, without the records of releases. */
  public async ownConfigs(): Promise<string[]> {
    return (await this.names("config")).filter(name => name.startsWith("shop_"));
  }

  /** Returns a field of each task that a service runs. */
  public tasks(service: string, field = "ID"): Promise<string> {
    return this.world.onControl(
      `docker service ps --filter desired-state=running --format '{{.${field}}}' shop_${service}`,
    );
  }

  /** Destroys the project, and asserts that nothing of the stack is left. */
  public async destroy(): Promise<void> {
    await this.driver.destroy({ onOutput: this.world.report });
    for (const kind of ["service", "config", "secret", "network"])
      assert.deepEqual(await this.names(kind), []);
  }
}

export const newPassword = () => randomBytes(12).toString("hex");

/** Returns a function that makes scenarios, each with a new app on such a cluster. */
export function scenariosOfApps(prefix: string, cluster: Readonly<Record<string, unknown>>) {
  return (name: string, run: (app: AppStack, world: World) => Promise<void>): Scenario => ({
    name: `${prefix}: ${name}`,
    async run(world) {
      await world.ensure(cluster);
      const app = new AppStack(world, randomBytes(4).toString("hex"));
      app.password = newPassword();
      await run(app, world);
    },
  });
}
