/** Asks whether a build's base images have `ONBUILD` instructions, which can read any file of its context. */
import { surroundings } from "../../../surroundings/surroundings";
import { hasLocalOnbuild, hasRemoteOnbuild, usesLocalImages } from "./buildx";
import { shortNameOf } from "./reads";

/** Of Docker's official images, only the variants with `onbuild` in their tags have such instructions. */
const isOfficialWithoutOnbuild = (image: string): boolean => !/\/|onbuild/.test(shortNameOf(image));

/** Asks about each image only once. */
export class BaseImages {
  /** The images that have given no answer, and have never been seen without `ONBUILD`. */
  public readonly unanswered = new Set<string>();
  private readonly answers = new Map<string, Promise<boolean | undefined>>();

  /** @param plain - The images that had no `ONBUILD` when they last answered. The class keeps this set up to date. */
  public constructor(public readonly plain: Set<string>) {}

  /**
   * Returns whether each of the images is known to have no `ONBUILD` instruction.
   * @param pulls - Whether the build pulls its base images, even if this machine has them.
   */
  public async arePlain(images: readonly string[], pulls: boolean): Promise<boolean> {
    const results = images.map(async image => {
      const answer = await this.answers.getOrInsertComputed(`${image} ${pulls}`, () =>
        hasOnbuild(image, pulls),
      );
      if (answer === true) this.plain.delete(image);
      else if (answer === false) this.plain.add(image);
      else if (!this.plain.has(image)) this.unanswered.add(image);
      return answer === undefined ? this.plain.has(image) : !answer;
    });
    return (await Promise.all(results)).every(Boolean);
  }
}

/** Returns `undefined` if there is no answer. */
async function hasOnbuild(image: string, pulls: boolean): Promise<boolean | undefined> {
  // An image that was built on this machine can have any name.
  const { buildsImages } = surroundings();
  const local = buildsImages ? await hasLocalOnbuild(image) : undefined;
  if (local) return true;
  if (isOfficialWithoutOnbuild(image)) return false;
  if (local === false && !pulls && (await usesLocalImages())) return false;
  return buildsImages ? hasRemoteOnbuild(image) : undefined;
}
