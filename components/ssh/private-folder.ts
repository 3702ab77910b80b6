import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { Socket } from "node:net";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { atExit } from "./at-exit";

/** A temporary folder for keys. It does not outlive this process, whichever signal ends that. */
export class PrivateFolder {
  public readonly path = mkdtempSync(path.join(tmpdir(), "swarm-ssh-"));
  /** Its stdin closes when this process ends. A signal handler would change how a user's program exits. */
  private readonly guard = spawn(
    "/bin/sh",
    ["-c", `trap '' HUP INT QUIT TERM; read -r _; command -p rm -rf "$0"`, this.path],
    {
      stdio: ["pipe", "ignore", "ignore"],
      detached: true,
    },
  );

  public constructor() {
    atExit.add(this.remove);
    // Without a shell, as on Windows, the folder is still removed at an ordinary exit.
    this.guard.on("error", () => undefined).unref();
    if (this.guard.stdin instanceof Socket) this.guard.stdin.unref();
  }

  public readonly remove = (): void => {
    atExit.delete(this.remove);
    rmSync(this.path, { recursive: true, force: true });
    this.guard.stdin.destroy();
  };
}
