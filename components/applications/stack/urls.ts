/** Requests a stack's URLs through the public address, so that `pulumi up` only reports URLs as served if they respond. */
import { setTimeout as sleep } from "node:timers/promises";

import * as pulumi from "@pulumi/pulumi";

import { UserError } from "../../common/errors";
import { isRunByDeploy, log, logMessage } from "../../common/log";
import { known, oncePerRun } from "../../common/run";
import { checkHostPort } from "../../network/host-ports";
import { pageIsOn } from "../../network/maintenance-page";
import { hasUrl, urlAt } from "../../network/ports";
import {
  checkPort,
  checkUrl,
  type PortRoute,
  type Route,
  unreported,
  type UrlProblem,
  type UrlStatus,
} from "../../network/url-check";
import { surroundings } from "../../surroundings/surroundings";
import { retryCertificates } from "./certificate-retry";
import type { Compose } from "./compose/compose";
import { treeOf } from "./compose/tree";
import type { StackContext } from "./context";
import type { DeploymentResult } from "./deployment-result";
import { PageLookup } from "./maintenance-page";
import { portsOf } from "./ports";
import { ingressOf } from "./program-ingress";

/**
 * How long to retry a URL. A load balancer needs two health checks to detect a new proxy, and a new load balancer is slow to
 * respond.
 */
const RETRY_TIMEOUT_MS = 90_000;
/** How long a program may take to listen on a published port. It only causes a warning. */
const PORT_TIMEOUT_MS = 10_000;
/** How long an order or a renewal may take. It only causes a warning. */
const CERTIFICATE_TIMEOUT_MS = 30_000;
const PAUSE_MS = 1000;

/** Several stacks may serve paths of one host. */
const reported = oncePerRun(() => new Set<string>());

/** The result of a stack's latest deployment. */
export interface Deployed extends DeploymentResult {
  /** Whether the deployment ran during this `pulumi up`, rather than an earlier one. */
  readonly isNew: boolean;
  readonly compose?: Pick<Compose, "file">;
}

/**
 * Tells the CLI's `deploy` a stack's URLs before the deployment. If another resource fails, Pulumi lets the
 * deployment finish, but ends this program before `checkUrls`.
 */
export function announceUrls(
  { cluster, connection, parent }: StackContext,
  compose: pulumi.Output<Compose>,
): void {
  if (!isRunByDeploy() || pulumi.runtime.isDryRun()) return;

  const isSingleNode = cluster?.nodes.apply(nodes => nodes.length === 1);
  const facts = pulumi.all([compose, connection, cluster?.openPorts, isSingleNode]);
  facts.apply(([{ file, urls }, { host }, open, isSingle]) => {
    const running = Object.entries(file.services).filter(
      ([, service]) => Number(treeOf(service.deploy).replicas) !== 0,
    );
    const routed = Object.keys(urls)
      .filter(url => running.some(([name]) => name === urls[url]))
      .map(url => `https://${url}`);
    const atPorts = running
      .flatMap(([, service]) => portsOf(service))
      // Only `checkUrls` learns on which of several nodes such a port answers.
      .filter(({ mode }) => mode !== "host" || isSingle)
      .flatMap(({ published, protocol = "tcp" }) =>
        published && protocol === "tcp" && open && hasUrl(published, open) ? urlAt(host, published) : [],
      );

    const hasIngress =
      routed.length > 0 || (cluster !== undefined && ingressOf(cluster.resource) !== undefined);
    for (const text of hasIngress ? routed : atPorts) logMessage(parent, { kind: "unchecked-url", text });
  });
}

/**
 * Requests each URL of the stack, and logs either that it is served or why it is not.
 * @throws UserError if the stack was just deployed and a URL does not reach its service. For an unchanged stack this is only
 * a warning, because the current `pulumi up` may be the one that fixes the cause.
 */
export async function checkUrls(context: StackContext, deployed: Deployed): Promise<void> {
  const { errorPrefix, cluster, parent } = context;
  if (pulumi.runtime.isDryRun() || !surroundings().makesOptionalRequests) return;

  const ingress = cluster && ingressOf(cluster.resource);
  // The deployment script prints the ingress's address. Trust that address only if the script ran in this `pulumi up`,
  // because an ingress in another project may have changed its address since an earlier run.
  const printedAddress = deployed.isNew && deployed.address ? deployed.address : undefined;
  const address = ingress && deployed.routes.length > 0 ? await known(ingress.address) : printedAddress;
  const deadline = Date.now() + RETRY_TIMEOUT_MS;
  // Only these URLs are retried, and can fail the update.
  const required = new Set(
    deployed.routes.filter(route => deployed.isNew && !route.mayFail).map(({ url }) => url),
  );
  const page = new PageLookup(context);
  const routes = deployed.routes.map(route => ({
    ...route,
    hasBalancer: ingress?.hasBalancer,
    findPass: page.findPass,
  }));
  const checks = await Promise.all(
    routes.map(async route => ({
      route,
      status: await waitForResponse(route, address, required.has(route.url) ? deadline : 0, parent),
    })),
  );
  const statuses = await afterCertificateRetry(context, checks, address);

  if (!ingress && statuses.length === 0) statuses.push(...(await checkPorts(context, deployed)));
  logMessage(parent, { kind: "checked-stack", text: context.name });

  // A deployment has said so itself.
  if (!deployed.isNew && (await page.wasSeen())) void log.warn(pageIsOn(context.name), parent);

  const errors: string[] = [];
  for (const { url, service, problems } of statuses) {
    if (problems.length === 0) logMessage(parent, { kind: "url", text: url }, `${service} serves ${url}`);
    for (const { kind, what, todo } of unreported(problems, reported()))
      if (kind === "answer" && required.has(url)) errors.push(`${what}. ${todo}`);
      else void log.warn(`${what}. ${todo}`, parent);
  }
  if (errors.length > 0)
    throw new UserError(
      `${errorPrefix} is deployed and healthy, but visitors cannot reach it:${errors.map(error => `\n  - ${error}`).join("")}`,
    );
}

