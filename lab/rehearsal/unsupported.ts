/** Thrown when the program uses a feature that the rehearsal, the lab's stand-in for the Pulumi CLI, does not implement. */
export class Unsupported extends Error {
  /** @param limit - The end of a sentence that begins with "the rehearsal". */
  public constructor(limit: string) {
    super(`the rehearsal ${limit}: install the Pulumi CLI to run this program`);
  }
}
