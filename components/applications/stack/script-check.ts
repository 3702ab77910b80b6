/** Checks whether the manager already has the deployment scripts, so that a release can skip their upload. */
import { createHash } from "node:crypto";

import { type Login, RemoteProgram } from "../../ssh/remote-program";
import { compressedArchive } from "../../swarm/commands/script-archive";
import { ARCHIVE } from "../../swarm/commands/script-copy";
import { scriptFolderOf } from "./script-upload";

/** The time limit of the login that checks the scripts. */
const LOGIN_SECONDS = 15;
/** The time limit of the check itself. After this time, the open connection counts as lost. */
const CHECK_SECONDS = 3;

/** An open login that checks, a single time, whether the manager has this version's scripts in the stack's folder. */
export interface ScriptCheck {
  /** The manager looks at the folder only now. Returns `false` if the manager does not respond. */
  areOnManager(): Promise<boolean>;
  close(): void;
}

export function startScriptCheck(stack: string, login: Login): ScriptCheck {
  // The first response makes `RemoteProgram` delete its copy of the keys right after the login.
  const script = `echo {}; read -r _ && printf '{"hash":"%.64s"}\\n' "$(sha256sum ${scriptFolderOf(stack)}/${ARCHIVE})"`;
  const program = new RemoteProgram(login, script);
  // After a failure, the scripts are uploaded, and the upload reports why the manager cannot be reached.
  const responseWithin = (seconds: number) =>
    program.response<{ hash?: string }>(seconds).catch(() => undefined);
  const loggedIn = responseWithin(LOGIN_SECONDS);
  return {
    async areOnManager() {
      if (!(await loggedIn)) return false;

      program.stdin.end("\n");
      const response = await responseWithin(CHECK_SECONDS);
      return response?.hash === createHash("sha256").update(compressedArchive()).digest("hex");
    },
    close: program.close,
  };
}
