/** The error for a program that needs more than the rehearsal can do. */
export class Unsupported extends Error {
  /** @param limit - The end of a sentence that begins with "the rehearsal". */
  public constructor(limit: string) {
    super(`the rehearsal ${limit}: install the Pulumi CLI to run this program`);
  }
}
