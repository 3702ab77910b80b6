/**
 * Notices that the API token was replaced since the last update.
 *
 * Pulumi refreshes with the token in its state, so messages then advise `--run-program`. A deployment would store the
 * new token, but its preview is refused while no manager runs.
 */
import * as pulumi from "@pulumi/pulumi";

import { apiToken } from "../common/log";
import { lastApiTokens } from "../last-state/api-tokens";

/**
 * Makes this run's messages advise a refresh that uses the configured token, if the state has another token. A preview
 * does not store the new token, so the advice of a refused preview would otherwise fail with 401.
 */
export async function noteNewToken(): Promise<void> {
  const configured = pulumi.runtime.getConfig("digitalocean:token");
  const apiTokens = await lastApiTokens();
  apiToken().isNew = configured !== undefined && apiTokens.some(token => token !== configured);
}
