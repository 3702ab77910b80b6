/** Reads and restores the backend that `pulumi login` has selected for all projects on this machine. */
import { writeFileSync } from "node:fs";
import { homedir } from "node:os";
import * as path from "node:path";

import { textOf } from "./local-files";

function loginFile(): string {
  const { PULUMI_CREDENTIALS_PATH, PULUMI_HOME, HOME: home = homedir() } = process.env;
  return path.join(PULUMI_CREDENTIALS_PATH ?? PULUMI_HOME ?? path.join(home, ".pulumi"), "credentials.json");
}

/** Returns the backend URL that the last `pulumi login` has saved. */
export function savedLogin(): string | undefined {
  // Pulumi writes "&" as an escape sequence.
  const literal = /"current":\s*("[^"]+")/.exec(textOf(loginFile()))?.[1];
  return literal === undefined ? undefined : (JSON.parse(literal) as string);
}

/**
 * Runs `act`, which may log in to another backend. If `act` fails, selects the former backend again, or no backend.
 * `pulumi login` and `pulumi logout` cannot do that: the first needs the former backend's keys, and the second deletes the
 * new access token.
 */
export async function restoringLogin<T>(act: () => Promise<T>): Promise<T> {
  const former = savedLogin();
  try {
    return await act();
  } catch (error) {
    if (![former, undefined].includes(savedLogin())) {
      const saved = JSON.parse(textOf(loginFile())) as object;
      writeFileSync(loginFile(), JSON.stringify({ ...saved, current: former }, null, 4));
    }
    throw error;
  }
}
