/** Handles a state in a bucket or in local files that another run of Pulumi has locked. */

/** https://github.com/pulumi/pulumi/blob/v3.259.0/pkg/backend/diy/lock.go */
const LOCKED = "the stack is currently locked";
const PULUMI_ADVICE = / Either wait for .*`pulumi cancel`\./;

/**
 * Replaces Pulumi's advice in an error about a lock, and returns any other error unchanged. `pulumi cancel` only
 * deletes the lock's file, so a holder that is still alive would later overwrite a newer state.
 */
export function withLockAdvice(error: string): string {
  if (!error.includes(LOCKED)) return error;

  const [, pid = "PID"] = /\(pid (\d+)\)/.exec(error) ?? [];
  return [
    error.replace(PULUMI_ADVICE, "").trimEnd(),
    `Wait until that update has ended. If the lock stays, check that its CI job has ended, or that \`ps -p ${pid}\` finds no process on the named machine. An update on a sleeping laptop has not ended, and would overwrite your state. After that check, run \`pulumi cancel\``,
  ].join("\n");
}
