/** `digitalocean-swarm init`. It writes no file until it has asked and checked everything. */
import * as path from "node:path";

import { quote } from "../../components/swarm/commands/script";
import { checkAccount } from "../doctor/account";
import { checkMachine } from "../doctor/machine";
import { wantedOf } from "../doctor/wanted";
import { type Application, readApplication } from "./application";
import { askBackend, type Backend } from "./backend";
import { excludeFromBuilds } from "./build-contexts";
import { apiOf, askDroplet, askToken, type Droplet } from "./droplet";
import { askImages, type Images } from "./images";
import { createProject, type Project, refuseExisting } from "./project";
import { askAlerts, askBackups, askDeletionProtection, type Backups } from "./protection";
import { type Flags, Questions, refuse, requirePassed, say } from "./questions";
import { askSite, BALANCER_PRICE, type Site } from "./site";

const OVERRIDE = "compose.swarm.yaml";

interface Answers {
  readonly application: Application;
  readonly token: string;
  readonly droplet: Droplet;
  readonly site: Site;
  readonly images: Images;
  readonly backups?: Backups;
  readonly isProtected: boolean;
  readonly alertUrl: string;
}

export async function init(flags: Flags): Promise<void> {
  const { stack = "prod" } = flags;
  if (!/^\w[\w.-]*$/.test(stack)) refuse('--stack: use only letters, digits, "-", "_" and "."');
  refuseExisting(flags.dir);
  requirePassed(await checkMachine());
  const application = await readApplication(flags);
  const questions = new Questions(flags);
  const answers = await askAll(questions, application);
  const backend = await askBackend(questions, application.name, stack);
  const project = projectOf(path.resolve(flags.dir), stack, answers);
  await createProject(project, () => excludeFromBuilds(project.dir, application));
  say(summary(project, answers, backend));
}

async function askAll(questions: Questions, application: Application): Promise<Answers> {
  const token = await askToken(questions);
  const api = apiOf(token);
  const droplet = await askDroplet(questions, api);
  const site = await askSite(questions, api, application.compose);
  const config = Object.entries(clusterOf(droplet, site)).map(
    ([key, value]) => [key, { value, secret: false }] as const,
  );
  requirePassed(await checkAccount(api, wantedOf(Object.fromEntries(config))));
  const images = await askImages(questions, application.compose);
  const backups = await askBackups(questions);
  const isProtected = await askDeletionProtection(questions, application.compose);
  const alertUrl = await askAlerts(questions);
  return { application, token, droplet, site, images, backups, isProtected, alertUrl };
}

function clusterOf({ region, size, sshFrom }: Droplet, { port, ingress }: Site): Record<string, unknown> {
  return {
    region,
    managers: { count: 1, size, image: "debian-13-x64" },
    firewall: { sshFrom: [sshFrom], publish: port && [`${port}/tcp`] },
    ingress,
  };
}

function projectOf(dir: string, stack: string, answers: Answers): Project {
  const { application, token, droplet, site, images, backups, alertUrl } = answers;
  const [{ name, file }, { repository, logins }] = [application, images];
  const { secretAccessKey, password, ...bucket } = backups ?? {};
  const own = {
    compose: path.relative(dir, file),
    overrides: site.route && [OVERRIDE],
    build: repository && { repository },
    registries: logins.length > 0 ? logins.map(({ server, username }) => ({ server, username })) : undefined,
  };
  return {
    dir,
    name,
    stack,
    config: {
      ...clusterOf(droplet, site),
      stacks: { [name]: own },
      volumeBackups: backups && bucket,
      ...(answers.isProtected && { deletionProtection: true }),
    },
    secrets: {
      "digitalocean:token": token,
      ...Object.fromEntries(
        logins.map((login, i) => [`stacks["${name}"].registries[${i}].password`, login.password]),
      ),
      "volumeBackups.secretAccessKey": secretAccessKey,
      "volumeBackups.password": password,
      "alerts.url": alertUrl,
    },
    files: site.route ? { [OVERRIDE]: overrideOf(site.route) } : {},
  };
}

function overrideOf({ host, service, port }: NonNullable<Site["route"]>): string {
  return `# On the swarm, visitors reach this service through the HTTPS proxy, and it publishes no port.
services:
  ${JSON.stringify(service)}:
    x-ports: ["${host}:${port}/https"]
    ports: !reset []
`;
}

function summary(
  { dir, name, stack }: Project,
  answers: Answers,
  { location, hasPassphrase }: Backend,
): string {
  const { droplet, site, backups, alertUrl } = answers;
  const folder = path.relative(".", dir);
  const hasBalancer = site.ingress?.loadBalancer;
  const keep = [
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
  SSH      from ${droplet.sshFrom}
  Backups  ${backups ? `daily, to ${backups.bucket} with the prefix ${name}/${stack}/swarm` : "none: your data is lost with the droplet"}
  Alerts   ${alertUrl ? "to your ping URL" : "none: nobody is told of a failure"}
  State    ${location}

${keep.filter(Boolean).join("")}Next: cd ${/^[\w./-]+$/.test(folder) ? folder : quote(folder)} && pulumi up`;
}
