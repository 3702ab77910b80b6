/** Whether a remote command gets a terminal. A terminal would corrupt redirected output, such as `pg_dump >file`. */
export const hasTerminal = (): boolean => process.stdin.isTTY && process.stdout.isTTY;

/** The flag of `docker exec` that connects the command to this process's stdin, and to its terminal. */
export const stdinFlag = (): string => (hasTerminal() ? "-it" : "-i");
