import type { Command } from "commander";

import type { Source } from "../pulumi/cli";
import { preventSignUp } from "../pulumi/login";
import { enterProject } from "../pulumi/project-folder";
import type { Checked, Verbs } from "./handlers";
import { withStack } from "./options";

type Handler = (source: Source, ...values: unknown[]) => Promise<void>;

/**
 * Returns an action that calls a function of a file in verbs/ with the stack, the verb's arguments and its options. Only
 * then is the file loaded, because Pulumi's SDK or the compose parser would slow down every other verb.
 */
export function verb<File extends keyof Verbs, Values extends unknown[], Name extends string = "main">(
  file: File,
  name?: Name,
  options?: { readonly entersProject?: boolean },
): (...values: Values) => Checked<Verbs[File], Name, Values>;
export function verb(file: string, name = "main", { entersProject = true } = {}): unknown {
  return function (this: Command) {
    preventSignUp();
    if (entersProject) enterProject();
    // eslint-disable-next-line @typescript-eslint/no-require-imports
    const handler = (require(`../verbs/${file}`) as Partial<Record<string, Handler>>)[name];
    if (!handler) throw new Error(`verbs/${file} does not export ${name}`);
    return handler(sourceOf(this), ...(this.processedArgs as unknown[]), this.opts());
  };
}

/** Returns the options `--stack` and `--outputs` of a command and of its parent commands. */
function sourceOf(command: Command): Source {
  const options = command.opts<Source>();
  return command.parent ? withStack(sourceOf(command.parent), options.stack) : options;
}
