/** Asks whether a build's base images have `ONBUILD` instructions, which can read any file of its context. */
import { surroundings } from "../../../surroundings/surroundings";
import { hasLocalOnbuild, hasRemoteOnbuild, usesLocalImages } from "./buildx";
import { shortNameOf } from "./reads";

/** Of Docker's official images, only the variants with `onbuild` in their tags have such instructions. */
const isOfficialWithoutOnbuild = (image: string): boolean => !/\/|onbuild/.test(shortNameOf(image));

/** Asks about each image only once. */
export class BaseImages {
  private readonly answers = new Map<string, Promise<boolean>>();

  /**
   * Returns whether each of the images is known to have no `ONBUILD` instruction.
   * @param pulls - Whether the build pulls its base images, even if this machine has them.
   */
  public async arePlain(images: readonly string[], pulls: boolean): Promise<boolean> {
    const answers = images.map(image =>
      this.answers.getOrInsertComputed(`${image} ${pulls}`, () => isPlain(image, pulls)),
    );
    return (await Promise.all(answers)).every(Boolean);
  }
}

async function isPlain(image: string, pulls: boolean): Promise<boolean> {
  if (!surroundings().buildsImages) return isOfficialWithoutOnbuild(image);

  // An image that was built on this machine can have any name.
  const local = await hasLocalOnbuild(image);
  if (local) return false;
  if (isOfficialWithoutOnbuild(image)) return true;
  if (local === false && !pulls && (await usesLocalImages())) return true;
  return (await hasRemoteOnbuild(image)) === false;
}
