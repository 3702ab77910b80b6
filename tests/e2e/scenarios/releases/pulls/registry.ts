/** Runs registry.py on the first manager and the first worker, so that a registry can fail for one node. */
import { readFile } from "node:fs/promises";
import * as path from "node:path";

import { quote } from "../../../../../components/common/quote";
import { must } from "../../../faults/fault";
import type { World } from "../../../runner/world";

const NODES = ["manager-0", "worker-0"];

export class FailingRegistry {
  private constructor(
    private readonly world: World,
    private readonly port: number,
  ) {}

  /** Each case needs a different port. No node has the registry's images at first. */
  public static async start(world: World, port: number): Promise<FailingRegistry> {
    const registry = new FailingRegistry(world, port);
    const script = await readFile(path.join(__dirname, "registry.py"), "utf8");
    const name = `registry-${port}`;
    await registry.setFault("");
    await registry.onNodes(`printf %s ${quote(script)} >/run/${name}.py
      docker image ls --all --quiet 127.0.0.1:${port}/app | xargs -r docker image rm --force
      systemctl is-active ${name} || systemd-run --collect --unit ${name} python3 /run/${name}.py ${port} /run/${name}`);
    await world.eventually(90, "the registry to start", () =>
      registry.onNodes(`curl --fail --silent --max-time 5 http://127.0.0.1:${port}/v2/`),
    );
    return registry;
  }

  public image(tag: number): string {
    return `127.0.0.1:${this.port}/app:${tag}`;
  }

  public setFault(fault: "" | "limit" | "login" | "blob" | "silent" | "stall", nodes = NODES): Promise<void> {
    return this.onNodes(`echo ${fault} >/run/registry-${this.port}`, nodes);
  }

  public stop(): Promise<void> {
    return this.onNodes(`systemctl stop registry-${this.port}`);
  }

  private async onNodes(script: string, nodes = NODES): Promise<void> {
    await Promise.all(nodes.map(node => must(this.world, this.world.node(node), script)));
  }
}
