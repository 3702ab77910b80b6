import type { Command } from "@commander-js/extra-typings";

import { verb } from "./action";
import { collect } from "./options";

const SECRETS = `
Secrets come from a prompt, or from these environment variables:
  DIGITALOCEAN_TOKEN, REGISTRY_PASSWORD, PULUMI_CONFIG_PASSPHRASE,
  BACKUP_SECRET_ACCESS_KEY, BACKUP_PASSWORD, ALERTS_URL`;

/** Adds the command `init`, which has a flag for each answer that it needs. */
export function addInit(program: Command): void {
  program
    .command("init")
    .summary("writes a Pulumi project for a compose file")
    .description(
      "writes a Pulumi project for the compose file or Dockerfile in this folder; it creates no droplet",
    )
    .optionsGroup("The application:")
    .option("--compose <file>", "a compose file; repeat it for overlays", collect)
    .option("--profile <name>", "a Compose profile to deploy; can be repeated", collect)
    .option(
      "--env-file <file>",
      "a file with the values of ${NAME}, instead of .env; can be repeated",
      collect,
    )
    .option("--apply-changes", "apply the proposed changes to development settings without asking")
    .option("--no-apply-changes", "apply none of the proposed changes")
    .option("--volumes <paths>", "the folders of a removed source mount that need a volume, or `none`")
    .optionsGroup("The droplet:")
    .option("--region <slug>", "the droplet's region")
    .option("--size <slug>", "the droplet's size")
    .option("--address <address>", "the IP address that may use SSH; by default it is looked up online")
    .optionsGroup("The site:")
    .option("--domain <name>", "the site's host name, if no service has `x-ports`")
    .option("--service <name:port>", "the service and container port that the domain leads to")
    .option("--load-balancer", "put a load balancer in front of the site, which costs extra")
    .option("--no-load-balancer", "serve the site directly from the droplet (default)")
    .option("--port <port>", "without a domain: the published port to open to everyone, or `none`")
    .optionsGroup("Images:")
    .option("--repository <name>", 'where built images go, such as ghcr.io/team/shop (default: "cluster")')
    .option("--registry-user <name>", "the user with which the droplet pulls private images")
    .optionsGroup("Data:")
    .option("--backup-bucket <name>", "an S3-compatible bucket for volume backups")
    .option("--backup-endpoint <url>", "the URL of the storage service that hosts the bucket")
    .option("--backup-region <name>", "the bucket's region, if the endpoint does not imply a region")
    .option("--backup-access-key <id>", "the ID of the bucket's access key")
    .option("--deletion-protection", "make `pulumi destroy` fail (default, if a service has a volume)")
    .option("--no-deletion-protection", "let `pulumi destroy` delete the cluster and its data")
    .optionsGroup("The Pulumi project:")
    .option("--dir <folder>", "the new folder for the project", "deploy")
    .option(
      "--name <name>",
      "the name of the project and the stack; by default the application folder's name",
    )
    .option("--stack <pulumi-stack>", 'the Pulumi stack to create (default: "prod")')
    .option("--state <url>", "where Pulumi stores its state; by default the backend of `pulumi login`")
    .optionsGroup("Options:")
    .option("--yes", "ask nothing: use the flags, the environment, and the answers that Enter gives")
    .addHelpText("after", SECRETS)
    .action(verb("init/init", "main", { entersProject: false }));
}
