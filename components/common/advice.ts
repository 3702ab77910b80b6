/** The commands that messages propose. The CLI loads this file too, so it imports no library. */
import { quote } from "./quote";

export const ALLOW_ACCESS =
  'If `firewall.sshFrom` lacks this machine\'s address, run `digitalocean-swarm access allow "$(curl -s https://api.ipify.org)"`';

/**
 * Returns the end of a command that saves its output. A plain redirection would empty the file of an earlier attempt, even if
 * the command then fails. nodes-program/src/shared/words.py has the same function.
 */
export const toFile = (name: string): string => `>${name}.part && mv ${name}.part ${name}`;

/** Returns the advice for a load balancer that has not started. */
export const replaceBalancerAdvice = (urn: string): string =>
  `To replace the load balancer, run \`pulumi up --replace ${quote(urn)}\``;

/** The subcommands of Pulumi that act on one stack. */
const PULUMI_VERBS = [
  "up|preview|refresh|destroy|cancel",
  "config(?: (?:get|set|rm)(?:-all)?)?",
  "stack (?:output|export|import|history)",
  "stack(?=`)",
  "state (?:delete|unprotect)",
].join("|");

/** Matches a command up to the place for `--stack`. nodes-program/src/shared/progress.py has the same pattern. */
const COMMAND = new RegExp(
  "(?:^|(?<=[`'])|(?<=[ :|&] ))" +
    `(?:digitalocean-swarm(?= (?!init)[a-z])|pulumi (?:${PULUMI_VERBS})(?![\\w-]))` +
    "(?![^`']* --stack[ =])",
  "g",
);

/** Matches a line that quotes a container's log. */
const LOG_LINE = /^\s*\| /;

/** Precedes a command's name in a user's text, until the message is printed. */
const NOT_ADVICE = "\0";

/**
 * Escapes a user's text, such as a commit's subject, so that it cannot control the terminal or Pulumi's
 * colours, and `addStackFlag` leaves it unchanged.
 */
export const printable = (text: string): string =>
  text
    .replaceAll(/[\p{Cc}\p{Bidi_Control}]/gu, " ")
    .replaceAll("<{%", "<{ %")
    .replaceAll(/(?=(pulumi|digitalocean-swarm) )/g, NOT_ADVICE);

/** Adds `--stack` to each command in a message that has none. */
export function addStackFlag(message: string, stack: string | undefined): string {
  if (stack === undefined) return message.replaceAll(NOT_ADVICE, "");

  const withFlag = (command: string): string => `${command} --stack ${quote(stack)}`;
  return message
    .split("\n")
    .map(line => (LOG_LINE.test(line) ? line : line.replace(COMMAND, withFlag)))
    .join("\n")
    .replaceAll(NOT_ADVICE, "");
}

/**
 * Adds `--run-program` to each refresh that a message advises. Without that flag, Pulumi refreshes with the token
 * in its state, even if the configuration has a new token.
 */
export const withNewToken = (message: string): string =>
  message.replaceAll(/(?<=`pulumi (?:up --refresh|refresh))(?=[ `])(?! --run-program)/g, " --run-program");

/** `deploy --yes` has no preview, and sets this variable so that the update says what a preview would. */
export const DESCRIBE_VARIABLE = "DIGITALOCEAN_SWARM_DESCRIBE";
