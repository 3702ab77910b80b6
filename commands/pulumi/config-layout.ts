/** Pulumi appends new keys, and fills an empty map on one line. Either would make two branches conflict. */
import { isCollection, parseDocument, visit } from "yaml";

/** The check for duplicate keys takes quadratic time, and Pulumi has already read the file. */
export const YAML_OPTIONS = { schema: "failsafe", uniqueKeys: false, logLevel: "error" } as const;

const COMMENT_LINES = String.raw`(?: *(?:#.*)?\n)*`;
const KEY_LINE = String.raw`[^\s#-][^#\n]*:(?: #.*)?\n`;
/** Matches a key with its encrypted value, and the comments above the key. */
const SECRET = String.raw`${COMMENT_LINES} +${KEY_LINE} +secure: [^\s&*|>]+(?: #.*)?\n`;
const DEEPER_KEY = String.raw`${COMMENT_LINES}\k<indent> +[^\s#]`;
const MAP_OF_SECRETS = `((?<indent> *)${KEY_LINE})((?:(?=${DEEPER_KEY})${SECRET})+)(?!${DEEPER_KEY})`;
/** Matches a multi-line value, whose text may look like a map of secrets. */
const BLOCK_SCALAR = String.raw`(?<outer> *)[^\s#].* [|>][\d+-]*(?: #.*)?\n(?:(?:\k<outer> .*| *)\n)*`;
const MAP_OR_SCALAR = new RegExp(`^(?:${MAP_OF_SECRETS}|${BLOCK_SCALAR})`, "gm");

const keyOf = (secret: string): string => /^ +["']?([^\s#].*?)["']?:\s/m.exec(secret)?.[1] ?? "";
const indentOf = (secret: string): string | undefined => /^ +(?=[^\s#])/m.exec(secret)?.[0];

/**
 * Returns a YAML text in which each map that contains only secrets is sorted by key, which avoids merge
 * conflicts. Moves lines instead of parsing, because parsing thousands of secrets is slow.
 */
export function withSortedSecrets(text: string): string {
  const lines = inBlockStyle(text.replaceAll("\r\n", "\n"));
  return lines.replaceAll(MAP_OR_SCALAR, (match, heading: string, _indent, body?: string) => {
    // A match without a body is a multi-line string, which must not change.
    if (body === undefined) return match;

    const secrets = [...body.matchAll(new RegExp(SECRET, "g"))].map(([secret]) => secret);
    const areSiblings = new Set(secrets.map(indentOf)).size === 1;
    return areSiblings ? heading + secrets.sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1)).join("") : match;
  });
}

/** Rewrites each one-line YAML collection that contains a secret in block style, with one key on each line. */
function inBlockStyle(text: string): string {
  if (!/\{\s*["']?secure\b/.test(text)) return text;

  const document = parseDocument(text, YAML_OPTIONS);
  visit(document, {
    Map(_, map, ancestors) {
      if (map.has("secure")) for (const outer of [map, ...ancestors].filter(isCollection)) outer.flow = false;
    },
  });
  return document.toString({ lineWidth: 0, flowCollectionPadding: false });
}
