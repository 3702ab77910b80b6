/** Decodes the files that users write. The CLI loads this file too, so it imports no library. */
import { readFileSync } from "node:fs";

/** Returns the encoding that a byte order mark announces, or else UTF-8. Windows PowerShell writes UTF-16. */
export function encodingOf(bytes: Buffer): "utf-8" | "utf-16le" | "utf-16be" {
  const mark = bytes.toString("hex", 0, 2);
  return mark === "fffe" ? "utf-16le" : mark === "feff" ? "utf-16be" : "utf-8";
}

/** Returns the text without its byte order mark. */
export const decodeText = (bytes: Buffer): string => new TextDecoder(encodingOf(bytes)).decode(bytes);

export const readText = (file: string): string => decodeText(readFileSync(file));
