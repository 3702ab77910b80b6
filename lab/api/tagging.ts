/** Checks the names of tags, and finds and creates tags. */
import { unprocessable } from "./errors";
import type { TagRecord } from "./records";
import type { Store } from "./store";

/** DigitalOcean's rule for a tag's name. */
const TAG_NAME = /^[a-zA-Z0-9_:-]{1,255}$/;

/** Finds a tag by its name, ignoring case. No two tags differ only in case. */
function findTag(store: Store, name: string): TagRecord | undefined {
  const wanted = name.toLowerCase();
  return store.tags.get(name) ?? store.tags.all().find(tag => tag.name.toLowerCase() === wanted);
}

/** Checks a tag's name. @throws 422 if it is invalid. */
export function checkTagName(name: string): void {
  if (!TAG_NAME.test(name)) {
    throw unprocessable(
      "Tag name is invalid: up to 255 letters, numbers, colons, dashes and underscores are allowed.",
    );
  }
}

/**
 * Returns the tag with this name, and creates it if there is none. DigitalOcean does the same when a droplet is created with a
 * new tag. An existing tag keeps its capitalization.
 * @throws 422 if the name is invalid.
 */
export function ensureTag(store: Store, name: string): TagRecord {
  checkTagName(name);
  const found = findTag(store, name);
  if (found !== undefined) return found;
  const tag: TagRecord = { name };
  store.tags.put(tag);
  store.changed();
  return tag;
}

/**
 * Returns the names of existing tags, without duplicates. Case matters here, as DigitalOcean documents.
 * @throws 422 if a name is invalid, or a tag does not exist.
 */
export function requireTags(store: Store, names: readonly string[]): string[] {
  const found = names.map(name => {
    checkTagName(name);
    if (store.tags.get(name) === undefined) throw unprocessable(`tag ${name} does not exist`);
    return name;
  });
  return [...new Set(found)];
}
