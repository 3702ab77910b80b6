/**
 * Logs in to the manager while Pulumi updates the cluster, because each login takes about a dozen round trips. These
 * logins upload nothing and change no service. If an early login fails, the release logs in again.
 */
import * as pulumi from "@pulumi/pulumi";

import { isRunByDeploy } from "../../common/log";
import { known } from "../../common/run";
import type { Login } from "../../ssh/remote-program";
import { surroundings } from "../../surroundings/surroundings";
import type { EarlyStore } from "./build/store";
import type { Upload } from "./build/upload";
import type { StackContext } from "./context";
import { type ScriptCheck, startScriptCheck } from "./script-check";

export interface EarlyLogins {
  readonly store?: EarlyStore;
  readonly scripts?: ScriptCheck;
}

/** Starts the logins with the last deployment's connection, which is known before Pulumi has checked the cluster. */
export async function logInEarly({ name, history }: StackContext, upload?: Upload): Promise<EarlyLogins> {
  const { login } = await history;
  if (!login || !surroundings().makesOptionalRequests || pulumi.runtime.isDryRun()) return {};

  // `pulumi up --plan` must do what its preview has shown, so only the CLI's `deploy` may skip the scripts' upload.
  return {
    store: upload?.logInEarly(login),
    scripts: isRunByDeploy() ? startScriptCheck(name, login) : undefined,
  };
}

/** Returns the early logins if they have reached the manager that gets this deployment, and otherwise no logins. */
export async function usableLogins(context: StackContext, early: EarlyLogins): Promise<EarlyLogins> {
  if (!early.store && !early.scripts) return {};

  const { login: last, managerId } = await context.history;
  const login = await known(context.connection);
  if (!login || !last || targetOf(login) !== targetOf(last)) return {};

  // The control endpoint keeps its address when it moves to another manager, and an open connection may not notice.
  const { cluster } = context;
  return !cluster || (await known(cluster.infrastructure.firstManagerId)) === managerId ? early : {};
}

export function closeLogins({ store, scripts }: EarlyLogins): void {
  store?.close();
  scripts?.close();
}

const targetOf = ({ host, port = 22, user = "root", hostKey, proxy }: Login): string =>
  JSON.stringify([host, port, user, hostKey, proxy?.host]);
