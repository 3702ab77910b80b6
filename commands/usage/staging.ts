import type { Command } from "@commander-js/extra-typings";

import { verb } from "./action";
import { collect } from "./options";

const SECRETS = `
Secrets come from a prompt, or from environment variables: DIGITALOCEAN_TOKEN,
and STAGING_NAME for each secret NAME, such as STAGING_STRIPE_KEY.`;

export function addStaging(program: Command): void {
  program
    .command("staging")
    .summary("creates a second Pulumi stack from the first")
    .description(
      "creates a Pulumi stack like the selected one, with its own host names and secrets; it creates no droplet",
    )
    .argument("[name]", "the name of the new Pulumi stack", "staging")
    .option("--domain <name>", "the new host name; for several host names, repeat it as OLD=NEW", collect)
    .option("--yes", "ask nothing: use the flags, the environment, and the answers that Enter gives")
    .addHelpText("after", SECRETS)
    .action(verb("staging/staging"));
}
