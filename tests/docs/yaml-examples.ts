/** Finds the YAML examples of a stack's configuration in pages. */
import { parse } from "yaml";

import { fencesOf } from "../../tools/markdown";

/** The name of the tutorial's project, or of a clone, before a key. */
const PREFIX = /(?<=^\s*)(shop|digitalocean-swarm):(?=\w)/m;

/** An example, with its page and line. */
export interface Example {
  readonly place: string;
  readonly text: string;
}

/** Returns the examples of a page that have keys of the program. */
export function examplesIn(page: string, text: string): Example[] {
  return fencesOf(text)
    .filter(fence => fence.language === "yaml" && PREFIX.test(fence.text))
    .map(fence => ({ place: `${page}:${fence.line}`, text: fence.text }));
}

/** Returns the program's own keys in an example. */
export function keysOf(text: string): [string, unknown][] {
  const example = parse(text) as Record<string, unknown>;
  return Object.entries((example.config ?? example) as Record<string, unknown>)
    .filter(([key]) => PREFIX.test(key))
    .map(([key, value]) => [key.replace(PREFIX, ""), value]);
}
