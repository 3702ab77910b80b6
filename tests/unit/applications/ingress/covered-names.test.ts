import { SwarmCluster, SwarmIngress, type SwarmIngressArgs } from "../../../../components";
import {
  CoveredNames,
  type WantedCertificate,
} from "../../../../components/applications/ingress/covered-names";
import * as served from "../../../../components/applications/ingress/served-hosts";
import { unservedUrlErrors } from "../../../../components/applications/stack/served-names";
import * as state from "../../../../components/last-state/ingress";
import { CLUSTER } from "../../helpers/cluster";
import { quiet, type Recording, startRecording } from "../../helpers/mocks";
import { after } from "../../helpers/next-up";

const CERTIFICATES: Record<string, string[]> = {
  all: ["Example.org", "*.example.org"],
  partial: ["example.org"],
  renewed: ["example.org"],
  nameless: [],
};
const SHOP = "shop.example.org";

function getCertificate({ name }: Record<string, unknown>): object {
  const domains = CERTIFICATES[String(name)];
  if (domains) return { domains };
  // Pulumi's SDK takes the message from the details of a gRPC error.
  throw Object.assign(new Error(), {
    details: name === "unreadable" ? "500 Server Error" : "certificate not found",
  });
}

async function up(args: Partial<SwarmIngressArgs>) {
  const world = await startRecording({ answers: { getCertificate } });
  const cluster = new SwarmCluster("demo", CLUSTER);
  new SwarmIngress("ingress", { cluster: cluster.access, domain: "example.org", ...args });
  await quiet();
  return { world, cluster };
}

/** Begins the update after `last`. The swarm routes `own` for this program's stacks, and `others` for other projects. */
async function next(last: Recording, wanted: WantedCertificate, own: string[], others: string[] = []) {
  const { warnings } = await startRecording({ answers: { ...after(last), getCertificate } });
  jest.spyOn(state, "lastServed").mockResolvedValue({ urls: own.map(host => `https://${host}/a`) });
  const askManager = jest.spyOn(served, "servedHosts").mockResolvedValue({ hosts: [...own, ...others] });
  askManager.mockClear();
  const owner = { errorPrefix: "ingress", ingress: "ingress", parent: undefined as never };
  return { names: new CoveredNames(owner, wanted), askManager, warnings };
}

afterEach(() => jest.restoreAllMocks());

test("a stack's name is refused if the uploaded certificate lacks it", async () => {
  const { cluster } = await up({ certificate: "partial" });
  const errors = await unservedUrlErrors(cluster, "shop", { "example.org": "web", [`${SHOP}/api`]: "api" });
  expect(errors).toEqual([
    {
      path: "services.api.x-ports",
      reason: expect.stringMatching(/partial .* not shop.example.org; upload/) as string,
    },
  ]);
});

test.each<[string, Partial<SwarmIngressArgs>, string, boolean]>([
  ["DigitalOcean's certificate", {}, "partial", true],
  ["an uploaded certificate", { certificate: "all" }, "partial", true],
  ["a proxy without a load balancer", { loadBalancer: false }, "partial", true],
  ["DigitalOcean's certificate", {}, "all", false],
  ["the same certificate", { certificate: "partial" }, "partial", false],
  ["a certificate that lacked it too", { certificate: "partial" }, "renewed", false],
])("a served name after %s (%j), now with %s, is refused: %s", async (_, args, uploaded, isRefused) => {
  const { world } = await up(args);
  const own = await next(world, { uploaded }, [SHOP]);
  // The same update may take the name from its stack.
  await own.names.checkServedNames();
  expect((await own.names.whyRefused(SHOP)) !== undefined).toBe(isRefused);
  expect(await own.names.checkServedNames().then(() => "", String)).toMatch(
    isRefused ? /keeps its certificate/ : /^$/,
  );

  const others = await next(world, { uploaded }, [], [SHOP]);
  const refusal = await others.names.checkServedNames().then(() => "", String);
  expect(refusal).toMatch(isRefused ? /certificate: the certificate partial .* not shop.example.org/ : /^$/);
});

test("the live certificate needs no manager, but covers no new name", async () => {
  const { world } = await up({ certificate: "partial" });
  const { names, askManager } = await next(world, { uploaded: "partial" }, [SHOP]);
  await names.checkServedNames();
  expect(askManager).not.toHaveBeenCalled();
  expect(await names.whyRefused("new.example.org")).toMatch(/but not new.example.org/);
});

test("a domain cannot leave DigitalOcean's certificate while another project serves it", async () => {
  const { world } = await up({ domains: ["eu.example.org"] });
  const wanted = { names: ["example.org", "*.example.org"] };
  await (await next(world, wanted, [], [SHOP, "never.example.net"])).names.checkServedNames();
  const { names } = await next(world, wanted, [], ["shop.eu.example.org"]);
  await expect(names.checkServedNames()).rejects.toThrow(/domains: .*; add eu.example.org to the `domains`/);
});

test.each([
  ["nameless", /could not check .* lists no names/],
  ["unreadable", /could not check .* 500 Server Error/],
  ["created-by-this-update", /^$/],
])("the certificate %s refuses nothing", async (uploaded, warning) => {
  const { names, warnings } = await next((await up({})).world, { uploaded }, [SHOP], ["a.example.org"]);
  await names.checkServedNames();
  expect(await names.whyRefused(SHOP)).toBeUndefined();
  expect(warnings.join()).toMatch(warning);
});
