import type * as pulumi from "@pulumi/pulumi";

import {
  all,
  anything,
  type Keys,
  keys,
  list,
  names,
  needed,
  now,
  number,
  text,
  truth,
} from "../common/kinds";

/**
 * Arguments of `SwarmStack`. A change of any of them but `removeVolumes` and `formerCommand` deploys the stack again. Only
 * services whose settings differ restart.
 */
export interface SwarmStackArgs {
  /** The swarm: `cluster.access`, `clusterFromStack(reference).access`, or the login of any swarm's manager. */
  readonly cluster: pulumi.Input<ClusterAccess>;
  /**
   * The stack's name in the swarm, with which the names of its services and volumes begin: letters, digits, "-" and "_", at most
   * 40. Set it to the old name if you rename the `SwarmStack` in your program. @default the name of the `SwarmStack`
   */
  readonly name?: string;
  /** Path of the compose file, from the program's folder. A value of several lines, or in JSON, is the file's text. */
  readonly compose: pulumi.Input<string>;
  /** Further compose files, each merged over those before it, as by `docker compose --file`. @default [] */
  readonly overrides?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Values for `${NAME}` in the files. They may be secret. They win over a `.env` beside the compose file. The environment of
   * `pulumi` is not read. @default {}
   */
  readonly variables?: pulumi.Input<Record<string, pulumi.Input<string>>>;
  /** Profiles whose services are deployed, beside the services that have no profile. @default [] */
  readonly profiles?: pulumi.Input<pulumi.Input<string>[]>;
  /** Logins of private registries. @default the logins that the user has on the manager */
  readonly registries?: pulumi.Input<pulumi.Input<RegistryLogin>[]>;
  /** The text of a Docker `config.json` with further logins, as `ContainerRegistryDockerCredentials` gives it. Secret. @default none */
  readonly dockerConfig?: pulumi.Input<string>;
  /** Builds the images of services that have a `build`, on this machine. @default none: `build` is left out */
  readonly build?: BuildOptions;
  /**
   * Change this word to look up all tags again, such as `latest`. Services restart if their image has changed. It
   * also builds images anew, and undoes changes that were made by hand. @default none
   */
  readonly redeploy?: pulumi.Input<string>;
  /** Whether services that have left the file are removed, once all others are healthy. @default true */
  readonly prune?: boolean;
  /** Whether the stack is rolled back if a service fails. No one-off runs again, and no database is downgraded. @default true */
  readonly rollback?: boolean;
  /**
   * Seconds that the services have to become healthy, in all stages together: 10 to 86400. Waits such as `stop_grace_period` come on
   * top. A rollback has as many again. @default 600
   */
  readonly timeoutSeconds?: number;
  /**
   * Whether removing the stack deletes its Docker volumes, with their data, on all active nodes. They pull `busybox:1.37` for it.
   * @default false
   */
  readonly removeVolumes?: boolean;
  /**
   * Name of a `remote.Command` without a parent that has deployed this stack so far. Its `delete` does not run when you take it
   * out of the program. @default none
   */
  readonly formerCommand?: string;
}

/** Where the images of a stack go. */
export interface BuildOptions {
  /**
   * A repository outside the swarm, such as `registry.digitalocean.com/team/shop`. Each image is pushed there with the `docker login` of
   * this machine, under a hash of its content. The nodes pull it with `registries` or `dockerConfig`.
   */
  readonly repository: pulumi.Input<string>;
}

/** Address and login of a manager. It needs Python 3.9 or newer, and a user who may run `docker`. */
export interface ClusterAccess {
  /** Its address or hostname. */
  readonly host: pulumi.Input<string>;
  /** Its port for SSH. @default 22 */
  readonly port?: pulumi.Input<number>;
  /** User who logs in. @default "root" */
  readonly user?: pulumi.Input<string>;
  /** Private key, in OpenSSH's or PEM form, without a passphrase. Kept as a secret. */
  readonly privateKey: pulumi.Input<string>;
  /** OpenSSH public key by which the manager is verified. @default none: it is not verified */
  readonly hostKey?: pulumi.Input<string>;
  /** A bastion that SSH goes through. @default none */
  readonly proxy?: pulumi.Input<BastionAccess>;
}

/** Address and login of a bastion in front of a manager. */
export interface BastionAccess {
  /** Its address or hostname. */
  readonly host: pulumi.Input<string>;
  /** Its port for SSH. @default 22 */
  readonly port?: pulumi.Input<number>;
  /** User who logs in there. @default "root" */
  readonly user?: pulumi.Input<string>;
  /** Private key of that user. Kept as a secret. @default the key for the manager */
  readonly privateKey?: pulumi.Input<string>;
  /** OpenSSH public key by which the bastion is verified. @default none: it is not verified */
  readonly hostKey?: pulumi.Input<string>;
}

/** The login of a registry. */
export interface RegistryLogin {
  /** The registry as the names of its images begin: `ghcr.io`, `docker.io`. */
  readonly server: pulumi.Input<string>;
  /** User who may pull the images. */
  readonly username: pulumi.Input<string>;
  /** Password or token. Kept as a secret. New nodes pull with it, too, so it should not expire. */
  readonly password: pulumi.Input<string>;
}

const BASTION = {
  host: needed(text, "name its address"),
  port: number,
  ...all(text, "user", "privateKey", "hostKey"),
} satisfies Keys<BastionAccess>;
const ACCESS = {
  ...BASTION,
  privateKey: needed(text, "give the key for SSH"),
  proxy: { ...keys(BASTION), isLate: true },
} satisfies Keys<ClusterAccess>;
const LOGIN = all(
  needed(text, "a login has a server, a username and a password"),
  "server",
  "username",
  "password",
) satisfies Keys<RegistryLogin>;

/** The arguments of a `SwarmStack`. */
export const STACK = {
  cluster: needed({ ...keys(ACCESS), isLate: true }, "give `cluster.access`"),
  compose: needed(text, "name the compose file"),
  ...all(list(text), "overrides", "profiles"),
  variables: names(anything),
  registries: list({
    ...keys(LOGIN),
    isLate: true,
    hint: "it takes a server, a username and a password; a `config.json` belongs into `dockerConfig`",
  }),
  build: keys({
    repository: needed(text, "name one such as `ghcr.io/team/shop`"),
  } satisfies Keys<BuildOptions>),
  ...all(text, "redeploy", "dockerConfig"),
  ...all(now(truth), "prune", "rollback", "removeVolumes"),
  timeoutSeconds: now(number),
  ...all(now(text), "name", "formerCommand"),
} satisfies Keys<SwarmStackArgs>;
