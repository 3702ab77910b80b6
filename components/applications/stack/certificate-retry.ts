/** Asks the proxy for its missing certificates. Between deployments, a timer of the first manager does that. */
import type * as pulumi from "@pulumi/pulumi";

import { log } from "../../common/log";
import type { Login } from "../../ssh/remote-program";
import { runModuleOn } from "../../swarm/membership/ask-managers";

/** The script may wait for the timer's turn, and each of the two may wait for a restart of the proxy. */
const SECONDS = 180;

/** The output of nodes-program/src/retry_certificates.py. */
export interface CertificateRetry {
  readonly hasBalancer?: boolean;
  /** Whether the proxy has just been restarted, to renew a certificate that has expired or nearly so. */
  readonly isRenewing: boolean;
}

/** Makes the proxy order its missing certificates now. Warns and returns `undefined` if that fails. */
export async function retryCertificates(
  login: Login,
  parent: pulumi.Resource,
): Promise<CertificateRetry | undefined> {
  const manager = { name: "the control endpoint", login };
  const result = await runModuleOn<CertificateRetry>(manager, "retry_certificates", {}, SECONDS, 1);
  if ("reason" in result) {
    void log.warn(
      `the proxy could not be asked to order missing certificates now (${result.reason}). The next \`pulumi up\` asks again`,
      parent,
    );
    return undefined;
  }

  if (result.response.isRenewing)
    void log.info("the proxy was restarted to renew a certificate that has expired or nearly so", parent);
  return result.response;
}
