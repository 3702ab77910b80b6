import type * as pulumi from "@pulumi/pulumi";

import {
  all,
  anything,
  boolean,
  type Keys,
  keys,
  list,
  names,
  number,
  plain,
  required,
  string,
} from "../../common/kinds";

/**
 * Arguments of `SwarmStack`. Changing any of them except `removeVolumes` and `formerCommand` redeploys the stack. Only
 * services whose settings have changed are restarted.
 */
export interface SwarmStackArgs {
  /**
   * The swarm to deploy to: the `access` of a `SwarmCluster`, a `Swarm` or `clusterFromStack(reference)`, or the SSH login of any swarm's manager.
   */
  readonly cluster: pulumi.Input<ClusterAccess>;
  /**
   * The stack's name in the swarm, which is the prefix of its service and volume names. Up to 40 letters, digits, "-" and
   * "_". If you rename the `SwarmStack` in your program, set this to the old name. @default the name of the `SwarmStack`
   */
  readonly name?: string;
  /**
   * Path of the compose file, relative to the Pulumi program's folder. A multi-line or JSON value is treated as the file's
   * contents.
   */
  readonly compose: pulumi.Input<string>;
  /**
   * Additional compose files, merged in order as with `docker compose --file`. Later files override earlier ones.
   * @default []
   */
  readonly overrides?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Values for `${NAME}` in the compose files. The values may be Pulumi secrets, and take precedence over a `.env` next to
   * the compose file. Environment variables of the `pulumi` process are not used. @default {}
   */
  readonly variables?: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /**
   * Files with further values for `${NAME}`, as with `docker compose --env-file`. Later files override earlier ones, and `[]`
   * reads none. @default the `.env` next to the compose file
   */
  readonly envFiles?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * The stack's own copies of local files: the text of each, by its path relative to the Pulumi program's folder. A copy is
   * read instead of the local env file, secret or mounted file, which need not exist. Secret. @default {}
   */
  readonly storedFiles?: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /**
   * Environment variables for single services: the values by name, for each service's key in the compose file. They outrank the
   * service's `environment` and `env_file`, and are not interpolated. Secret. @default {}
   */
  readonly environment?: pulumi.Input<Record<string, pulumi.Input<Record<string, pulumi.Input<string>>>>>;
  /** The Compose profiles to activate. Services without a profile are always deployed. @default [] */
  readonly profiles?: pulumi.Input<pulumi.Input<string>[]>;
  /** Credentials for private registries. @default the SSH user's `docker login` on the manager */
  readonly registries?: pulumi.Input<pulumi.Input<RegistryLogin>[]>;
  /**
   * The contents of a Docker `config.json` with additional registry credentials, such as
   * `ContainerRegistryDockerCredentials` returns. Secret. @default none
   */
  readonly dockerConfig?: pulumi.Input<string>;
  /**
   * Enables image builds for services that have a `build` key. Builds run on the machine that runs Pulumi. Without it,
   * a service that has both `build` and a fixed `image` is refused, because its code would never be deployed. @default none
   */
  readonly build?: BuildOptions;
  /**
   * Change this string to look up the current image for each tag, such as `latest`. Services restart if their image has
   * changed. Changing it also rebuilds the stack's images, and reverts manual changes to its services. @default none
   */
  readonly redeploy?: pulumi.Input<string>;
  /**
   * Whether to remove services that are no longer in the compose file, once all other services are healthy. @default true
   */
  readonly prune?: boolean;
  /**
   * Whether to roll the stack back if a service fails. A rollback does not rerun one-offs, and
   * downgrades a database only if the failure is its own. @default true
   */
  readonly rollback?: boolean;
  /**
   * Whether a service with `x-ports` and no health check gets requests only once it responds, so that its old task can serve until
   * then. A release then also fails if a page turns into 400, 403 or 404, or loses most of its scripts and styles. A 500 gets
   * 10 seconds instead of a minute. A change restarts no task: it applies from each service's next version.
   * @default true
   */
  readonly readinessCheck?: boolean;
  /**
   * Seconds allowed for all services to become healthy, in total across all deployment stages: 10 to 86400. Waits such as
   * `stop_grace_period` are added to this limit. A rollback gets the same amount of time again. @default 600
   */
  readonly timeoutSeconds?: number;
  /**
   * Whether removing the stack also deletes its Docker volumes, with their data, on all active nodes. The nodes pull
   * `busybox:1.37` to do the deletion. If the cluster has `deletionProtection`, its `deleteData` must name each volume.
   * @default false
   */
  readonly removeVolumes?: boolean;
  /**
   * Name of a top-level `remote.Command` that deployed this stack before you switched to `SwarmStack`. Setting this lets you
   * remove that Command from your program without running its `delete` command. @default none
   */
  readonly formerCommand?: string;
}

