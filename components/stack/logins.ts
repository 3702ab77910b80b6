/** Reads the logins of registries from the text of Docker's `config.json`. */
import type * as pulumi from "@pulumi/pulumi";

import { raise } from "../common/faults";
import type { RegistryLogin } from "./args";

type Login = pulumi.Unwrap<RegistryLogin>;

/** @throws InvalidArgsError if the text has no login. */
export function loginsIn(config: string, subject: string): Login[] {
  const logins = Object.entries(authsIn(config)).flatMap(([server, entry]): Login[] => {
    const [first, ...rest] = Buffer.from(entry?.auth ?? "", "base64")
      .toString()
      .split(":");
    const { username = first, password = rest.join(":") } = entry ?? {};
    return username && password ? [{ server, username, password }] : [];
  });
  const reason =
    "has no login; it takes the text of a `config.json` with `auths`, and none whose passwords a `credsStore` keeps";
  raise(subject, logins.length === 0 ? [{ path: "dockerConfig", reason }] : []);
  return logins;
}

function authsIn(config: string): Record<string, (Partial<Login> & { auth?: string }) | null> {
  try {
    return (JSON.parse(config) as { auths?: ReturnType<typeof authsIn> } | null)?.auths ?? {};
  } catch {
    // The parser's own error would quote the text.
    return {};
  }
}
