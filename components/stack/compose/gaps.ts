/**
 * A gap is the place in a text where a value is missing or cannot be read. It carries its reason along through merges and other
 * variables, and is a fault only if it reaches a service that is deployed.
 */

/** Returns the text that stands for a gap. It has none of the signs at which short forms are split. */
export const gap = (reason: string): string => `\0${Buffer.from(reason).toString("hex")}\0`;

export const hasGap = (text: string): boolean => text.includes("\0");

/** Returns the reasons of a text's gaps. */
export function gapsIn(text: string): string[] {
  if (!hasGap(text)) return [];
  const reasons = [...text.matchAll(/\0([\da-f]{20,})\0/g)].map(([, hex = ""]) =>
    Buffer.from(hex, "hex").toString(),
  );
  return reasons.length > 0
    ? [...new Set(reasons)]
    : ["has a NUL character, which no program takes; remove it"];
}

/** The one key of a list's item whose short form cannot be read. Its value has a gap. */
export const UNREADABLE = "\0";
