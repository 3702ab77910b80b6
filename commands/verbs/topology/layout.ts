/** Arranges blocks of SVG beside and below one another. All sizes are in pixels. */

/** Something that can be drawn and has a size. */
export interface Block {
  readonly width: number;
  /** The minimum height of the block. */
  readonly height: number;
  /** Draws the block with its upper left corner at 0, 0. `height` is the height of the block's row. */
  readonly draw: (height: number) => string;
}

/** Puts blocks beside one another, and begins a new row if there is no more room. */
export function flow(blocks: readonly Block[], width: number, gap: number): Block {
  const rows: Block[][] = [];
  let used = Infinity;
  for (const block of blocks) {
    if (used + gap + block.width > width + 0.5) {
      rows.push([]);
      used = -gap;
    }
    rows.at(-1)?.push(block);
    used += gap + block.width;
  }

  return stack(
    rows.map(row => beside(row, width, gap)),
    gap,
  );
}

/** Puts blocks below one another. */
export function stack(blocks: readonly Block[], gap: number): Block {
  const height = blocks.reduce((sum, block) => sum + block.height, 0) + gap * Math.max(0, blocks.length - 1);
  return {
    width: Math.max(0, ...blocks.map(block => block.width)),
    height,
    draw() {
      let y = 0;
      return blocks
        .map(block => {
          const drawn = at(0, y, block.draw(block.height));
          y += block.height + gap;
          return drawn;
        })
        .join("");
    },
  };
}

/** Puts blocks in one row, from left to right. */
function beside(blocks: readonly Block[], width: number, gap: number): Block {
  return {
    width,
    height: Math.max(...blocks.map(block => block.height)),
    draw(height) {
      let x = 0;
      return blocks
        .map(block => {
          const drawn = at(x, 0, block.draw(height));
          x += block.width + gap;
          return drawn;
        })
        .join("");
    },
  };
}

/** Moves a drawing to the right by `x` and down by `y`. */
export function at(x: number, y: number, drawn: string): string {
  return x === 0 && y === 0 ? drawn : `<g transform="translate(${round(x)} ${round(y)})">${drawn}</g>\n`;
}

/** Draws an SVG rectangle with rounded corners. */
export function rect(
  [x, y, width, height]: readonly [number, number, number, number],
  radius: number,
  attributes: string,
): string {
  return `<rect x="${round(x)}" y="${round(y)}" width="${round(width)}" height="${round(height)}" rx="${radius}" ${attributes}/>`;
}

/** Draws a line of text, truncated to fit `width`. The width estimate is generous, so that the text fits in any font. */
export function text(
  [x, y]: readonly [number, number],
  words: string,
  { width = Infinity, size = 13, attributes = "" } = {},
): string {
  const maxLength = Math.floor(width / widthOf(" ", size));
  const truncated = words.length > maxLength ? `${words.slice(0, Math.max(1, maxLength - 1))}…` : words;
  return `<text x="${round(x)}" y="${round(y)}" font-size="${size}" ${attributes}>${escape(truncated)}</text>`;
}

/** Estimates the width of a text. */
export function widthOf(words: string, size = 13): number {
  return words.length * size * 0.55;
}

/** Escapes text for XML. */
export function escape(words: string): string {
  return words
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;")
    .replaceAll('"', "&quot;");
}

function round(number: number): number {
  return Math.round(number * 10) / 10;
}
