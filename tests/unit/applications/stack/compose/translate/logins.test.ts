import { readCompose } from "../../../../../../components/applications/stack/compose/compose";
import { commit, deployShop, failed, unrecorded, useCheckout } from "../../../../helpers/deployments";

const ROUTERS = "traefik.http.routers";
const MIDDLEWARES = "traefik.http.middlewares";
const LOGIN = { [`${MIDDLEWARES}.login.basicauth.users`]: "team:made-up" };
const HOST = "stage.example.com";
const OWN = `${ROUTERS}.stage_example_com.middlewares`;
const FORMER = `${ROUTERS}.staging_example_com.middlewares`;

const router = (rule: string, middlewares = "login", name = "web") => ({
  [`${ROUTERS}.${name}.rule`]: rule,
  [`${ROUTERS}.${name}.middlewares`]: middlewares,
});

const site = (labels: object, more: object = {}, hosts = [HOST]) => ({
  image: "shop:1",
  "x-ports": hosts.map(host => `${host}:8000/https`),
  deploy: { labels },
  ...more,
});

function hazardsOf(services: object) {
  const files = [JSON.stringify({ services })];
  const { errors, hazards } = readCompose({ name: "shop", files, variables: {}, profiles: [] });
  expect(errors).toEqual([]);
  return hazards;
}

type Case = [name: string, web: ReturnType<typeof site>, others?: object];

test.each<Case>([
  ["a former host name", site({ ...LOGIN, [FORMER]: "login" })],
  ["a router under `labels`", site({}, { labels: { ...LOGIN, ...router(`Host(\`${HOST}\`)`) } })],
  [
    "a router for development",
    site({}, { labels: { ...LOGIN, ...router("Host(`localhost`)", "login@docker") } }),
  ],
  ["a second router with the same rule", site({ ...LOGIN, ...router(`Host("${HOST}")`) })],
  ["a misspelled option", site({ ...LOGIN, [OWN.slice(0, -1)]: "login" })],
  ["a router in upper case", site({ ...LOGIN, [OWN.replace("stage", "Stage")]: "login" })],
  ["another stack's middleware", site({ [FORMER]: "login@swarm" })],
  ["a list with indexes", site({ ...LOGIN, [`${FORMER}[0]`]: "login" })],
  [
    "an allow list",
    site({ [`${MIDDLEWARES}.login.ipAllowList.sourceRange`]: "10.0.0.0/8", [FORMER]: "login" }),
  ],
  [
    "a chain",
    site({
      [`${MIDDLEWARES}.sso.forwardAuth.address`]: "http://sso",
      [`${MIDDLEWARES}.login.chain.middlewares`]: "login, sso",
      [FORMER]: " login ",
    }),
  ],
  ["labels on another service", site(LOGIN), { app: { image: "i", deploy: { labels: { [OWN]: "login" } } } }],
])("a login is lost with %s, until either advice is followed", (_, web, others = {}) => {
  const [hazard, ...more] = hazardsOf({ web, ...others });
  expect(more).toEqual([]);
  expect(hazard?.reason).toMatch(`https://${HOST} is open to everybody, because the middleware login`);

  const advised = [...(hazard?.reason ?? "").matchAll(/add `(\S+): "?(.*?)"?`/g)];
  expect(advised.map(([, key, value]) => [key, value])).toEqual([
    [OWN, "login"],
    [OWN, ""],
  ]);
  for (const [, key = "", value] of advised) {
    const deploy = { labels: { ...web.deploy.labels, [key]: value } };
    expect(hazardsOf({ web: { ...web, deploy }, ...others })).toEqual([]);
  }
});

const COMPRESS = { [`${MIDDLEWARES}.gzip.compress`]: "true" };
const ADMIN = `Host(\`${HOST}\`) && PathPrefix(\`/admin\`)`;

