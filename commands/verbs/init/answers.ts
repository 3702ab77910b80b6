/** Asks all questions of `init`, in order. */
import { checkSameName } from "../../../components/account/checks";
import { readSettings } from "../../../components/program/settings";
import { DEFAULT_CLUSTER_NAME } from "../../../components/program/table";
import type { Api } from "../../common/api";
import { wantedBy } from "../../pulumi/wanted";
import { checkAccount } from "../doctor/account";
import { promptForApplication } from "./application";
import { type Backend, currentBackendUrl, promptForBackend } from "./backend";
import type { Draft } from "./draft/draft";
import { type Suggestion, titleOf } from "./draft/suggestion";
import { apiOf, type Droplet, promptForDroplet, promptForToken } from "./droplet";
import { type Images, promptForImages } from "./images";
import { type Backups, promptForAlerts, promptForBackups, promptForDeletionProtection } from "./protection";
import { type Questions, requirePassed, say } from "./questions";
import { dataLossWarnings } from "./review/data";
import { unreadEnvFileWarnings } from "./review/env-files";
import { printWarnings, type Review, review } from "./review/review";
import { unsuitableValues } from "./review/values";
import { checkSiteFlags, promptForSite, type Site } from "./site/site";
import { promptForSamples } from "./values/samples";
import { promptForValues } from "./values/settings";

interface Cluster {
  readonly clusterName: string;
  readonly droplet: Droplet;
  readonly site: Omit<Site, "draft">;
}

export interface Answers extends Review, Cluster {
  readonly backend: Backend;
  readonly token: string;
  readonly images: Images;
  readonly backups?: Backups;
  readonly isProtected: boolean;
  readonly alertUrl: string;
}

/** Collects and checks everything that `init` needs to write the project. */
export async function promptForAnswers(questions: Questions): Promise<Answers> {
  const state = await currentBackendUrl(questions.flags);
  const reviewed = await promptForApplication(questions);
  const { name } = reviewed.draft.application;
  checkSiteFlags(questions.flags, reviewed.draft.view.compose);

  const backend = await promptForBackend(questions, name, state);
  let token = await promptForToken(questions);
  // A token may lack a scope that only a later step needs.
  const getApi = async (isRepeated: boolean) => {
    if (isRepeated) token = (await promptForToken(questions, true)) || token;
    return apiOf(token);
  };

  const droplet = await questions.retry(async isRepeated =>
    promptForDroplet(questions, await getApi(isRepeated)),
  );
  const clusterName = await questions.retry(async isRepeated =>
    nameCluster(await getApi(isRepeated), name, backend.stack),
  );

  const site = await promptForSite(questions, getApi, reviewed.draft);
  const withSecrets = await promptForSamples(questions, site.draft, site.open, reviewed.open);
  const { draft, open } = await reviewValues(questions, { ...site, draft: withSecrets }, reviewed.open);
  const cluster = { clusterName, droplet, site };
  const wanted = wantedBy(readSettings(configOf(cluster)));
  await questions.check(async isRepeated =>
    requirePassed(await checkAccount(await getApi(isRepeated), wanted)),
  );

  const images = await promptForImages(questions, draft.view.compose);
  const backups = await promptForBackups(questions, backend.url);
  const isProtected = await promptForDeletionProtection(questions, draft.view.compose);
  const alertUrl = await promptForAlerts(questions);
  return { ...cluster, draft, open, backend, token, images, backups, isProtected, alertUrl };
}

/**
 * Warns of values that do not suit production, and offers to set them. Returns the planned stack as `draft`,
 * and the warnings that still apply as `open`.
 */
async function reviewValues(
  questions: Questions,
  site: Site,
  earlierWarnings: readonly Suggestion[],
): Promise<Review> {
  const findWarnings = (draft: Draft) => [...unsuitableValues(draft, site), ...unreadEnvFileWarnings(draft)];
  const warnings = findWarnings(site.draft);
  printWarnings(warnings);

  const hasSample = site.draft.original().storedFiles.size > 0;
  const isComposeGenerated = site.draft.application.newFile !== undefined;
  const shouldPrompt =
    questions.mayChange && (warnings.length + earlierWarnings.length > 0 || hasSample || isComposeGenerated);
  const draft = shouldPrompt ? await promptForValues(questions, site.draft) : site.draft;
  const valueWarnings = draft === site.draft ? warnings : findWarnings(draft);
  if (earlierWarnings.length === 0) return { draft, open: valueWarnings };

  // A value that was set meanwhile may have ended an earlier warning.
  const remaining = [...review(draft, () => false).open, ...dataLossWarnings(draft)];
  const open = earlierWarnings.filter(suggestion => remaining.map(titleOf).includes(titleOf(suggestion)));
  return { draft, open: [...open, ...valueWarnings] };
}

/**
 * Returns the default cluster name, or a name based on the project if the account already uses the default.
 * A duplicate name would look like a cluster whose state was lost.
 */
async function nameCluster(api: Api, project: string, stack: string): Promise<string> {
  const droplets = await api.droplets();
  if (checkSameName(DEFAULT_CLUSTER_NAME, droplets).length === 0) return DEFAULT_CLUSTER_NAME;

  const words = `${project.slice(0, 15)} ${stack.slice(0, 8)}`.toLowerCase().match(/[a-z\d]+/g) ?? [];
  const name = words.join("-");
  say(
    `The account already has a cluster named "${DEFAULT_CLUSTER_NAME}", so the new cluster is named "${name}".`,
  );
  say(
    `If the existing cluster belongs to this project, stop here, and see "The state is lost" in docs/recovery.md.`,
  );
  return name;
}

/** Returns the cluster's part of the Pulumi configuration. */
export function configOf({ clusterName, droplet, site }: Cluster): Record<string, unknown> {
  return {
    ...(clusterName !== DEFAULT_CLUSTER_NAME && { name: clusterName }),
    region: droplet.region,
    managers: { count: 1, size: droplet.size, image: "debian-13-x64" },
    firewall: { sshFrom: [droplet.sshFrom], publish: site.open.length > 0 ? site.open : undefined },
    ingress: site.ingress,
  };
}
