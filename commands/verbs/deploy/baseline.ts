/**
 * Caches the hashes of the settings, the state and the resources after a complete, successful update. While all three stay the same,
 * only a release can change anything. Without the cache, `deploy` runs a preview.
 *
 * `deploy` compares the hash of the settings before it starts Pulumi. The program compares the hash of the state under
 * Pulumi's lock, and the hash of all that it registers for the skipped resources. That third hash covers any lookup in
 * the account without naming the lookup.
 *
 * The cache is on the user's machine. Reading the hashes from the state would need another Pulumi process, and a
 * targeted update would overwrite an output while changes are still pending.
 */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import { cachePath } from "../../../components/common/cache";
import { clusterHash, isOfRelease } from "../../../components/last-state/cluster-hash";
import type { ExportedState } from "../../../components/last-state/state";
import { announcedStack, report } from "../../common/print";
import { messageOf } from "../../common/process";
import { pulumi, type Source } from "../../pulumi/cli";

const fileOf = ({ stack = "" }: Source): string => cachePath("updates", process.cwd(), stack);

/** The hashes of the last full update. */
export interface Baseline {
  /** Pulumi's state after that update. */
  readonly state: string;
  /** The resources that the program has registered, without the releases. */
  readonly resources: string;
}

/** Returns the hashes that these settings have produced, if the cache has those hashes. */
export function readBaseline(source: Source, settings: string): Baseline | undefined {
  const cached = existsSync(fileOf(source)) ? readFileSync(fileOf(source), "utf8") : "";
  const [savedSettings, state, resources] = cached.split(" ");
  return savedSettings === settings && state && resources ? { state, resources } : undefined;
}

export function discardHashes(source: Source): void {
  if (existsSync(fileOf(source))) rmSync(fileOf(source), { force: true });
}

/**
 * Caches the hashes of the settings, the resources and Pulumi's state, so that the next `deploy` can skip its preview.
 * Call it after a successful update without targets.
 * @param settings - The hash of the settings.
 * @param resources - The hash of the resources that the update has registered.
 */
export async function cacheHashes(source: Source, settings: string, resources: string): Promise<void> {
  if (readBaseline(source, settings)?.resources === resources) return;

  try {
    discardHashes(source);
    const exported = await pulumi(source, ["stack", "export"]);
    const { deployment } = JSON.parse(exported) as { deployment: ExportedState };
    const stateHash = clusterHash(deployment);
    // Cache nothing if no Docker stack is deployed: only a stack's deployment prompts without a preview.
    if (!stateHash || !deployment.resources?.some(({ urn }) => isOfRelease(urn))) return;
    // The user may have selected another Pulumi stack during the update.
    // The third field of a URN is the name of its Pulumi stack.
    if (announcedStack() && announcedStack() !== deployment.resources[0]?.urn.split(":")[2]) return;

    mkdirSync(path.dirname(fileOf(source)), { recursive: true, mode: 0o700 });
    writeFileSync(fileOf(source), `${settings} ${stateHash} ${resources}`);
  } catch (error) {
    report(`note: the next \`deploy\` runs a preview, because its cache was not saved: ${messageOf(error)}`);
  }
}