/** Where a stack's built images are pushed. */
export interface BuildOptions {
  /**
   * `cluster`, which sends the images over SSH to the cluster's `imageStore`, or a registry's repository such as
   * `ghcr.io/team/shop`. That needs your local `docker login`, and a login for the nodes in `registries` or `dockerConfig`.
   * Each image is tagged with a hash of its content.
   */
  readonly repository: pulumi.Input<string>;
}

/**
 * The address and SSH login of a manager. The manager needs Python 3.9 or newer, and a user who is allowed to run `docker`,
 * either directly or with passwordless `sudo`.
 */
export interface ClusterAccess {
  /** The manager's IP address or hostname. */
  readonly host: pulumi.Input<string>;
  /** The manager's SSH port. @default 22 */
  readonly port?: pulumi.Input<number>;
  /** The SSH user. @default "root" */
  readonly user?: pulumi.Input<string>;
  /** The SSH private key, in OpenSSH or PEM format, without a passphrase. Stored as a secret. */
  readonly privateKey: pulumi.Input<string>;
  /** The manager's public host key, in OpenSSH format. @default none: the host key is not verified */
  readonly hostKey?: pulumi.Input<string>;
  /** A bastion host that SSH connects through. @default none */
  readonly proxy?: pulumi.Input<BastionAccess>;
}

/** The address and SSH login of a bastion host in front of a manager. */
export interface BastionAccess {
  /** The bastion's IP address or hostname. */
  readonly host: pulumi.Input<string>;
  /** The bastion's SSH port. @default 22 */
  readonly port?: pulumi.Input<number>;
  /** The SSH user on the bastion. @default "root" */
  readonly user?: pulumi.Input<string>;
  /** The SSH private key for the bastion. Stored as a secret. @default the key for the manager */
  readonly privateKey?: pulumi.Input<string>;
  /** The bastion's public host key, in OpenSSH format. @default none: the host key is not verified */
  readonly hostKey?: pulumi.Input<string>;
}

/** Credentials for a container registry. */
export interface RegistryLogin {
  /** The registry's host, as it appears at the start of image names: `ghcr.io`, `docker.io`. */
  readonly server: pulumi.Input<string>;
  /** A user who is allowed to pull the images. */
  readonly username: pulumi.Input<string>;
  /** Password or token. Stored as a secret. Nodes that are added later also pull images with it, so it should not expire. */
  readonly password: pulumi.Input<string>;
}

const BASTION = {
  host: required(string, "set the host's address"),
  port: number,
  ...all(string, "user", "privateKey", "hostKey"),
} satisfies Keys<BastionAccess>;
const ACCESS = {
  ...BASTION,
  privateKey: required(string, "set the SSH private key"),
  proxy: { ...keys(BASTION), acceptsOutput: true },
} satisfies Keys<ClusterAccess>;
const LOGIN = all(
  required(string, "a registry login needs a server, a username and a password"),
  "server",
  "username",
  "password",
) satisfies Keys<RegistryLogin>;

/** The validation schema for the arguments of a `SwarmStack`. */
export const STACK = {
  cluster: required({ ...keys(ACCESS), acceptsOutput: true }, "pass `cluster.access`"),
  compose: required(string, "set the path of the compose file"),
  ...all(list(string), "overrides", "envFiles", "profiles"),
  variables: names(anything),
  storedFiles: names(required({ ...string, isExact: true }, "pass the text of the file")),
  environment: names(names(required({ ...string, isExact: true }, "pass the value"))),
  registries: list({
    ...keys(LOGIN),
    acceptsOutput: true,
    hint: "a registry login needs a server, a username and a password; pass a `config.json` in `dockerConfig` instead",
  }),
  build: keys({
    repository: required(string, "set `cluster`, or an image repository such as `ghcr.io/team/shop`"),
  } satisfies Keys<BuildOptions>),
  ...all(string, "redeploy", "dockerConfig"),
  ...all(plain(boolean), "prune", "rollback", "readinessCheck", "removeVolumes"),
  timeoutSeconds: plain(number),
  ...all(plain(string), "name", "formerCommand"),
} satisfies Keys<SwarmStackArgs>;
