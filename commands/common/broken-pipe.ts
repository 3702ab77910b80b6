/**
 * Ignores EPIPE on stdout and stderr, because the reader of a pipe may exit early, as in `digitalocean-swarm status |
 * head`. EIO comes from a closed terminal, after which `deploy` still has to wait for Pulumi.
 */
for (const stream of [process.stdout, process.stderr]) {
  stream.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE" && error.code !== "EIO") throw error;
  });
}

export {};
