/** Prefixes for the command lines that need more rights than the SSH user may have. */

/** Returns the prefix that runs a command as root. */
export const asRoot = (user = "root"): string => (user === "root" ? "" : "sudo -n ");

/**
 * The prefix that lets a command use Docker. The host decides: a user in the group `docker` need not have `sudo`, and a
 * user with `sudo` need not be in that group.
 */
export const WITH_DOCKER =
  '$(s=${DOCKER_SOCKET:-/var/run/docker.sock}; [ ! -e "$s" ] || [ -w "$s" ] || echo sudo -n) ';
