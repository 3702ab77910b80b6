/** The commands that messages propose. The CLI loads this file too, so it imports no library. */
import { quote } from "./quote";

export const ALLOW_ACCESS =
  'If `firewall.sshFrom` lacks this machine\'s address, run `digitalocean-swarm access allow "$(curl -s https://api.ipify.org)"`';

/** The subcommands of Pulumi that act on one stack. */
const PULUMI_VERBS = [
  "up|preview|refresh|destroy|cancel",
  "config(?: (?:get|set|rm)(?:-all)?)?",
  "stack (?:output|export|import|history)",
  "stack(?=`)",
  "state (?:delete|unprotect)",
].join("|");

/** Matches a command up to the place for `--stack`. scripts/shared/progress.py has the same pattern. */
const COMMAND = new RegExp(
  "(?:^|(?<=[`'])|(?<=[ :|&] ))" +
    `(?:digitalocean-swarm(?= (?!init)[a-z])|pulumi (?:${PULUMI_VERBS})(?![\\w-]))` +
    "(?![^`']* --stack[ =])",
  "g",
);

/** Matches a line that quotes a container's log. */
const LOG_LINE = /^\s*\| /;

/** Adds `--stack` to each command in a message that has none. */
export function addStackFlag(message: string, stack: string | undefined): string {
  if (stack === undefined) return message;

  const withFlag = (command: string): string => `${command} --stack ${quote(stack)}`;
  return message
    .split("\n")
    .map(line => (LOG_LINE.test(line) ? line : line.replace(COMMAND, withFlag)))
    .join("\n");
}
