import type { ChildProcess } from "node:child_process";

import { CommandFailed, messageOf } from "../../common/process";
import { findContainer, findService } from "../../inspect/services";
import { inspectSwarm } from "../../inspect/swarm";
import type { Session } from "../../remote/session";
import { type Container, Relay } from "./relay";

/** A port of a service, whose task may be replaced. */
export class Target {
  /** Connections that fail together share one lookup. */
  private lookup?: Promise<void>;
  private idle?: ChildProcess;

  public constructor(
    private readonly session: Session,
    private readonly service: string,
    private readonly port: number,
    private container: Container,
  ) {
    session.ssh.share(container.node);
  }

  public get title(): string {
    return `${this.service}:${this.port} on ${this.container.node}`;
  }

  /** Keeps the shared SSH connection open, by running an idle command until this process exits. */
  public keepLogin(): void {
    this.idle?.kill();
    if (!this.session.cluster.bastion) this.idle = this.session.ssh.start(this.container.node, ["cat"]);
  }

  /** Connects to the last known task. If that fails and the task was replaced, connects to the new task. */
  public async connect(): Promise<Relay> {
    // The login may have been lost, as while a laptop slept.
    if (this.idle && this.idle.exitCode !== null) this.keepLogin();

    const tried = this.container.id;
    try {
      return await this.open();
    } catch (error) {
      this.lookup ??= this.switchToCurrentTask().finally(() => (this.lookup = undefined));
      await this.lookup.catch((reason: unknown) => {
        throw new CommandFailed(`${messageOf(error)}\n${messageOf(reason)}`);
      });
      if (this.container.id === tried) throw error;
      return this.open();
    }
  }

  /** Opens one connection to the current container. */
  private open(): Promise<Relay> {
    const { title } = this;
    return Relay.open(this.session.ssh, this.container, this.port).catch((error: unknown) => {
      throw new CommandFailed(`cannot connect to ${title}: ${messageOf(error)}`);
    });
  }

  /** Looks up the service's running task, and switches to its container if the task has changed. */
  private async switchToCurrentTask(): Promise<void> {
    const { cluster, ssh, report } = this.session;
    const swarm = await inspectSwarm(cluster, ssh, "services");
    const container = findContainer(cluster, swarm, findService(swarm, this.service));
    if (container.id === this.container.id) return;

    this.container = container;
    ssh.share(container.node);
    if (this.idle) this.keepLogin();
    report(`Now forwarding to another task: ${this.title}`);
  }
}
