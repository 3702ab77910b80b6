/** Chooses the tag of each image that a stack builds. */
import { createHash } from "node:crypto";

import type { SavedImages, StackHistory } from "../../../last-state/stacks";
import type { Build } from "../compose/translate/builds";
import { baselineOf, hasImage, hasNeverBegun } from "../preview/snapshot";
import { missingContentOf } from "./checkout";
import { FormerHashes } from "./former-hashes";
import { codeHashOf, sourceOf, tagOf } from "./hash";
import { BaseImages } from "./onbuild";
import { readsOf } from "./reads";
import type { ImageSources, SourceReader } from "./sources";

/** How the stack's `redeploy` acts on its builds. */
export interface Rebuild {
  /** The part of each tag that the changes of `redeploy` have given. */
  readonly salt: string;
  /** The salt of the last successful deployment. */
  readonly lastSalt: string;
  /** Whether the builds pull their base images. */
  readonly pulls: boolean;
}

/**
 * Each new value of `redeploy` is hashed together with the last salt, so that a former value never selects the images
 * of its time. Removing the setting keeps the images.
 */
export function rebuildOf(redeploy: string, history: StackHistory): Rebuild {
  const before = baselineOf(history)?.before;
  if (!before) return { salt: redeploy, lastSalt: redeploy, pulls: redeploy !== "" };

  // LEGACY: up to version 0.13.0, the salt was the value itself.
  const lastSalt = before.build_salt ?? before.redeploy ?? "";
  if (redeploy === "" || redeploy === before.redeploy) return { salt: lastSalt, lastSalt, pulls: false };

  const salt = createHash("sha256").update(`${lastSalt}\0${redeploy}`).digest("hex").slice(0, 16);
  return { salt, lastSalt, pulls: Object.keys(before.services).length > 0 };
}

export interface TaggedImage {
  /** The repository with the tag. */
  readonly image: string;
  /** See `Version.source` in nodes-program/src/release/record.py. */
  readonly source: string;
  readonly sources: ImageSources;
}

export interface TagSettings {
  readonly repository: string;
  readonly commit: string;
  readonly rebuild: Rebuild;
  readonly history: StackHistory;
}

/** Tags the images of one stack. */
export class Tagger {
  private readonly formerTags: Record<string, string>;
  private readonly formerCodeHashes: Record<string, string>;
  private readonly formerlyMissing: Set<string>;
  private hasUnknownBase: boolean;
  /** LEGACY: set during the first update after an upgrade from version 0.13.0 or earlier. */
  private readonly upgrade?: FormerHashes;
  private readonly baseImages = new BaseImages();

  public constructor(
    private readonly reader: SourceReader,
    private readonly settings: TagSettings,
  ) {
    const { history, commit, rebuild } = settings;
    const saved = history.savedMounts?.images;
    this.formerTags = { ...saved?.formerTags };
    this.formerCodeHashes = { ...saved?.formerCodeHashes };
    this.formerlyMissing = new Set(saved?.formerlyMissing);
    this.hasUnknownBase = saved?.hasUnknownBase ?? false;
    if (!saved && !hasNeverBegun(history))
      this.upgrade = new FormerHashes(reader, history, commit, rebuild.lastSalt, tag => this.isDeployed(tag));
  }

  /** What the next update needs to choose the same tags. It is complete once all images are tagged. */
  public get saved(): SavedImages {
    return {
      hasUnknownBase: this.hasUnknownBase,
      formerTags: Object.fromEntries(Object.entries(this.formerTags).sort()),
      formerCodeHashes: Object.fromEntries(Object.entries(this.formerCodeHashes).sort()),
      formerlyMissing: [...this.formerlyMissing].sort(),
    };
  }

  /** @throws A file system error if a file cannot be read. */
  public async tag(build: Build): Promise<TaggedImage> {
    const { repository, commit, rebuild } = this.settings;
    const sources = await this.sourcesOf(build);
    const codeHash = codeHashOf(build, sources.codeHash, commit);

    const former = this.upgrade?.of(build, sources);
    if (former?.codeHash) this.formerCodeHashes[codeHash] = former.codeHash;
    if (former?.tag) {
      this.formerTags[tagOf(build, sources.hash, rebuild.lastSalt)] = former.tag;
      for (const { subject } of missingContentOf(build, sources)) this.formerlyMissing.add(subject);
    }

    return {
      image: `${repository}:${this.tagOf(build, sources, rebuild.salt)}`,
      source: sourceOf(this.formerCodeHashes[codeHash] ?? codeHash, rebuild.salt),
      sources,
    };
  }

  /**
   * Returns the sources that the Dockerfile names, or the whole context if a base image may read more. An unchanged
   * image keeps the decision of its build, so that it needs neither Docker nor a registry.
   */
  private async sourcesOf(build: Build): Promise<ImageSources> {
    const { lastSalt, pulls } = this.settings.rebuild;
    const isUnchanged = (sources: ImageSources) => this.isDeployed(this.tagOf(build, sources, lastSalt));

    const named = this.reader.sourcesOf(build);
    if (named.isWholeContext || isUnchanged(named)) return named;
    const whole = () => this.reader.wholeContextOf(build);
    if (this.hasUnknownBase && isUnchanged(whole())) return whole();

    if (await this.baseImages.arePlain(readsOf(build).images, pulls || build.options.includes("--pull")))
      return named;
    this.hasUnknownBase = true;
    return whole();
  }

  /** LEGACY: sources that are unchanged since the upgrade keep the tag that version 0.13.0 gave them. */
  private tagOf(build: Build, { hash }: ImageSources, salt: string): string {
    const tag = tagOf(build, hash, salt);
    return this.formerTags[tag] ?? tag;
  }

  private isDeployed(tag: string): boolean {
    return hasImage(this.settings.history, `${this.settings.repository}:${tag}`);
  }
}
