/** What to say about an API token that no longer works. The CLI uses this file too, so it imports no library. */

/** The meaning of the status 401. A missing scope gives 403 instead. */
export const TOKEN_EXPIRED = "the API token has expired or was revoked";

export const RENEW_TOKEN =
  "Create a token at https://cloud.digitalocean.com/account/api/tokens, run `pulumi config set --secret digitalocean:token`, and deploy";
