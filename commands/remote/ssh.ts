import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { constants } from "node:os";

import { ALLOW_ACCESS } from "../../components/common/advice";
import { quote } from "../../components/common/quote";
import { loginAddress } from "../../components/nodes/node";
import { PrivateFolder } from "../../components/ssh/private-folder";
import { NO_CONNECTION } from "../../components/ssh/remote-program";
import { report } from "../common/print";
import {
  CommandFailed,
  type Result,
  run,
  runInTerminal,
  type RunOptions,
  startPiped,
  TERMINATION_SIGNALS,
  waitForExit,
} from "../common/process";
import { type Cluster, hostsOf } from "../pulumi/cluster";
import { Logins } from "./logins";
import { shareConnection, writeSshFiles } from "./ssh-files";

/** What ssh prints if the host has accepted the connection, but sshd has not responded in time. */
const NO_BANNER = "timed out during banner exchange";
/** How long a login waits for such a host, in seconds. */
const SLOW_SECONDS = 40;
const LONG_TIMEOUT = ["-o", `ConnectTimeout=${SLOW_SECONDS}`];

/** A failure that this package has diagnosed. The other failures of a login have only the text of `ssh`. */
export class HostError extends Error {
  /**
   * @param kind - `tooSlow`: the host is running, but is too busy to respond. `commandRefused`: the host has accepted the
   * login, but has not run the script.
   */
  public constructor(
    public readonly kind: "tooSlow" | "commandRefused",
    message: string,
  ) {
    super(message);
  }
}

export const tooSlow = (): HostError =>
  new HostError("tooSlow", "it accepts connections, but did not respond in time");

/** Runs commands on the hosts of a cluster over SSH. */
export class Ssh {
  /** Whether to propose `access allow` if no host has responded. A command with its own diagnosis turns this off. */
  public advisesAccess = true;

  private constructor(
    private readonly config: string,
    private readonly cluster: Cluster,
    private readonly logins: Logins,
    private readonly signal?: AbortSignal,
  ) {}

  /**
   * Runs `act` with SSH access to the cluster. The private key is written to a temporary directory, which is removed
   * afterwards, even after Ctrl-C.
   * @param signal - Pass a signal if the caller handles Ctrl-C itself. Otherwise Ctrl-C exits the process.
   */
  public static async within<T>(
    cluster: Cluster,
    act: (ssh: Ssh) => Promise<T>,
    signal?: AbortSignal,
  ): Promise<T> {
    const { path: dir, remove } = new PrivateFolder();
    const handlers = (signal ? [] : TERMINATION_SIGNALS).map(
      name => [name, () => process.exit(128 + constants.signals[name])] as const,
    );
    for (const [name, exit] of handlers) process.once(name, exit);

    try {
      const ssh = new Ssh(writeSshFiles(dir, cluster), cluster, new Logins());
      return await act(ssh).finally(() => ssh.printAdviceIfBlocked());
    } finally {
      for (const [name, exit] of handlers) process.off(name, exit);
      remove();
    }
  }

  /** Lets the next commands on one host share a login. Through a bastion, that would hide the bastion's errors. */
  public share(host: string): void {
    if (!this.cluster.bastion) shareConnection(this.config, host);
  }

  /** Returns the same access, but `bash` and `start` close their connections when `signal` is aborted. */
  public until(signal: AbortSignal): Ssh {
    return new Ssh(this.config, this.cluster, this.logins, signal);
  }

  /**
   * Runs a bash script on a host, as root. The first login waits only briefly, because `status` also asks hosts that are
   * off. If the host is merely busy, a second login waits longer.
   *
   * @param host - A node's name, or `CONTROL` for the manager behind the control endpoint.
   * @param args - The script's arguments, `$1` and so on.
   * @param options - `stdin` is sent after the script, which can read it.
   * @throws Error if the connection fails or the script times out. The message is the last line of stderr.
   */
  public async bash(
    host: string,
    script: string,
    args: readonly string[] = [],
    options: RunOptions = {},
  ): Promise<Result> {
    const attempt = (...flags: readonly string[]) =>
      run("ssh", [...flags, ...this.rootArgs(host, ["bash", "--norc", "-s", "--", ...args])], {
        ...options,
        signal: this.signal,
        stdin: script + (options.stdin ?? ""),
      });

    let result = await attempt();
    if (this.isBusy(result)) result = await attempt(...LONG_TIMEOUT);
    this.logins.addResult(result);
    if (this.isBusy(result)) throw tooSlow();
    if (result.code === null || result.code === NO_CONNECTION)
      throw new Error(/[^\n]+\n*$/.exec(result.stderr)?.[0].trim() ?? "the connection was lost");
    return result;
  }

  /** Starts a program on a host, as root. */
  public start(host: string, words: readonly string[]): ChildProcessWithoutNullStreams {
    const child = startPiped("ssh", [...LONG_TIMEOUT, ...this.rootArgs(host, words)], this.signal);
    void waitForExit(child).then(status => this.logins.addResult(status));
    return child;
  }

  /** Opens a shell on a host in this terminal, or runs a command there. @returns the exit status. */
  public async shell(host: string, command: readonly string[]): Promise<number> {
    const code = await runInTerminal("ssh", [...LONG_TIMEOUT, ...this.hostArgs(host), ...command]);
    // The reason went to the terminal, so a second, short login has to find it out.
    if (code === NO_CONNECTION) this.logins.addResult(await run("ssh", [...this.hostArgs(host), "true"]));
    return code;
  }

  /** Runs a program on a host, as root, with this process's stdin and output. @returns the exit status. */
  public attach(host: string, words: readonly string[], hasTerminal: boolean): Promise<number> {
    return runInTerminal("ssh", [...LONG_TIMEOUT, hasTerminal ? "-t" : "-T", ...this.rootArgs(host, words)]);
  }

  /** Suggests `access allow` if SSH connections have timed out and none has succeeded. */
  private printAdviceIfBlocked(): void {
    // `access allow` does not change a bastion's firewall.
    if (this.advisesAccess && this.logins.areBlocked && !this.cluster.bastion)
      report(
        `No response to SSH. ${ALLOW_ACCESS}. Otherwise \`digitalocean-swarm status\` looks for the cause.`,
      );
  }

  /** Returns whether a login failed because the host is busy. Through a bastion, a host that is off gives the same error. */
  private isBusy({ code, stderr }: Result): boolean {
    return !this.cluster.bastion && code === NO_CONNECTION && stderr.includes(NO_BANNER);
  }

  /** Returns the `ssh` arguments that run a program on a host as root. */
  private rootArgs(host: string, words: readonly string[]): string[] {
    const sudo = this.cluster.user === "root" ? [] : ["sudo", "-n"];
    return [...this.hostArgs(host), [...sudo, ...words].map(quote).join(" ")];
  }

  /**
   * Returns the `ssh` arguments that select a host.
   * @throws CommandFailed if a failed update has left the host's droplet in the state without addresses.
   */
  private hostArgs(host: string): string[] {
    if (hostsOf(this.cluster).some(node => node.name === host && !loginAddress(node)))
      throw new CommandFailed(`Pulumi's state has no address for ${host}: run \`pulumi refresh\``);
    return ["-F", this.config, host];
  }
}
