/**
 * Ignores a broken pipe: it is not an error if a reader ends early, as in `digitalocean-swarm status | head`. The file of the
 * same name at the top of the repository does this for the other command lines, and is not in the package.
 */
for (const stream of [process.stdout, process.stderr]) {
  stream.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE") throw error;
  });
}

export {};
