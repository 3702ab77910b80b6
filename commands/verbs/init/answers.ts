/** Asks all questions of `init`, in order. */
import { wantedOf } from "../../pulumi/wanted";
import { checkAccount } from "../doctor/account";
import { askApplication } from "./application";
import { askBackend, type Backend, currentState } from "./backend";
import { apiOf, askDroplet, askToken, type Droplet } from "./droplet";
import { askImages, type Images } from "./images";
import { askAlerts, askBackups, askDeletionProtection, type Backups } from "./protection";
import { type Questions, requirePassed } from "./questions";
import type { Review } from "./review/review";
import { askSite, checkSiteFlags, type Site } from "./site";

export interface Answers {
  readonly review: Review;
  readonly backend: Backend;
  readonly token: string;
  readonly droplet: Droplet;
  readonly site: Site;
  readonly images: Images;
  readonly backups?: Backups;
  readonly isProtected: boolean;
  readonly alertUrl: string;
}

export async function askAll(questions: Questions): Promise<Answers> {
  const state = await currentState(questions.flags);
  const review = await askApplication(questions);
  const { draft } = review;
  const { compose } = draft.read();
  checkSiteFlags(questions.flags, compose);
  const backend = await askBackend(questions, draft.name, state);
  let token = await askToken(questions);
  // A token may lack a scope that only a later step needs.
  const api = async (isRepeated: boolean) =>
    apiOf((token = (isRepeated && (await askToken(questions, true))) || token));
  const droplet = await questions.retry(async isRepeated => askDroplet(questions, await api(isRepeated)));
  const site = await askSite(questions, api, draft);
  const config = Object.entries(clusterOf(droplet, site)).map(
    ([key, value]) => [key, { value, secret: false }] as const,
  );
  await questions.check(async isRepeated => {
    const checks = await checkAccount(await api(isRepeated), wantedOf(Object.fromEntries(config)));
    const how =
      "run `pulumi config set name NAME` before the first `pulumi up` to tell them apart. NAME then replaces `swarm` in the backups' prefix";
    requirePassed(
      checks.map(check => ({
        ...check,
        todo: check.todo?.replace("give this cluster another name to tell them apart", how),
      })),
    );
  });
  const images = await askImages(questions, compose);
  const backups = await askBackups(questions, backend.url);
  const isProtected = await askDeletionProtection(questions, compose);
  const alertUrl = await askAlerts(questions);
  return { review, backend, token, droplet, site, images, backups, isProtected, alertUrl };
}

export function clusterOf(
  { region, size, sshFrom }: Droplet,
  { port, ingress }: Site,
): Record<string, unknown> {
  return {
    region,
    managers: { count: 1, size, image: "debian-13-x64" },
    firewall: { sshFrom: [sshFrom], publish: port && [`${port}/tcp`] },
    ingress,
  };
}
