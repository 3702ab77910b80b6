/** Helpers that extract the message of an error, and the HTTP status of a Docker API error. */

/** Returns the message of anything that was thrown. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Returns the HTTP status of a Docker API error, or `undefined` for any other error. */
export function statusOf(error: unknown): number | undefined {
  if (!(error instanceof Error) || !("statusCode" in error)) return undefined;
  return typeof error.statusCode === "number" ? error.statusCode : undefined;
}

/** Awaits a Docker API request, and ignores its error if the error has this HTTP status. */
export async function ignoreStatus(status: number, action: Promise<unknown>): Promise<void> {
  try {
    await action;
  } catch (error) {
    if (statusOf(error) !== status) throw error;
  }
}
