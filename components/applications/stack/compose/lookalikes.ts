/** Recognises the characters that web pages and word processors put in place of spaces and quotes. */
import { isTree } from "./tree";

export const NO_BREAK_SPACE = /[\u00a0\u2007\u202f]/;
export const HAS_NO_BREAK_SPACE =
  "has a no-break space, which looks like a space, but which YAML reads as text. Replace it with an ordinary space";
export const OPENING_CURLY_QUOTE = /^[“”„‘’]/;
export const HAS_CURLY_QUOTES =
  'has curly quotes, which YAML reads as text. Replace them with straight quotes (")';

/** Returns the cause of an error at a key path of a YAML document, if the last key or the value there has such a character. */
export function lookalikeAt(at: string, document: unknown): string | undefined {
  const text = textsAt(at, document).find(lookalikeIn);
  return text && lookalikeIn(text);
}

function lookalikeIn(text: string): string | undefined {
  if (OPENING_CURLY_QUOTE.test(text)) return HAS_CURLY_QUOTES;
  return NO_BREAK_SPACE.test(text) ? HAS_NO_BREAK_SPACE : undefined;
}

/** Returns the key at the end of a path, and the scalar that the path leads to. A short syntax may end the path early. */
function textsAt(at: string, value: unknown): string[] {
  if (typeof value === "string") return [value];
  if (Array.isArray(value)) {
    const [index, digits] = /^\[(\d+)\]/.exec(at) ?? [];
    return index ? textsAt(at.slice(index.length), value[Number(digits)]) : [];
  }

  // A key may itself contain a dot.
  const rest = at.replace(/^\./, "");
  const entry = Object.entries(isTree(value) ? value : {}).find(
    ([key]) => key !== "" && rest.startsWith(key) && /^[.[]?$/.test(rest.charAt(key.length)),
  );
  if (!entry) return [];
  const [key, child] = entry;
  return [...(key === rest ? [key] : []), ...textsAt(rest.slice(key.length), child)];
}
