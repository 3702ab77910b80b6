/** What a deployment does about a certificate that is missing or is running out. */
import * as pulumi from "@pulumi/pulumi";

import type { StackContext } from "../../../../components/applications/stack/context";
import { checkUrls } from "../../../../components/applications/stack/urls";
import * as urlCheck from "../../../../components/network/url-check";
import { REAL } from "../../../../components/surroundings/real";
import { type MockOptions, startRecording } from "../../helpers/mocks";

jest.mock("node:timers/promises", () => ({
  ...jest.requireActual<object>("node:timers/promises"),
  setTimeout: () => Promise.resolve(),
}));

const URL = "https://shop.example.org";
const problem = (kind: urlCheck.UrlProblem["kind"]) => ({ kind, what: kind, todo: "Fix it" });
const VALID = { url: URL, service: "web", status: 200, certificateExpires: "2030-01-01", problems: [] };
const MISSING = { ...VALID, certificateExpires: undefined, problems: [problem("trust")] };
const ELSEWHERE = { ...MISSING, problems: [problem("dns"), problem("trust")] };
const EXPIRING = { ...VALID, problems: [problem("expiry")] };
const RESTARTING = { url: URL, service: "web", problems: [problem("connection")] };
const DIRECT = { moduleResponse: { hasBalancer: false, isRenewing: false } };

afterEach(() => void jest.restoreAllMocks());

/** Checks an unchanged stack whose URL has these statuses, one after the other. */
async function check(options: MockOptions, ...statuses: urlCheck.UrlStatus[]) {
  const { warnings, moduleRuns } = await startRecording(options);
  jest.spyOn(REAL, "makesOptionalRequests", "get").mockReturnValue(true);
  const checkUrl = jest.spyOn(urlCheck, "checkUrl").mockResolvedValue(VALID);
  for (const status of statuses) checkUrl.mockResolvedValueOnce(status);

  const context = { name: "shop", connection: pulumi.output({ host: "manager" }) } as StackContext;
  const services = [{ name: "web", image: "web:1", replicas: 1, urls: [URL], ports: [] }];
  const routes = [{ url: URL, service: "web", ids: [] }];
  await checkUrls(context, { services, routes, allowedPorts: [], isNew: false });
  return { warnings, retries: moduleRuns.length, form: checkUrl.mock.lastCall?.[0].hasBalancer };
}

test("valid certificates need no login", async () => {
  expect(await check(DIRECT, VALID)).toMatchObject({ retries: 0, warnings: [] });
});

test("a missing certificate is ordered and awaited", async () => {
  expect(await check(DIRECT, MISSING, MISSING, MISSING)).toMatchObject({ retries: 1, warnings: [] });
});

test("a name that leads elsewhere is ordered, but not awaited", async () => {
  expect(await check(DIRECT, ELSEWHERE, ELSEWHERE)).toEqual({
    retries: 1,
    warnings: ["dns. Fix it", "trust. Fix it"],
    form: false,
  });
});

test("a renewal is awaited only after a restart", async () => {
  const renewing = { moduleResponse: { hasBalancer: false, isRenewing: true } };
  expect((await check(renewing, EXPIRING, RESTARTING, EXPIRING)).warnings).toEqual([]);
  expect((await check(DIRECT, EXPIRING, EXPIRING)).warnings).toEqual(["expiry. Fix it"]);
});

test("a stack learns that the ingress of another project has a load balancer", async () => {
  const balanced = { moduleResponse: { hasBalancer: true, isRenewing: false } };
  expect(await check(balanced, MISSING, MISSING)).toMatchObject({ warnings: ["trust. Fix it"], form: true });
});

test("a manager that cannot be asked only causes a warning", async () => {
  const moduleFailure = { name: "manager", reason: "Connection refused", isUnreachable: true };
  expect((await check({ moduleFailure }, MISSING)).warnings).toEqual([
    expect.stringContaining("could not be asked to order missing certificates now (Connection refused)"),
    "trust. Fix it",
  ]);
});
