/** Chooses the tag of each image that a stack builds. */
import type { SavedImages, StackHistory } from "../../../last-state/stacks";
import type { Build } from "../compose/translate/builds";
import { baselineOf, hasImage, hasNeverBegun } from "../preview/snapshot";
import { missingContentOf } from "./checkout";
import { FormerHashes } from "./former-hashes";
import { codeHashOf, shortHash, sourceOf, tagOf } from "./hash";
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
 * of its time. Removing the setting keeps the built images.
 */
export function rebuildOf(redeploy: string, history: StackHistory): Rebuild {
  const before = baselineOf(history)?.before;
  if (!before) return { salt: redeploy, lastSalt: redeploy, pulls: redeploy !== "" };

  // LEGACY: up to version 0.13.0, the salt was the value itself.
  const lastSalt = before.build_salt ?? before.redeploy ?? "";
  if (redeploy === "" || redeploy === before.redeploy) return { salt: lastSalt, lastSalt, pulls: false };

  const salt = shortHash(`${lastSalt}\0${redeploy}`);
  return { salt, lastSalt, pulls: Object.keys(before.services).length > 0 };
}

export interface TaggedImage {
  /** The repository with the tag. */
  readonly image: string;
  /** See `Version.source` in nodes-program/src/release/record.py. */
  readonly source: string;
  readonly sources: ImageSources;
  /** Whether the last successful deployment had an image of the same sources. */
  readonly isUnchanged: boolean;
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
  /** LEGACY: set while the last successful deployment is one of version 0.13.0 or earlier. */
  private readonly upgrade?: FormerHashes;
  public readonly baseImages: BaseImages;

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
    this.baseImages = new BaseImages(new Set(saved?.plainBases));
    if (!hasNeverBegun(history) && baselineOf(history)?.before.build_salt === undefined)
      this.upgrade = new FormerHashes(reader, history, commit, rebuild.lastSalt, tag => this.isDeployed(tag));
  }

  /** What the next update needs to choose the same tags. It is complete once all images are tagged. */
  public get saved(): SavedImages {
    return {
      hasUnknownBase: this.hasUnknownBase,
      plainBases: [...this.baseImages.plain].sort(),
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

    const lastTag = tagOf(build, sources.hash, rebuild.lastSalt);
    const former = lastTag in this.formerTags ? undefined : this.upgrade?.of(build, sources);
    if (former?.codeHash) this.formerCodeHashes[codeHash] ??= former.codeHash;
    if (former?.tag) this.formerTags[lastTag] = former.tag;
    for (const { names, subject } of former?.edited ? missingContentOf(build, sources) : [])
      if (!names.some(name => former?.edited?.includes(name))) this.formerlyMissing.add(subject);

    return {
      image: `${repository}:${this.tagOf(build, sources, rebuild.salt)}`,
      source: sourceOf(this.formerCodeHashes[codeHash] ?? codeHash, rebuild.salt),
      sources,
      isUnchanged: this.isUnchanged(build, sources),
    };
  }

  /**
   * Returns the sources that the Dockerfile names, or the whole context if a base image may read more. An unchanged
   * image keeps the decision of its build, so that it needs neither Docker nor a registry.
   */
  private async sourcesOf(build: Build): Promise<ImageSources> {
    const { pulls } = this.settings.rebuild;
    const named = this.reader.sourcesOf(build);
    if (named.isWholeContext || this.isUnchanged(build, named)) return named;
    const whole = () => this.reader.wholeContextOf(build);
    if (this.hasUnknownBase && this.isUnchanged(build, whole())) return whole();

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

  private isUnchanged(build: Build, sources: ImageSources): boolean {
    return this.isDeployed(this.tagOf(build, sources, this.settings.rebuild.lastSalt));
  }

  private isDeployed(tag: string): boolean {
    return hasImage(this.settings.history, `${this.settings.repository}:${tag}`);
  }
}
