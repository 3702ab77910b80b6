/** Reads errors: their messages, and the HTTP status of the engine's refusals. */

/** Returns the message of anything that was thrown. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Returns the HTTP status with which the engine refused a request, or `undefined` for any other error. */
export function statusOf(error: unknown): number | undefined {
  if (!(error instanceof Error) || !("statusCode" in error)) return undefined;
  return typeof error.statusCode === "number" ? error.statusCode : undefined;
}

/** Waits for an action, and ignores the error if the engine refuses it with this HTTP status. */
export async function unless(status: number, action: Promise<unknown>): Promise<void> {
  try {
    await action;
  } catch (error) {
    if (statusOf(error) !== status) throw error;
  }
}
