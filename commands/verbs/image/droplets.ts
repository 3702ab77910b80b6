import { setTimeout as sleep } from "node:timers/promises";

import type { Api } from "../../common/api";
import { CommandFailed } from "../../common/process";

interface Droplet {
  readonly id: number;
  readonly networks: { readonly v4: readonly { readonly type: string; readonly ip_address: string }[] };
}

interface Snapshot {
  readonly id: number;
  readonly name: string;
}

const PAUSE_MS = 3000;
const BOOT_SECONDS = 300;
/** The timeout for a droplet action. It is long because DigitalOcean needs several minutes to take a snapshot. */
const ACTION_SECONDS = 1800;

/** Creates droplets and takes snapshots of them through DigitalOcean's API. */
export class Droplets {
  /** @param signal - Cancels all waits when it is aborted. */
  public constructor(
    private readonly api: Api,
    private readonly signal: AbortSignal,
  ) {}

  /** Creates a droplet. @returns its ID. */
  public async make(request: object): Promise<number> {
    return (await this.api.make<Droplet>("droplets", request, "droplet")).id;
  }

  /** Waits until a new droplet has a public address, and returns the address. */
  public address(id: number): Promise<string> {
    return this.waitFor("the droplet to have an address", BOOT_SECONDS, async () => {
      const { networks } = await this.api.get<Droplet>(`droplets/${id}`, "droplet");
      return networks.v4.find(({ type }) => type === "public")?.ip_address;
    });
  }

  /**
   * Powers a droplet off and takes a snapshot. Run `sync` on the droplet first, because its power is cut if the shutdown
   * fails.
   */
  public async snapshot(id: number, name: string): Promise<Snapshot> {
    if (!(await this.runAction(id, { type: "shutdown" }))) await this.runAction(id, { type: "power_off" });
    const hasSucceeded = await this.runAction(id, { type: "snapshot", name });
    const snapshot =
      hasSucceeded && (await this.api.list<Snapshot>(`droplets/${id}/snapshots`, "snapshots"))[0];
    if (!snapshot)
      throw new CommandFailed("DigitalOcean could not take the snapshot: run this command again");
    return snapshot;
  }

  /** Calls `probe` every few seconds until it returns a value. @throws CommandFailed if that takes longer than `seconds`. */
  public async waitFor<T>(what: string, seconds: number, probe: () => Promise<T | undefined>): Promise<T> {
    const deadline = Date.now() + seconds * 1000;
    while (Date.now() < deadline) {
      const result = await probe();
      this.signal.throwIfAborted();
      if (result !== undefined) return result;
      await sleep(PAUSE_MS);
    }
    throw new CommandFailed(`timed out after ${seconds} s waiting for ${what}`);
  }

  /** Starts an action on a droplet and waits until the action finishes. @returns whether it succeeded. */
  private async runAction(droplet: number, action: { readonly type: string; readonly name?: string }) {
    const actions = `droplets/${droplet}/actions`;
    const { id } = await this.api.make<{ id: number }>(actions, action, "action");
    const status = await this.waitFor(`the droplet's ${action.type} to finish`, ACTION_SECONDS, async () => {
      const progress = await this.api.get<{ status: string }>(`${actions}/${id}`, "action");
      return progress.status === "in-progress" ? undefined : progress.status;
    });
    return status === "completed";
  }
}
