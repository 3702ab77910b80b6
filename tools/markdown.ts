/** Reads Markdown pages, for the tests of the documentation. */

/** A block of code. */
export interface Fence {
  /** Its first word, such as `yaml`. */
  readonly language: string;
  /** The rest of its first line. */
  readonly info: string;
  readonly text: string;
  /** Line of the page on which it begins, counted from 1. */
  readonly line: number;
  /** The last heading above it. */
  readonly heading: string;
}

/** Returns all blocks of code, also those in lists, without their indentation. */
export function fencesOf(page: string): Fence[] {
  return [...page.matchAll(/^( *)```([\w-]*) ?(.*)\n([^]*?)^\1```$/gm)].map(
    ([, indent = "", language = "", info = "", text = ""], i, all) => ({
      language,
      info: info.trim(),
      text: text.replaceAll(new RegExp(`^${indent}`, "gm"), ""),
      line: page.slice(0, all[i]?.index).split("\n").length,
      heading:
        proseOf(page.slice(0, all[i]?.index))
          .match(/(?<=^#+ ).*/gm)
          ?.at(-1) ?? "",
    }),
  );
}

/** Returns a page without its blocks of code. */
function proseOf(page: string): string {
  return page.replaceAll(/^( *)```[^]*?^\1```$/gm, "");
}

/** Returns the anchor of a heading, as GitHub makes it. */
export function anchorOf(heading: string): string {
  return heading
    .trim()
    .toLowerCase()
    .replaceAll(/[^\p{Letter}\p{Number}\p{Mark}\p{Connector_Punctuation} -]/gu, "")
    .replaceAll(" ", "-");
}

/** Returns the anchors of all headings. A repeated anchor gets a number. */
export function anchorsOf(page: string): string[] {
  const seen = new Map<string, number>();
  return [...proseOf(page).matchAll(/^#{1,6} (.+)$/gm)].map(([, heading = ""]) => {
    const anchor = anchorOf(heading.replaceAll(/\[([^\]]*)\]\([^)]*\)/g, "$1"));
    const times = seen.get(anchor) ?? 0;
    seen.set(anchor, times + 1);
    return times === 0 ? anchor : `${anchor}-${times}`;
  });
}

/** Returns the targets of all links and pictures. */
export function linksOf(page: string): string[] {
  const prose = proseOf(page).replaceAll(/`[^`\n]*`/g, "");
  return [...prose.matchAll(/\]\(([^)\s]+)\)/g)].map(([, target = ""]) => target);
}
