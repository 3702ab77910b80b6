/** Writes cloud-config in ASCII. Droplets are reported to read other bytes as Latin-1, and cloud-init then drops the whole document. */
import { gzipSync, strToU8 } from "fflate";

const NOT_ASCII = /[\x7f-\u{10ffff}]/gu;

/** Serializes cloud-config as JSON, which is valid YAML and has fewer pitfalls, with YAML's escapes. */
export function cloudConfig(config: object): string {
  return `#cloud-config\n${JSON.stringify(config).replace(NOT_ASCII, escape)}\n`;
}

/** cloud-init's parser does not join the two surrogates with which JSON writes a character above U+FFFF. */
function escape(character: string): string {
  const hex = (character.codePointAt(0) ?? 0).toString(16);
  return hex.length > 4 ? `\\U${hex.padStart(8, "0")}` : `\\u${hex.padStart(4, "0")}`;
}

/**
 * Returns the keys with which an entry of `write_files` has this text in compressed form. fflate gives the same bytes on
 * every machine, whereas the output of Node.js' own gzip depends on the CPU.
 */
export function compressed(text: string): { encoding: string; content: string } {
  const content = Buffer.from(gzipSync(strToU8(text), { level: 9, mtime: 0 })).toString("base64");
  return { encoding: "gz+b64", content };
}

/** Like {@link cloudConfig}, but if escapes make the result exceed `maxBytes`, compresses the files that need escapes. */
export function cloudConfigWithin(maxBytes: number, config: Readonly<Record<string, unknown>>): string {
  const text = cloudConfig(config);
  if (text.length <= maxBytes || !Array.isArray(config.write_files)) return text;

  const files = (config.write_files as (Record<string, unknown> | null)[]).map(file => {
    const { content, encoding = "text/plain" } = file ?? {};
    const needsEscapes =
      typeof content === "string" && encoding === "text/plain" && content.search(NOT_ASCII) >= 0;
    return needsEscapes ? { ...file, ...compressed(content) } : file;
  });
  return cloudConfig({ ...config, write_files: files });
}
