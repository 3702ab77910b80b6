/** Describes the project that `init` has written. */
import * as path from "node:path";

import { isCommitted } from "../../../components/common/git";
import { quote } from "../../../components/common/quote";
import { BALANCER_PRICE } from "../../common/prices";
import type { Answers } from "./answers";
import type { Draft } from "./draft/draft";
import { envFilesOf } from "./draft/env-files";
import { OVERRIDE_FILE } from "./draft/override";
import { titleOf } from "./draft/suggestion";
import { displayPath } from "./local-files";
import type { Project } from "./project";

/** Returns the text that `init` prints at its end: what was configured, what to check, and the next command. */
export function summary({ dir, name, stack }: Project, answers: Answers): string {
  const { draft, droplet, site, backups, alertUrl, backend, clusterName } = answers;
  const { files, newFile } = draft.application;
  const folder = path.relative(".", dir);
  const hasBalancer = site.ingress?.loadBalancer;
  const ports = [...(site.ingress ? ["HTTP", "HTTPS"] : []), ...site.open];

  return `
Wrote ${newFile ? `${newFile.name} and ` : ""}${folder}/. Commit the new files, unless a secret is listed as not encrypted.

  Cluster  one Debian 13 droplet, ${droplet.size} in ${droplet.region}${hasBalancer ? ", and a load balancer" : ""}
  Cost     $${droplet.monthlyPrice + (hasBalancer ? BALANCER_PRICE : 0)} a month, from the first deployment until \`pulumi destroy\`
  Site     ${site.urls.join(", ") || "none"}
  Service  ${site.services.join(", ") || "none is public"}
  Open     ${ports.join(", ") || "no port"}
  Files    ${[...files, ...(draft.override ? [path.join(folder, OVERRIDE_FILE)] : [])].join(", ")}
  Values   ${describeValueSources(draft).join("\n           ") || "only those in the compose files"}
  SSH      from ${droplet.sshFrom}
  Backups  ${backups ? `daily, to ${backups.bucket} with the prefix ${name}/${stack}/${clusterName}` : "none: your data is lost with the droplet"}
  Alerts   ${alertUrl ? "to your ping URL" : "none: nobody is told of a failure"}
  State    ${backend.location}

${[...reminders(answers)].join("\n")}
Next: cd ${/^[\w./-]+$/.test(folder) ? folder : quote(folder)} && digitalocean-swarm deploy`;
}

/** Returns the summary's lines that list variables and env files by how they are stored. */
function describeValueSources(draft: Draft): string[] {
  const variables = (isSecret: boolean) => draft.variablesOutsideFiles(isSecret).map(([name]) => name);
  const localFiles = envFilesOf(draft).filter(file => !draft.isStored(file));
  const kinds = {
    encrypted: [
      ...[...draft.storedFiles.keys()].map(file => `a copy of ${displayPath(file)}`),
      ...variables(true),
    ],
    "not encrypted": variables(false),
    "from the repository": localFiles.filter(isCommitted).map(displayPath),
    "from this machine at each release": localFiles.filter(file => !isCommitted(file)).map(displayPath),
  };

  return Object.entries(kinds).flatMap(([kind, names]) =>
    names.length > 0 ? `${kind}: ${names.join(", ")}` : [],
  );
}

/** Yields the summary's sentences about what the user must still check or keep safe. */
function* reminders(answers: Answers): Generator<string> {
  const { draft, open, site, droplet, backend, backups, isProtected } = answers;
  if (open.length > 0)
    yield `Left for you to check, as the warnings above describe:\n${open.map(suggestion => `  ${titleOf(suggestion)}\n`).join("")}`;
  yield `\`init\` cannot tell whether the application creates its database's schema, has a default key or login in its code, or needs more than ${droplet.memory / 1024} GB. Check the application's deployment guide.`;

  if (site.ingress)
    yield "The application runs behind a proxy. Configure the application to trust X-Forwarded-Proto, or its links and logins may use http://.";

  for (const target of new Set(draft.changes("mount-file").map(change => change.target)))
    yield `${target} is read-only, so an installer cannot save settings in it. Change those settings with \`env\`.`;
  yield `\`digitalocean-swarm env\` shows and changes production's values${draft.storedFiles.size > 0 ? "; edits to your local env files do not reach the stored copies" : ""}.`;
  if (backend.url.startsWith("file:"))
    yield 'The state is lost with this machine. Move the state to Pulumi Cloud or to a dedicated bucket to keep it safe: see "Move the state off your laptop" in docs/recipes.md.';
  if (backend.hasPassphrase)
    yield "Back up the state and its passphrase: without them you cannot change or remove the cluster.";
  if (backups) yield "Store the backups' password, bucket and prefix elsewhere: a restore needs them.";
  if (isProtected) yield "`pulumi destroy` fails until you remove `deletionProtection` and deploy.";
}
