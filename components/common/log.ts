/** The program's messages. If the project has several Pulumi stacks, the commands in them name this one. */
import * as pulumi from "@pulumi/pulumi";

import { projectFolder } from "../surroundings/engine";
import { addStackFlag, DESCRIBE_VARIABLE, withNewToken } from "./advice";
import { unmaskable } from "./masking";
import { formatMessage, type Kind, type Message, MESSAGES_VARIABLE, WITH_SEPARATORS } from "./messages";
import { hasOtherStacks } from "./pulumi-stacks";
import { oncePerRun } from "./run";

/** The organization of every stack whose state is not in Pulumi Cloud. */
const NO_ORGANIZATION = "organization";

/** The text of these messages has only names from the program and from the compose file's keys. */
const PUBLIC_KINDS: readonly Kind[] = ["declared-stack", "services"];

/** Returns the value for `--stack` in advice, or `undefined` if the project has no other stack. */
export function stackForAdvice(): string | undefined {
  const folder = projectFolder();
  if (folder === undefined || !hasOtherStacks(pulumi.getStack(), folder)) return undefined;

  const organization = organizationName();
  return organization === NO_ORGANIZATION ? pulumi.getStack() : `${organization}/${pulumi.getStack()}`;
}

/** `isNew` is set once the program has found that Pulumi's state has another API token than the configuration. */
export const apiToken = oncePerRun(() => ({ isNew: false }));

/** Adds the flags that the commands in a message need in this Pulumi stack. */
export function withFlags(message: string): string {
  return addStackFlag(apiToken().isNew ? withNewToken(message) : message, stackForAdvice());
}

/** Returns whether this run prints the messages of a preview. */
export const describesChanges = (): boolean => pulumi.runtime.isDryRun() || DESCRIBE_VARIABLE in process.env;

export const log: Pick<typeof pulumi.log, "debug" | "info" | "warn"> = {
  debug: (message, ...rest) => pulumi.log.debug(withFlags(message), ...rest),
  info: (message, ...rest) => pulumi.log.info(withFlags(message), ...rest),
  warn: (message, ...rest) => pulumi.log.warn(withFlags(message), ...rest),
};

/** Returns whether the CLI's `deploy` runs this program. `deploy` removes the separators of masking.ts. */
export const isRunByDeploy = (): boolean => process.env[MESSAGES_VARIABLE] === WITH_SEPARATORS;

const protect = (text: string): string => (isRunByDeploy() ? unmaskable(text) : text);

/** Formats a message so that `deploy` gets its source and its kind, whatever Pulumi masks in its text. */
export function formatForDeploy({ source, kind, text }: Message): string {
  const prefix = formatMessage({ source, kind, text: "" });
  return PUBLIC_KINDS.includes(kind) ? protect(prefix + text) : protect(prefix) + text;
}

/**
 * Logs a structured message if the CLI's `deploy` runs this program.
 * @param sentence - What `pulumi up` shows instead. Without a sentence, `pulumi up` shows nothing.
 */
export function logMessage(resource: pulumi.Resource | undefined, message: Message, sentence?: string): void {
  const text = isRunByDeploy() ? formatForDeploy(message) : sentence;
  if (text) void log.info(text, resource);
}

/** Logs what the program is working on. In `pulumi up`, the resource's next message replaces this message. */
export function logActivity(resource: pulumi.Resource, activity: string, details: string): void {
  const kind = isRunByDeploy() ? "activity" : "progress";
  const text = activity + protect(": ") + details;
  void log.info(formatForDeploy({ kind, text }), resource, undefined, true);
}

/** Returns the name of the Pulumi organization, or the name that a state outside Pulumi Cloud has in its place. */
export function organizationName(): string {
  try {
    return pulumi.getOrganization();
  } catch {
    // The SDK throws if the engine has named none.
    return NO_ORGANIZATION;
  }
}
