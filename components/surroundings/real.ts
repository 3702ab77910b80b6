import { spawnSync } from "node:child_process";

import type * as pulumi from "@pulumi/pulumi";

import { Account } from "../account/account";
import type { ValidationError } from "../common/errors";
import { accountKeyErrors, keyErrors, type KnownKeys } from "../ssh/keys";
import { machineErrors } from "../ssh/machine";
import { hasEngine } from "./mocked";

/** What a program relies on besides its resources: the DigitalOcean account, and the machine that runs the program. */
export interface Surroundings {
  /** @param opts - Invoke options whose `parent` selects the provider, and with it the account. */
  account(opts: pulumi.InvokeOptions): Account;
  /** Whether an address that a droplet's outputs lack may still appear in the account. */
  readonly reportsAddressesLate: boolean;
  /** Whether the account tells the host names in a certificate that the user has uploaded. */
  readonly knowsCertificates: boolean;
  /** Validates SSH keys that other resources have returned. */
  keyErrors(keys: KnownKeys): ValidationError[];
  /** Looks up `existingKey` in the account, and checks that it belongs to `privateKey`. */
  existingKey(
    keys: KnownKeys,
    opts: pulumi.InvokeOptions,
  ): Promise<{ fingerprint: string; errors: ValidationError[] }>;

  /** Returns the reasons why this machine could not set up nodes. */
  machineErrors(): ValidationError[];
  /** Returns whether this machine has OpenSSH's client. */
  hasSsh(): boolean;
  /** Whether the hosts exist, so that the program can log in to them. */
  readonly reachesHosts: boolean;
  /**
   * Whether the program makes the requests that no resource needs: early logins, an early check of Docker, a preview's
   * queries of the manager, and checks of URLs and name servers.
   */
  readonly makesOptionalRequests: boolean;
  /** Whether this machine builds the images of a stack. If not, the images only get their names. */
  readonly buildsImages: boolean;
}

/** The surroundings of a preview or an update. */
export const REAL: Surroundings = {
  account: opts => new Account(opts),
  reportsAddressesLate: true,
  knowsCertificates: true,
  keyErrors,
  async existingKey(keys, opts) {
    const key = await new Account(opts).sshKey(String(keys.existingKey));
    return { fingerprint: key?.fingerprint ?? "", errors: accountKeyErrors(keys, key?.publicKey) };
  },

  machineErrors,
  hasSsh: () => !spawnSync("ssh", ["-V"], { env: process.env, timeout: 30_000 }).error,
  reachesHosts: true,
  // This repository's own mocks get these surroundings too, and have no engine.
  get makesOptionalRequests() {
    return hasEngine();
  },
  buildsImages: true,
};