test.each<Case>([
  ["a login on the URL's router", site({ ...LOGIN, [OWN]: "login" })],
  ["such a login under `labels`", site({}, { labels: { ...LOGIN, [OWN]: "login" } })],
  ["a login for one of two URLs", site({ ...LOGIN, [OWN]: "login" }, {}, [HOST, "example.com"])],
  ["a login for one path", site({ ...LOGIN, ...router(ADMIN) })],
  [
    "that login in development too",
    site({ ...LOGIN, ...router(ADMIN) }, { labels: router(ADMIN, "login", "dev") }),
  ],
  ["a login for another host", site({ ...LOGIN, ...router("Host(`admin.example.com`)") })],
  [
    "a login with a priority",
    site({ ...LOGIN, ...router(`Host(\`${HOST}\`)`), [`${ROUTERS}.web.priority`]: 99 }),
  ],
  ["a lost compression", site({ ...COMPRESS, [FORMER]: "gzip" })],
  ["a middleware from a file", site({}, { labels: router("Host(`localhost`)", "headers@file") })],
  ["an authentication server", site({ [`${MIDDLEWARES}.sso.forwardauth.address`]: "http://web" })],
  [
    "the login of a development tool",
    site({}),
    { mail: { image: "i", labels: { ...LOGIN, ...router("Host(`mail.localhost`)") } } },
  ],
])("%s is not refused", (_, web, others = {}) => expect(hazardsOf({ web, ...others })).toEqual([]));

test("only the URL that has lost its login is named, and it keeps its other middlewares", () => {
  const labels = {
    ...LOGIN,
    ...COMPRESS,
    [FORMER]: "login",
    [OWN]: "gzip",
    [`${ROUTERS}.a_org.middlewares`]: "login",
  };
  const hazards = hazardsOf({ web: site(labels, {}, ["a.org", HOST]) });
  expect(hazards.map(({ reason }) => reason)).toEqual([expect.stringContaining(`\`${OWN}: login,gzip\``)]);
});

describe("in a Pulumi program", () => {
  useCheckout();
  const OPEN = `https://${HOST} is open to everybody`;
  const lost = { ...LOGIN, [FORMER]: "login" };

  function up(web: object, options: Parameters<typeof deployShop>[0] = {}) {
    commit({ "compose.yaml": JSON.stringify({ services: { web } }) });
    return deployShop(options);
  }

  test("a new host name is refused in the preview, also after an upgrade or a failure", async () => {
    const first = await up(site(lost, {}, ["staging.example.com"]));
    const second = await up(site(lost, { image: "shop:2" }, ["staging.example.com"]), { last: first });
    expect(second.refusal).toBeUndefined();

    commit({ "compose.yaml": JSON.stringify({ services: { web: site(lost) } }) });
    for (const last of [first, unrecorded(first), failed(second), unrecorded(failed(second))])
      expect((await deployShop({ last, preview: true })).refusal).toContain(OPEN);
    expect((await up(site({ ...LOGIN, [OWN]: "login" }), { last: first })).refusal).toBeUndefined();
  });

  test("the login of a path must follow a new host name", async () => {
    const former = { ...LOGIN, ...router(ADMIN.replace("stage", "staging")) };
    const last = await up(site(former, {}, ["staging.example.com"]));
    expect((await up(site(former), { last })).refusal).toContain("write its host name into that rule");
    expect((await up(site({ ...LOGIN, ...router(ADMIN) }), { last })).refusal).toBeUndefined();
  });

  test("a URL that an earlier version has left open gets its hotfixes, with a warning", async () => {
    let last = unrecorded(await up(site({ ...lost, [OWN]: "" })));
    for (const image of ["shop:2", "shop:3"]) {
      const run = await up(site(lost, { image }), { last });
      expect(run.refusal).toBeUndefined();
      expect(run.warnings).toContainEqual(expect.stringContaining(OPEN));
      last = run;
    }
    expect((await up(site(lost, {}, [HOST, "a.org"]), { last })).refusal).toContain("https://a.org is open");
  });
});
