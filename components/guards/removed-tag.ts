/**
 * Restores the cluster's tag on droplets from which it was removed outside of Pulumi, because the firewall protects only
 * droplets with that tag. The provider would restore the tag only after a refresh, so this file calls the API itself.
 */
import type * as digitalocean from "@pulumi/digitalocean";
import * as pulumi from "@pulumi/pulumi";

import { type AccountDroplet, removedTagMessage } from "../account/checks";
import type { ExistingCluster } from "../account/existing-cluster";
import { API_URL, loginFrom } from "../account/token";
import { providerOf } from "../common/engine-resources";
import { reasonOf } from "../common/errors";
import { log } from "../common/log";
import { isStartedByCli } from "../surroundings/engine";

const TIMEOUT_MS = 30_000;
const REFRESH_ADVICE = "`pulumi up --refresh` restores the tag";

/** Never fails the update: the droplets are already exposed, and the update may be a hotfix. */
export async function restoreRemovedTag(
  resource: digitalocean.Tag,
  existingCluster: ExistingCluster,
): Promise<void> {
  const { tag, droplets: saved } = existingCluster.last;
  const ids = new Set([...saved.values()].map(({ id }) => id));
  const untagged = existingCluster
    .droplets()
    .filter(({ id, tags }) => ids.has(id) && !tags.includes(tag ?? ""));
  if (tag === undefined || untagged.length === 0) return;

  const problem = removedTagMessage(
    tag,
    untagged.map(({ name }) => name),
  );
  void log.warn(`${problem}. ${await tryToRestore(resource, tag, untagged)}`);
}

/** Returns a sentence that says what was done, or what the user must do. */
async function tryToRestore(
  resource: digitalocean.Tag,
  tag: string,
  droplets: readonly AccountDroplet[],
): Promise<string> {
  // The program knows the token of the default provider only, and only if both have the same environment.
  const { token, endpoint = API_URL } = loginFrom(key => pulumi.runtime.getConfig(key), process.env);
  if (!token || !isStartedByCli() || !(await providerOf(resource))?.isDefault) return REFRESH_ADVICE;
  if (pulumi.runtime.isDryRun()) return "This `up` restores the tag";

  try {
    const resources = droplets.map(({ id }) => ({ resource_id: id, resource_type: "droplet" }));
    const { ok, status } = await fetch(new URL(`/v2/tags/${encodeURIComponent(tag)}/resources`, endpoint), {
      method: "POST",
      headers: { authorization: `Bearer ${token.trim()}`, "content-type": "application/json" },
      body: JSON.stringify({ resources }),
      signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    return ok ? "The tag was restored" : `DigitalOcean refused to restore it (${status}). ${REFRESH_ADVICE}`;
  } catch (error) {
    // An error about an invalid header quotes the header.
    return `It could not be restored (${reasonOf(error).replaceAll(token.trim(), "[secret]")}). ${REFRESH_ADVICE}`;
  }
}
