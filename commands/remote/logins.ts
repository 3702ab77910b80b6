/** Observes a command's SSH logins, to tell whether a firewall may shut this machine out. */
import { NO_CONNECTION } from "../../components/ssh/remote-program";
import type { ExitStatus } from "../common/process";

/** What ssh prints if its packets are dropped. Linux says "Connection", and macOS "Operation". */
const NO_RESPONSE = /^ssh: connect to host .* timed out/m;

export class Logins {
  private hasConnected = false;
  private hasTimedOut = false;

  public addResult({ code, stderr }: ExitStatus): void {
    if (code === NO_CONNECTION) this.hasTimedOut ||= NO_RESPONSE.test(stderr);
    else if (code !== null) this.hasConnected = true;
  }

  public get areBlocked(): boolean {
    return this.hasTimedOut && !this.hasConnected;
  }
}
