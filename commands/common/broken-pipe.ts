/**
 * Ignores EPIPE on stdout and stderr, because the reader of a pipe may exit early, as in `digitalocean-swarm status |
 * head`.
 */
for (const stream of [process.stdout, process.stderr]) {
  stream.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE") throw error;
  });
}

export {};