const hasProblem = ({ problems }: UrlStatus, kind: UrlProblem["kind"]): boolean =>
  problems.some(problem => problem.kind === kind);

const lacksCertificate = (status: UrlStatus): boolean =>
  status.status !== undefined && status.certificateExpires === undefined;

const needsCertificate = (status: UrlStatus): boolean =>
  lacksCertificate(status) || hasProblem(status, "expiry");

/**
 * Makes the proxy try again if a certificate is missing or is running out, and waits for the certificates that may come.
 * Returns the latest status of each URL.
 */
async function afterCertificateRetry(
  { connection, parent }: StackContext,
  checks: readonly { readonly route: Route; readonly status: UrlStatus }[],
  address: string | undefined,
): Promise<UrlStatus[]> {
  const mayHelp = checks.some(({ route, status }) => !route.hasBalancer && needsCertificate(status));
  const login = mayHelp ? await known(connection) : undefined;
  const retry = login && (await retryCertificates(login, parent));
  if (!retry) return checks.map(({ status }) => status);

  const { hasBalancer, isRenewing } = retry;
  const mayCome = (status: UrlStatus) =>
    hasBalancer === false &&
    !hasProblem(status, "dns") &&
    (lacksCertificate(status) || (isRenewing && status.problems.some(({ kind }) => kind !== "trust")));
  const deadline = Date.now() + CERTIFICATE_TIMEOUT_MS;
  const checkAgain = async (route: Route): Promise<UrlStatus> => {
    const status = await checkUrl({ ...route, hasBalancer }, address);
    if (!mayCome(status) || Date.now() >= deadline) return status;
    void log.info(`waiting for the certificate of ${route.url}`, parent, undefined, true);
    return sleep(PAUSE_MS).then(() => checkAgain(route));
  };
  return Promise.all(
    checks.map(async ({ route, status }) => (needsCertificate(status) ? checkAgain(route) : status)),
  );
}

/**
 * For a cluster without an ingress, requests the stack's open HTTP ports, and returns their statuses. A port with
 * `mode: host` may answer on any node, because its tasks may have moved since the deployment.
 * After a new deployment, a port that does not respond is retried for `PORT_TIMEOUT_MS`.
 */
async function checkPorts(
  { cluster, connection, name: stack }: StackContext,
  { services, allowedPorts, isNew, compose }: Deployed,
): Promise<UrlStatus[]> {
  const [open, login] = await Promise.all([cluster && known(cluster.openPorts), known(connection)]);
  if (!open || !login) return [];

  const request = async (route: PortRoute): Promise<UrlStatus | undefined> => {
    const service = compose?.file.services[route.service.slice(`${stack}_`.length)] ?? {};
    const isHostMode = portsOf(service).some(
      ({ published, protocol = "tcp", mode }) =>
        published === route.port && protocol === "tcp" && mode === "host",
    );
    if (!isHostMode) return checkPort(route, login.host);

    const nodes = cluster && (await known(cluster.nodes));
    return (
      nodes && checkHostPort(route, { controlEndpoint: login.host, firstManager: nodes[0]?.name, nodes })
    );
  };

  const deadline = Date.now() + (isNew ? PORT_TIMEOUT_MS : 0);
  const check = async (route: PortRoute): Promise<UrlStatus[]> => {
    const status = await request(route);
    if (!status) return [];
    return status.status || Date.now() >= deadline ? [status] : sleep(PAUSE_MS).then(() => check(route));
  };

  const routes = services.flatMap(({ name, replicas, ports }) =>
    ports
      .filter(text => replicas > 0 && text.endsWith("/tcp") && hasUrl(parseInt(text), open))
      .map(
        text =>
          allowedPorts.find(({ port }) => port === parseInt(text)) ?? { port: parseInt(text), service: name },
      ),
  );
  return (await Promise.all(routes.map(check))).flat();
}

/** Requests a route's URL until its service responds or the deadline passes, and returns the last status. */
async function waitForResponse(
  route: Route,
  address: string | undefined,
  deadline: number,
  parent: pulumi.Resource,
): Promise<UrlStatus> {
  for (;;) {
    const status = await checkUrl(route, address);
    const isReached = status.problems.every(({ kind }) => kind !== "answer" && kind !== "connection");
    if (isReached || Date.now() >= deadline) return status;
    void log.info(`waiting for ${route.url} to respond`, parent, undefined, true);
    await sleep(PAUSE_MS);
  }
}
