/** Nothing runs this file: tsc fails if one of these mistakes in a verb's declaration is accepted. */
import type { Command } from "@commander-js/extra-typings";

import { verb } from "../../../commands/usage/action";

declare const command: Command;
const withJob = command.argument("<job>").argument("[command...]").option("--force");
const withFlag = command.option("--dismiss").option("--force");

withJob.option("--dismiss").action(verb("run"));
// @ts-expect-error The handler reads an option that is not declared.
withJob.action(verb("run"));
// @ts-expect-error The handler ignores an option.
withJob.option("--dismiss").option("--yes").action(verb("run"));
// @ts-expect-error The option has another type.
withJob.option("--dismiss <run>").action(verb("run"));
// @ts-expect-error The argument may be missing.
withFlag.argument("[job]").argument("[command...]").action(verb("run"));
// @ts-expect-error The handler ignores an argument.
withJob.action(verb("take-back"));
// @ts-expect-error The file has no `main`.
withJob.action(verb("access"));
