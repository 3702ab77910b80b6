/**
 * Ignores a reader that exits early, as in `npm run lab -- status | head`. Further output is lost, and the program finishes its
 * work. Each of the project's command line tools imports this first.
 */
for (const stream of [process.stdout, process.stderr]) {
  stream.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE") throw error;
  });
}

export {};
