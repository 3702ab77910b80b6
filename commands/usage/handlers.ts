/** The types with which tsc compares each verb's declaration with its handler. They load no file. */
/* eslint-disable @typescript-eslint/consistent-type-imports */
import type { Source } from "../pulumi/cli";

/** The files in verbs/ that have handlers. */
export interface Verbs {
  access: typeof import("../verbs/access");
  "bundle/bundle": typeof import("../verbs/bundle/bundle");
  context: typeof import("../verbs/context");
  "deploy/deploy": typeof import("../verbs/deploy/deploy");
  "doctor/doctor": typeof import("../verbs/doctor/doctor");
  "env/env": typeof import("../verbs/env/env");
  exec: typeof import("../verbs/exec");
  "forward/forward": typeof import("../verbs/forward/forward");
  "image/image": typeof import("../verbs/image/image");
  "init/init": typeof import("../verbs/init/init");
  logs: typeof import("../verbs/logs");
  "maintenance-page": typeof import("../verbs/maintenance-page");
  "orphans/orphans": typeof import("../verbs/orphans/orphans");
  releases: typeof import("../verbs/releases");
  "replace/replace": typeof import("../verbs/replace/replace");
  restart: typeof import("../verbs/restart");
  rollback: typeof import("../verbs/rollback");
  run: typeof import("../verbs/run");
  ssh: typeof import("../verbs/ssh");
  "staging/staging": typeof import("../verbs/staging/staging");
  "status/status": typeof import("../verbs/status/status");
  "take-back": typeof import("../verbs/take-back");
  "topology/topology": typeof import("../verbs/topology/topology");
  unlock: typeof import("../verbs/unlock");
  "volumes/volumes": typeof import("../verbs/volumes/volumes");
}

/**
 * The result of an action, or else a message, which tsc prints because no action may return a string.
 * `Values` are what Commander passes: the arguments, the options, and the command.
 */
export type Checked<Exports, Name, Values> = Name extends keyof Exports
  ? Values extends [...infer Args, infer Options, unknown]
    ? Compared<Exports[Name], [Source, ...Args], Options>
    : "the declaration's types are unknown"
  : "the file does not export this handler";

type Compared<Handler, Args extends unknown[], Options> = Handler extends (
  ...values: infer Taken
) => Promise<void>
  ? Args extends Taken
    ? SameNames<Options, unknown>
    : [...Args, Options] extends Taken
      ? SameNames<Options, Taken extends [...unknown[], infer Last] ? Last : unknown>
      : "the handler takes other arguments or options than the verb declares"
  : "this export is not a handler";

/** Most options are optional, so their types alone would accept a wrong name. Every verb has `--stack`. */
type SameNames<Declared, Taken> = keyof Declared | keyof Taken extends
  (keyof Declared & keyof Taken) | "stack"
  ? Promise<void>
  : "the handler's options have other names than the verb's";
