import { type AnyAuthMethod, Client } from "ssh2";

/** The result of a login. */
export interface Login {
  readonly letIn: boolean;
  /** The authentication methods that the server offered to a client without credentials. */
  readonly offered: readonly string[];
}

/**
 * Asks the server which authentication methods it offers, and then tries to log in with one credential.
 * @throws If the login fails for any reason but authentication.
 */
export function tryLogin(host: string, credential?: AnyAuthMethod): Promise<Login> {
  return new Promise((resolve, reject) => {
    const client = new Client();
    let offered: readonly string[] = [];
    const methods: AnyAuthMethod[] = [{ type: "none", username: credential?.username ?? "root" }];
    if (credential) methods.push(credential);
    const settle = (letIn: boolean) => {
      client.end();
      resolve({ letIn, offered });
    };
    client.on("ready", () => settle(true));
    client.on("error", error => {
      if (error.level === "client-authentication") settle(false);
      else reject(new Error(`${host}: ${error.message}`, { cause: error }));
    });
    client.connect({
      host,
      username: credential?.username ?? "root",
      readyTimeout: 10_000,
      authHandler: (left, _partial, next) => {
        // The first time there is nothing to choose from yet.
        if (Array.isArray(left)) offered = left;
        // `false` ends the authentication, but ssh2's types do not allow it.
        (next as (method: unknown) => void)(methods.shift() ?? false);
      },
    });
  });
}
