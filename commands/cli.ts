#!/usr/bin/env node
/** The `digitalocean-swarm` CLI, which inspects and manages the cluster of a Pulumi stack. See docs/commands.md. */
import "./common/broken-pipe";

import { CommanderError } from "commander";

import { EXIT_ERROR, report } from "./common/print";
import { CommandFailed } from "./common/process";
import { program } from "./usage/program";

program.parseAsync().catch((error: unknown) => {
  process.exitCode = EXIT_ERROR;
  // Commander has already printed the error, or the requested help text, so only the exit status is left to set.
  if (error instanceof CommanderError) {
    if (error.exitCode === 0) process.exitCode = 0;
    return;
  }

  const isExpected = error instanceof CommandFailed;
  const text =
    error instanceof Error ? (isExpected ? error.message : (error.stack ?? error.message)) : String(error);
  report(`error: ${text}`);
});
