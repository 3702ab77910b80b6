/** Refuses a machine from which `pulumi up` would create droplets and then fail to set them up. */
import type { ValidationError } from "../common/errors";
import { sshAgentErrors } from "./agent";

/** Uploads from Windows get backslashes in their paths: https://github.com/pulumi/pulumi-command/issues/888 */
export const WINDOWS = {
  what: "Windows is not supported, because Pulumi cannot upload files from it to the nodes",
  todo: "Install WSL 2 with `wsl --install`, and install and run Node.js and Pulumi inside it",
} as const;

export function machineErrors(): ValidationError[] {
  if (process.platform !== "win32") return sshAgentErrors();
  return [{ path: "this machine", reason: `${WINDOWS.what}. ${WINDOWS.todo}` }];
}
