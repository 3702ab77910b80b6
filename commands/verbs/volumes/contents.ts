/** Tracks what each volume holds during a restore, so that one that ends early can say so. */
import type { Session } from "../../remote/session";

/**
 * Describes what each volume or path contains, such as "is unchanged". The restore updates an entry before it
 * changes any files.
 */
export type Contents = Map<string, string>;

/**
 * Runs the restore `act`. If it fails or is interrupted, tells the user what each volume contains at that
 * moment.
 */
export async function reportingContents(
  { report }: Session,
  act: (contents: Contents) => Promise<void>,
): Promise<void> {
  const contents: Contents = new Map();
  const reportContents = () => {
    const lines = [...contents].map(([name, text]) => `  ${name} ${text}`);
    report(["The restore has not finished:", ...lines].join("\n"));
  };

  process.once("exit", reportContents);
  try {
    await act(contents);
  } catch (error) {
    reportContents();
    throw error;
  } finally {
    process.off("exit", reportContents);
  }
}
