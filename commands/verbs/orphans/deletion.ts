/** Writes the shell command that deletes a leftover. */
import * as path from "node:path";

import { quote } from "../../../components/common/quote";
import type { Account } from "../../account/cluster-account";
import type { Leftover } from "../../account/leftovers";
import { configuredLogin, type TokenSource } from "../../account/logins";
import { announcedStack } from "../../common/print";
import type { Config } from "../../pulumi/config";
import { userPath } from "../../pulumi/project-folder";

/**
 * Returns a command that works in the folder in which the user has run `orphans`. The token reaches `curl` on stdin, so
 * neither the terminal nor `ps` shows the token.
 * @param stack - The Pulumi stack that the user has named.
 */
export function deletionCommand(
  { kind, id }: Leftover,
  { api, login }: Account,
  config: Config,
  stack = announcedStack(),
): string {
  // The configured token is easier to read than its copy in the state.
  const configured = configuredLogin(config);
  const { source } = configured?.token === login.token ? configured : login;
  const url = new URL(`/v2/${kind}s/${id}`, api.endpoint).href;
  return `printf 'Authorization: Bearer %s' "${tokenExpression(source, stack)}" | curl -X DELETE -fsS -H @- ${quote(url)}`;
}

/** Returns a shell expression whose value is the token. */
function tokenExpression(source: TokenSource, stack: string | undefined): string {
  const folder = path.relative(userPath("."), process.cwd());
  const flags = `${stack ? ` --stack ${quote(stack)}` : ""}${folder ? ` --cwd ${quote(folder)}` : ""}`;

  switch (source.kind) {
    case "environment":
      return `$${source.variable}`;
    case "configuration":
      return `$(pulumi config get digitalocean:token${flags})`;
    case "state": {
      const provider = `JSON.parse(fs.readFileSync(0)).deployment.resources.find(r => r.id === ${JSON.stringify(source.providerId)})`;
      const script = `t = ${provider}.inputs.token; t.plaintext ? JSON.parse(t.plaintext) : t`;
      return `$(pulumi stack export --show-secrets${flags} | node -p ${quote(script)})`;
    }
  }
}
