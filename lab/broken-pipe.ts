/**
 * Ignores the EPIPE error that occurs when the reader of a pipe exits early, as in `npm run lab -- status | head`. Further
 * output is lost, but the program finishes its work. Each of the project's command line tools imports this module first.
 */
for (const stream of [process.stdout, process.stderr]) {
  stream.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE") throw error;
  });
}

export {};
