/** Describes the project that `init` has written. */
import * as path from "node:path";

import { quote } from "../../../components/common/quote";
import type { Answers } from "./answers";
import { shown } from "./local-files";
import { OVERRIDE_FILE } from "./override";
import type { Project } from "./project";
import { deployedEnvFiles } from "./review/env-files";
import { BALANCER_PRICE } from "./site";

export function summary({ dir, name, stack }: Project, answers: Answers): string {
  const { droplet, site, backups, alertUrl } = answers;
  const [{ url, location, hasPassphrase }, { draft, open }] = [answers.backend, answers.review];
  const envFiles = deployedEnvFiles(draft).map(shown).join(", ");
  const values = [
    draft.variables.size > 0 && "the stack's variables",
    envFiles && `${envFiles}, read from this machine at each release`,
  ].filter(Boolean);
  const folder = path.relative(".", dir);
  const hasBalancer = site.ingress?.loadBalancer;
  const keep = [
    open.length > 0 &&
      `Development settings are left for you to change: see the warnings about ${[...new Set(open.flatMap(({ where }) => where.split(", ")))].join(", ")} above.\n`,
    values.length + open.length > 0 &&
      `To give production its own value, run \`pulumi config set --secret --path stacks.${name}.variables.NAME\`, with \`NAME: \${NAME}\` in the service's \`environment\`.\n`,
    envFiles &&
      "For CI, do that with all values of the env files that you do not commit: see docs/production.md.\n",
    url.startsWith("file:") &&
      "The state is lost with this machine. Pulumi Cloud or a bucket of its own is safer: see docs/production.md.\n",
    hasPassphrase &&
      "Back up the state and its passphrase: without them you cannot change or remove the cluster.\n",
    backups && "Store the backups' password, bucket and prefix elsewhere: a restore needs them.\n",
    answers.isProtected &&
      "`pulumi destroy` fails until you remove `deletionProtection` and run `pulumi up`.\n",
  ];
  return `
Wrote ${folder}/. Commit it: its secrets are encrypted.

  Cluster  one Debian 13 droplet, ${droplet.size} in ${droplet.region}${hasBalancer ? ", and a load balancer" : ""}
  Cost     $${droplet.monthlyPrice + (hasBalancer ? BALANCER_PRICE : 0)} a month, from \`pulumi up\` until \`pulumi destroy\`
  Site     ${site.urls.join(", ") || "no port is open"}
  Service  ${site.services.join(", ") || "none is public"}
  Files    ${[...draft.files, ...(draft.override.text ? [path.join(folder, OVERRIDE_FILE)] : [])].join(", ")}
  Values   ${values.join("; ") || "only those in the compose files"}
  SSH      from ${droplet.sshFrom}
  Backups  ${backups ? `daily, to ${backups.bucket} with the prefix ${name}/${stack}/swarm` : "none: your data is lost with the droplet"}
  Alerts   ${alertUrl ? "to your ping URL" : "none: nobody is told of a failure"}
  State    ${location}

${keep.filter(Boolean).join("")}Next: cd ${/^[\w./-]+$/.test(folder) ? folder : quote(folder)} && pulumi up`;
}
