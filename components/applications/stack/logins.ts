/** Reads registry credentials from the contents of Docker's `config.json`. */
import type * as pulumi from "@pulumi/pulumi";

import { raise } from "../../common/errors";
import type { RegistryLogin } from "./args";

type Login = pulumi.Unwrap<RegistryLogin>;

/** Returns the credentials under `auths`. @throws InvalidArgsError if the file contains none. */
export function loginsIn(config: string, errorPrefix: string): Login[] {
  const logins = Object.entries(authsIn(config)).flatMap(([server, entry]): Login[] => {
    const [first, ...rest] = Buffer.from(entry?.auth ?? "", "base64")
      .toString()
      .split(":");
    const { username = first, password = rest.join(":") } = entry ?? {};
    return username && password ? [{ server, username, password }] : [];
  });
  const reason =
    "contains no registry credentials; pass the contents of a `config.json` that has the credentials under `auths`. Passwords in a `credsStore` cannot be read";
  raise(errorPrefix, logins.length === 0 ? [{ path: "dockerConfig", reason }] : []);
  return logins;
}

/** Returns the `auths` of a Docker `config.json`, or `{}` if the text is not valid JSON. */
function authsIn(config: string): Record<string, (Partial<Login> & { auth?: string }) | null> {
  try {
    return (JSON.parse(config) as { auths?: ReturnType<typeof authsIn> } | null)?.auths ?? {};
  } catch {
    // Do not rethrow: the JSON parser's error would quote the input, which contains passwords.
    return {};
  }
}
