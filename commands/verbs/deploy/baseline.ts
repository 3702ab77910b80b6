/**
 * Caches the hashes of the settings and of the state after a complete, successful update. While both hashes stay the same,
 * only a release can change anything. Without the cache, `deploy` runs a preview.
 */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";

import { cachePath } from "../../../components/common/cache";
import { clusterHash, isOfRelease } from "../../../components/last-state/cluster-hash";
import type { ExportedState } from "../../../components/last-state/state";
import { report } from "../../common/print";
import { messageOf } from "../../common/process";
import { pulumi, type Source } from "../../pulumi/cli";
import { settingsHash } from "./settings-hash";

export class Baseline {
  /** The hash of the state that the current settings have produced, if that is known. */
  public stateHash?: string;
  private readonly settings = settingsHash();
  private readonly file: string;

  public constructor(private readonly source: Source) {
    this.file = cachePath("updates", process.cwd(), source.stack ?? "");
    const [settings, state] = existsSync(this.file) ? readFileSync(this.file, "utf8").split(" ") : [];
    if (settings === this.settings) this.stateHash = state;
  }

  public discard(): void {
    this.stateHash = undefined;
    if (existsSync(this.file)) rmSync(this.file, { force: true });
  }

  /** Call this after a successful update without targets. */
  public async save(): Promise<void> {
    if (!this.settings || this.stateHash || this.settings !== settingsHash()) return;

    try {
      this.discard();
      const { deployment } = JSON.parse(await pulumi(this.source, ["stack", "export"])) as {
        deployment: ExportedState;
      };
      const state = clusterHash(deployment);
      // Only a stack asks the question.
      if (!state || !deployment.resources?.some(({ urn }) => isOfRelease(urn))) return;

      mkdirSync(path.dirname(this.file), { recursive: true, mode: 0o700 });
      writeFileSync(this.file, `${this.settings} ${state}`);
    } catch (error) {
      report(
        `note: the next \`deploy\` runs a preview, because ${this.file} was not saved: ${messageOf(error)}`,
      );
    }
  }
}
