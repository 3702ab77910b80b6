import { closeSync } from "node:fs";
import { isatty } from "node:tty";

import { EXIT_ERROR, report } from "./print";

let writeError: Error | undefined;

/**
 * Ignores EPIPE on stdout and stderr, because the reader of a pipe may exit early, as in `digitalocean-swarm status |
 * head`. EIO comes from a closed terminal, after which `deploy` still has to wait for Pulumi.
 */
for (const stream of [process.stdout, process.stderr]) {
  stream.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE" && error.code !== "EIO") writeError ??= error;
  });
}

// Any other error, such as a full disk, fails the command at its end, so that the command can first undo its changes.
process.once("exit", code => {
  if (!writeError || code === EXIT_ERROR) return;
  report(`error: the output is incomplete, because it could not be written: ${writeError.message}`);
  process.exitCode = EXIT_ERROR;
});

// At its exit, Node.js restores the mode of each terminal that it started with, and aborts if that terminal is closed.
const terminals = [0, 1, 2].filter(descriptor => isatty(descriptor));
process.once("exit", () => {
  for (const descriptor of terminals) if (!isatty(descriptor)) closeSync(descriptor);
});
