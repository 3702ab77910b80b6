/** Holds the argument `storedFiles`: the stack's own copies of local files. */
import * as path from "node:path";

import type { LookUp } from "./variables";

export class StoredFiles {
  /** The absolute paths of the copies that the stack has read. */
  public readonly used = new Set<string>();
  /** Those of them that a container or a build gets as a file. */
  public readonly mounted = new Set<string>();
  /** Maps each absolute path to its key in `storedFiles`. */
  public readonly keys: ReadonlyMap<string, string>;
  private readonly resolvedKeys = new Map<string, string | undefined>();

  /** @param replacementOf - Returns the stack variable that replaces the line of that name in a stored env file. */
  public constructor(
    private readonly texts: Readonly<Record<string, string>> = {},
    public readonly replacementOf: LookUp = () => undefined,
  ) {
    this.keys = new Map(Object.keys(texts).map(key => [path.resolve(key), key]));
  }

  /** Returns a file's key in `storedFiles`. The result is cached, because each line of an env file needs it. */
  public keyOf(file: string): string | undefined {
    if (!this.resolvedKeys.has(file)) this.resolvedKeys.set(file, this.keys.get(path.resolve(file)));
    return this.resolvedKeys.get(file);
  }

  public has(file: string): boolean {
    return this.keyOf(file) !== undefined;
  }

  /** Returns the copy of a file, or `undefined` if the file is not stored. */
  public read(file: string): string | undefined {
    const key = this.keyOf(file);
    if (key === undefined) return undefined;

    this.used.add(path.resolve(file));
    return this.texts[key];
  }

  /** Returns the property path of a copy, such as `storedFiles["../.env"]`. */
  public settingOf(file: string): string {
    return `storedFiles[${JSON.stringify(this.keyOf(file))}]`;
  }
}
