/** Tracks what each volume holds during a restore, so that one that ends early can say so. */
import type { Session } from "../../remote/session";

/** By the name of a volume or path: the rest of a sentence about it. A step updates it before it changes any files. */
export type Contents = Map<string, string>;

/** Runs `act`, and reports the contents if it fails, or if a signal such as Ctrl-C ends the process. */
export async function reportingContents(
  { report }: Session,
  act: (contents: Contents) => Promise<void>,
): Promise<void> {
  const contents: Contents = new Map();
  const tell = () => {
    const lines = [...contents].map(([name, text]) => `  ${name} ${text}`);
    report(["The restore has not finished:", ...lines].join("\n"));
  };

  process.once("exit", tell);
  try {
    await act(contents);
  } catch (error) {
    tell();
    throw error;
  } finally {
    process.off("exit", tell);
  }
}
