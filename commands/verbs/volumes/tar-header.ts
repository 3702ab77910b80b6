import type * as Tar from "tar/core";

export const BLOCK_BYTES = 512;

/** Parses a block of a tar archive. Returns `undefined` if the block is neither a header nor the archive's end. */
export function parseHeader(block: Buffer): Tar.Header | undefined {
  // Only an import and an export need this library, so the other `volumes` commands do not load it.
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  const { Header } = require("tar/core") as typeof Tar;
  try {
    const header = new Header(block);
    return header.cksumValid || block.subarray(0, BLOCK_BYTES).every(byte => byte === 0) ? header : undefined;
  } catch {
    // The block is too short, or has a number that is not valid.
    return undefined;
  }
}
