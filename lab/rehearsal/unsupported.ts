/** Thrown when the program uses a feature that the rehearsal, the lab's stand-in for the Pulumi CLI, does not implement. */
export class Unsupported extends Error {
  /** @param limit - The limitation, such as "can update only a droplet's name and tags". It follows "the rehearsal". */
  public constructor(limit: string) {
    super(`the rehearsal ${limit}: install the Pulumi CLI to run this program`);
  }
}
