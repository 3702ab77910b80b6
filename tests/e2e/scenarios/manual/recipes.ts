/** Follows each section of docs/recipes.md and docs/staging.md, and checks what it promises. */
import * as assert from "node:assert/strict";
import { once } from "node:events";
import * as path from "node:path";
import { createServer, type TLSSocket } from "node:tls";

import { execa } from "execa";
import { parseDocument, type YAMLMap } from "yaml";

import { ask } from "../../clients/account-api";
import { failuresDuring, pageOf, type Site } from "../../clients/https";
import { blockOf, PASSPHRASE, type Reader, runnableIn } from "../../clients/reader";
import { FIRST_PASSWORD } from "../../fixtures/first-example";
import { visit } from "../../fixtures/ingress-app/app";
import { addToCompose, type Tutorial } from "../../fixtures/tutorial";
import type { World } from "../../runner/world";

const PAGE = "docs/recipes.md";
const STAGING_PAGE = "docs/staging.md";
const PASSWORD = "the-second-password";
const LOGIN_PASSWORD = "only for the $team";
const STAGING_PAYMENT_KEY = "test-Hc5Vb8Ns3Jd6";
const PAYMENT_KEY = "live-Zq7Lw2Xv9Rk4TpNe";

export async function hasBooks({ world, swarm }: Tutorial, stack = "prod"): Promise<void> {
  await world.eventually(120, "the tutorial's table", () =>
    swarm(`exec --stack ${stack} db psql --username postgres --command 'TABLE books'`),
  );
}

const sqlOf = (reader: Reader) => (text: string) =>
  reader.run(
    `digitalocean-swarm exec db psql --username postgres --no-align --tuples-only --command '${text}'`,
  );

/** Returns production's droplets. */
const nodesOf = async (world: World) =>
  (await world.lab.droplets()).filter(({ hostname }) => hostname.startsWith("swarm-"));

async function webContainers(reader: Reader, status: "running" | "exited"): Promise<string[]> {
  const filters = `--filter name=shop_web --filter status=${status}`;
  const listed = await reader.run(`digitalocean-swarm ssh manager-0 docker ps --all --quiet ${filters}`);
  return listed.split("\n").filter(Boolean);
}

export async function moreReplicas({ reader }: Tutorial): Promise<void> {
  const before = await webContainers(reader, "running");
  await addToCompose(reader, blockOf(PAGE, "replicas: 3"));
  await reader.follow(PAGE, "More replicas");

  const after = await webContainers(reader, "running");
  assert.equal(after.length, 3);
  assert.deepEqual(
    after.filter(id => before.includes(id)),
    before,
  );
}

/** The disk is not full here. This checks what the recipe deletes, and what it keeps. */
export async function fullDisk(tutorial: Tutorial): Promise<void> {
  const { world, reader, site, swarm } = tutorial;
  await swarm("exec web sh -c 'echo before-the-prune >/proc/1/fd/1'");
  await swarm("restart web");
  assert.notDeepEqual(await webContainers(reader, "exited"), []);

  await reader.follow(PAGE, "A full disk");
  assert.deepEqual(await webContainers(reader, "exited"), []);
  await world.eventually(120, "the deleted container's log", async () =>
    assert.match(await swarm("logs web --since 1h"), /before-the-prune/),
  );
  await hasBooks(tutorial);
  await pageOf(site);
}

/** The lab's `postgres:18` is version 17 under another tag. So this tests the steps and the guards, but not PostgreSQL. */
export async function nextMajorVersion({ world, reader, site, swarm }: Tutorial): Promise<void> {
  const sql = sqlOf(reader);
  const original = await reader.run("cat ../compose.yaml");
  const upgraded = blockOf(PAGE, "postgres:18");
  const changeOriginal = async (text: string) => {
    await reader.save("../compose.yaml", original);
    await addToCompose(reader, text);
  };
  const nodes = await reader.run("digitalocean-swarm ssh manager-0 docker node ls --format '{{.Hostname}}'");
  for (const node of nodes.split("\n")) await swarm(`ssh ${node} docker tag postgres:17 postgres:18`);
  await sql("DROP TABLE IF EXISTS versions; CREATE TABLE versions AS SELECT 17 AS major");

  await addToCompose(reader, "services: { web: { deploy: { replicas: 0 } } }");
  if (original.includes("invoices")) await addToCompose(reader, "jobs: { invoices: { profiles: [later] } }");
  await reader.follow(PAGE, "Stop the writers, and dump");
  assert.match(await visit(site), /^503 .*Down for maintenance/);

  await addToCompose(reader, upgraded);
  await reader.follow(PAGE, "Load the dump");
  assert.equal(await sql("TABLE versions"), "17");
  await sql("UPDATE versions SET major = 18");

  await changeOriginal(upgraded.replace(/ +deploy:[^]*(?=^volumes:)/m, ""));
  await reader.follow(PAGE, "Start the writers");
  assert.equal(await sql("TABLE versions"), "18");
  assert.match(await swarm("volumes backups"), /shop_data18/);
  await pageOf(site);

  await changeOriginal(
    "services: { db: { deploy: { labels: { digitalocean-swarm.unmount: shop_data18 } } } }",
  );
  await swarm("deploy --yes");
  await world.eventually(60, "the old volume's rows", async () =>
    assert.equal(await sql("TABLE versions"), "17"),
  );
}

export async function largerDroplet(tutorial: Tutorial): Promise<void> {
  const { world, reader, site } = tutorial;
  await failuresDuring(site, "a larger droplet", async () => {
    await reader.follow(PAGE, "A larger droplet");
    await world.eventually(120, "the new certificate", () => pageOf(site));
  });
  assert.deepEqual(
    new Set((await reader.run("pulumi stack export")).match(/(?<="size": ")[^"]+/g)),
    new Set(["s-2vcpu-4gb"]),
  );
  await hasBooks(tutorial);
}

export async function redirectWww({ world, reader, site }: Tutorial): Promise<void> {
  await addToCompose(reader, blockOf(PAGE, "no-www"));
  await reader.follow(PAGE, "www");
  const name = `www.${site.name}`;
  const options = [
    "--silent",
    "--head",
    "--noproxy",
    "*",
    "--cacert",
    path.join(world.dir, "authorities.pem"),
  ];
  await world.eventually(120, "the redirect", async () => {
    const { stdout } = await execa("curl", [
      ...options,
      "--resolve",
      `${name}:443:${site.address}`,
      `https://${name}/a?b=c`,
    ]);
    assert.match(stdout, / 30[18][^]*^location: https:\/\/shop\.example\.org\/a\?b=c\s/im);
  });
}

/** The log service is a TLS server on this machine. The recipe's warning about an unreachable log service is checked too. */
export async function sendLogs({ world, reader, site, storage, swarm }: Tutorial): Promise<void> {
  let received = "";
  const connections: TLSSocket[] = [];
  const server = createServer(await storage.tlsOptions(), socket => {
    connections.push(socket);
    socket.setEncoding("utf8").on("data", (text: string) => (received += text));
    socket.on("error", (error: Error) =>
      world.report(`a connection to the log service has failed: ${error.message}`),
    );
  });
  const host = new URL(world.lab.dockerMirror).hostname;
  await once(server.listen(6514, host), "listening");

  const original = await reader.run("cat ../compose.yaml");
  try {
    await addToCompose(reader, blockOf(PAGE, "syslog-address").replace("logs.example.com", host));
    await swarm("deploy --yes");
    await swarm("exec web sh -c 'echo sent-elsewhere >/proc/1/fd/1'");
    await world.eventually(60, "the line in both logs", async () => {
      assert.match(received, /shop_web\.\d.* sent-elsewhere/);
      assert.match(await swarm("logs web"), /sent-elsewhere/);
    });
  } finally {
    server.close();
    for (const socket of connections) socket.destroy();
  }

  await swarm("restart web", 1);
  assert.match(
    await swarm("ssh manager-0 docker service ps --no-trunc shop_web"),
    /failed to initialize logging driver/,
  );
  await pageOf(site);
  await reader.save("../compose.yaml", original);
  await swarm("deploy --yes");
}

/** This checks the tag. The scenario with Rails moves the data. */
export async function managedDatabase({ world, reader }: Tutorial): Promise<void> {
  await reader.follow(PAGE, "A managed database");
  assert.equal(await taggedDroplets(world), 1);
}

async function taggedDroplets(world: World): Promise<number> {
  const { droplets } = await ask<{ droplets: unknown[] }>(world, "GET", "droplets?tag_name=shop-prod");
  return droplets.length;
}

/** Logs in through the container's own address, at which PostgreSQL asks for the password. */
function logIn({ reader }: Tutorial, password: string, stack = "prod"): Promise<string> {
  return reader.run(
    `digitalocean-swarm exec --stack ${stack} db sh -c 'PGPASSWORD=${password} psql --host "$HOSTNAME" --username postgres --list'`,
  );
}

export async function databasePassword(tutorial: Tutorial): Promise<void> {
  const { reader } = tutorial;
  await reader.follow(PAGE, "A database password", [
    [/Value of POSTGRES_PASSWORD: /, PASSWORD],
    [/Enter new password.*: |Enter it again: /, PASSWORD],
  ]);
  assert.equal(await reader.run("digitalocean-swarm exec db printenv POSTGRES_PASSWORD"), PASSWORD);
  await logIn(tutorial, PASSWORD);
  await assert.rejects(logIn(tutorial, FIRST_PASSWORD), /password authentication failed/);
}

/** The dump's table belongs to a user whom this database lacks, and replaces one with other rows. */
export async function existingDump({ reader }: Tutorial): Promise<void> {
  const sql = sqlOf(reader);
  await sql("CREATE ROLE former; CREATE TABLE orders AS SELECT 7 AS id; ALTER TABLE orders OWNER TO former");
  await reader.run("digitalocean-swarm exec db pg_dump --username postgres --format custom >~/old.dump");
  await sql("DROP TABLE orders; DROP ROLE former; CREATE TABLE orders AS SELECT 1 AS id");

  await reader.follow(PAGE, "An existing database dump");
  assert.equal(await sql("TABLE orders"), "7");
}

/** Needs the table that {@link existingDump} has left. */
export async function deletedRows({ reader, swarm }: Tutorial): Promise<void> {
  const sql = sqlOf(reader);
  await swarm("volumes backup");
  await sql("DELETE FROM orders; INSERT INTO orders VALUES (10)");
  const original = await reader.run("cat ../compose.yaml");

  await addToCompose(reader, blockOf(PAGE, "yesterday: { external"));
  await reader.follow(PAGE, "Deleted rows");
  assert.equal(await sql("SELECT array_agg(id ORDER BY id) FROM orders"), "{7,10}");

  await reader.save("../compose.yaml", original);
  await reader.follow(PAGE, "Remove the second database");
  assert.doesNotMatch(await swarm("volumes"), /yesterday/);
}

export async function secondRepository({ world, reader, site, swarm }: Tutorial): Promise<void> {
  const blog = "../../blog";
  await reader.run(`mkdir -p ${blog}/deploy && cp ../Dockerfile ../page.sh ${blog} && touch ${blog}/POST`);
  await reader.save(`${blog}/compose.yaml`, reader.adapted(blockOf(PAGE, "x-ports: [blog")));
  await reader.save(`${blog}/deploy/index.js`, blockOf(PAGE, "clusterFromStack"));

  const release = () => reader.follow(PAGE, "A second repository");
  assert.deepEqual(await failuresDuring(site, "a second repository's first release", release), []);
  assert.match(JSON.stringify(await ask(world, "GET", "domains/example.org/records")), /"name":"blog"/);
  await world.eventually(120, "the blog's page", async () => {
    assert.match(await pageOf({ ...site, name: "blog.example.org" }), /POST/);
  });
  assert.match(await swarm("releases"), /^blog +1 \(live\)/m);

  await reader.paste(`pulumi destroy --cwd ${blog}/deploy --remove`);
  assert.doesNotMatch(await swarm("status"), /blog_site/);
}

export async function moveState({ reader, storage }: Tutorial): Promise<void> {
  const { accessKeyId, secretAccessKey } = storage.forVolumes;
  await reader.run(
    `mkdir -p ~/.aws && printf '[default]\\naws_access_key_id=${accessKeyId}\\naws_secret_access_key=${secretAccessKey}\\n' >~/.aws/credentials`,
  );
  reader.substitutes.set("https://fra1.digitaloceanspaces.com", await storage.addBucket("shop-state"));
  await reader.follow(PAGE, "Move the state off your laptop");
  assert.match(await reader.run("pulumi whoami --json"), /s3:\/\/shop-state/);
}

/** The new laptop has another address, and only the repository, the bucket's key, Pulumi's providers and the base image's login. */
export async function newLaptop({ reader, site }: Tutorial): Promise<void> {
  await reader.run(`pulumi config set --path 'firewall.sshFrom[0]' 203.0.113.7 && pulumi up --yes --skip-preview
    cd .. && touch NEW-LAPTOP && git init --quiet && git add --all -- . ':!db.env'
    git -c user.name=test -c user.email=test@example.org commit --quiet --message shop
    git clone --quiet . ../laptop && rm -r ../shop
    find ~/.pulumi -mindepth 1 -maxdepth 1 ! -name plugins -exec rm -r {} +
    rm -rf ~/.ssh "$XDG_CACHE_HOME/digitalocean-swarm"`);
  const folder = path.join(reader.clone, "../laptop/deploy");
  await reader.paste(`unset PULUMI_CONFIG_PASSPHRASE; cd ${folder}`);
  reader.workIn(folder);
  // `git clone` is the fourth.
  assert.equal(
    runnableIn(PAGE)
      .find(({ text }) => text.includes("npm ci"))
      ?.text.trim()
      .split(/\n|&&/).length,
    3,
  );
  const release = () => reader.follow(PAGE, "A new laptop");
  assert.deepEqual(await failuresDuring(site, "a release from a new laptop", release), []);
  assert.match(await pageOf(site), /NEW-LAPTOP/);
  await reader.paste(blockOf("docs/first-site.md", "read -rs"));
}

/** Gives production an override file and a mounted, stored `.env`. Both files of secrets are also on the disk. */
async function addPaymentKey({ reader }: Tutorial): Promise<void> {
  await reader.save(
    "compose.swarm.yaml",
    "services: { web: { env_file: .env, volumes: ['./.env:/app/.env:ro'], environment: { MODE: swarm } } }",
  );
  await reader.save("../.env", `PAYMENT_KEY=${PAYMENT_KEY}\n`);
  await reader.save("../db.env", `POSTGRES_PASSWORD=${FIRST_PASSWORD}\n`);
  await reader.run(`echo .env >>../.dockerignore
    pulumi config set --path 'stacks.shop.overrides[0]' compose.swarm.yaml
    pulumi config set --secret --path 'stacks.shop.storedFiles["../.env"]' <../.env
    pulumi up --yes --skip-preview`);
}

export async function staging(tutorial: Tutorial): Promise<void> {
  const { world, reader, site, swarm } = tutorial;
  await addPaymentKey(tutorial);
  const production = () =>
    reader.run(
      "cat Pulumi.prod.yaml; pulumi stack history --json; digitalocean-swarm exec db printenv HOSTNAME",
    );
  const before = await production();

  const trusted = await taggedDroplets(world);
  await reader.follow(STAGING_PAGE, "Staging", [
    [/API token: /, world.lab.token],
    [/PAYMENT_KEY \[random\]: /, STAGING_PAYMENT_KEY],
    [/(in place of \S+|SESSION_KEY) \[\S+\]: /, ""],
  ]);
  const override = await reader.run("cat compose.staging.yaml");
  assert.equal(await taggedDroplets(world), trusted, "production's managed database would trust staging");
  const address = await reader.run("pulumi stack output --stack staging ingressAddress");
  const stagingSite = { ...site, name: "staging.example.org", address };
  await world.eventually(120, "staging's certificate", () => pageOf(stagingSite));
  await stagingLogin(tutorial, stagingSite, override);
  await reader.follow(STAGING_PAGE, "Copy production's data");
  await hasBooks(tutorial, "staging");
  await logIn(tutorial, "$POSTGRES_PASSWORD", "staging");
  assert.doesNotMatch(await swarm("status --stack staging"), /invoices/);
  assert.match(await swarm("ssh --stack staging manager-0 hostname"), /^swarm-staging-manager-0/m);

  await inheritsNoSecret(tutorial);
  await refusesTrailingStack(tutorial);
  await namesStaging(tutorial, override);
  await reader.run("pulumi preview --expect-no-changes");

  await reader.paste("pulumi destroy --stack staging --remove");
  assert.equal(await production(), before);
}

async function stagingLogin({ reader, site }: Tutorial, stagingSite: Site, override: string): Promise<void> {
  const keys = ["services", "web", "deploy", "labels"];
  const labels = parseDocument(reader.adapted(blockOf(STAGING_PAGE, "basicauth"))).getIn(keys) as YAMLMap;
  const document = parseDocument(override);
  for (const { key, value } of labels.items) document.setIn([...keys, String(key)], value);
  await reader.save("compose.staging.yaml", document.toString());
  await reader.follow(STAGING_PAGE, "A login in front of staging", [[/Password: /, LOGIN_PASSWORD]]);

  const visitWith = (password: string) =>
    visit(stagingSite, "/", { authorization: `Basic ${btoa(`team:${password}`)}` });
  assert.match(await visit(stagingSite), /^401 /);
  assert.match(await visitWith("wrong"), /^401 /);
  assert.match(await visitWith(LOGIN_PASSWORD), /^200 /);
  assert.match(await visit(site), /^200 /);
}

async function inheritsNoSecret({ reader, swarm, storage, url }: Tutorial): Promise<void> {
  const values = `exec web sh -c 'echo "$MODE,$PAYMENT_KEY,$(cat /app/.env)"'`;
  assert.match(await swarm(values), new RegExp(`^Pulumi stack: prod\nswarm,${PAYMENT_KEY},PAYMENT_KEY=`));
  assert.match(
    await swarm(`--stack staging ${values}`),
    new RegExp(`^Pulumi stack: staging\nswarm,${STAGING_PAYMENT_KEY},PAYMENT_KEY=${STAGING_PAYMENT_KEY}\n`),
  );

  const stored = await reader.run(
    "pulumi stack export --stack staging --show-secrets; pulumi config --stack staging --show-secrets",
  );
  const sessionKey = await reader.run("digitalocean-swarm env get SESSION_KEY");
  for (const secret of [
    sessionKey,
    PAYMENT_KEY,
    FIRST_PASSWORD,
    PASSWORD,
    url,
    storage.forVolumes.secretAccessKey,
  ])
    assert.ok(!stored.includes(secret), secret);
}

async function refusesTrailingStack({ swarm }: Tutorial): Promise<void> {
  for (const target of ["exec web", "ssh manager-0"]) {
    assert.match(await swarm(`${target} true --stack staging`, 2), /nothing was run/);
    assert.match(await swarm(`${target} -- echo --stack staging`), /^--stack staging$/m);
  }
  assert.match(await swarm("exec web echo '`pulumi up`'"), /^`pulumi up`$/m);
}

/** Checks the advice of the CLI, of the program and of the manager's script, and a question. */
async function namesStaging({ reader, swarm }: Tutorial, override: string): Promise<void> {
  const refusal = await swarm("volumes export nothing --stack staging", 2);
  const [, advice = ""] = /`digitalocean-swarm (--stack staging .*?)`/.exec(refusal) ?? [];
  assert.match(await swarm(advice), /^Pulumi stack: staging\n[^]*shop_data/);

  const question = await reader.paste("! digitalocean-swarm replace manager --stack staging", [
    [/Continue.*\(yes\/no\)/, "no"],
  ]);
  assert.match(question, /Continue in the Pulumi stack staging\?/);

  // From this machine, `status` would get only the login's 401.
  await reader.save("compose.staging.yaml", override);
  await swarm("env unset --stack staging LOGIN");
  await swarm("deploy --stack staging --yes");
  // The health check must keep passing, or the swarm replaces the containers.
  const breakPage = `docker exec {} sh -c "sed -i s/shop.example/staging.example/ cgi-bin/index.cgi; touch /broken"`;
  await swarm(`ssh --stack staging manager-0 'docker ps -q -f name=shop_web | xargs -I {} ${breakPage}'`);
  assert.match(
    await swarm("status --stack staging", 1),
    /`digitalocean-swarm --stack staging logs shop_web`/,
  );

  const moveData = `  db: { volumes: ["/srv/db:/var/lib/postgresql/data"] }`;
  await swarm("env unset --stack staging PAYMENT_KEY");
  await reader.run(`sed -i '/^services:/a\\${moveData}' compose.staging.yaml`);
  const log = await reader.run("! pulumi up --stack staging --yes --skip-preview 2>&1");
  assert.match(log, /PAYMENT_KEY.*`digitalocean-swarm --stack staging env set PAYMENT_KEY /);
  assert.match(log, /stack shop: error: [^]*digitalocean-swarm --stack staging volumes export/);
  assert.doesNotMatch(log, /`digitalocean-swarm [a-z]|`pulumi up`/);
}

export async function leavingColleague(tutorial: Tutorial): Promise<void> {
  const { reader } = tutorial;
  await reader.run("umask 077; pulumi stack output --show-secrets sshPrivateKey >~/old-key");
  assert.deepEqual(await loginsWithOldKey(tutorial), ["accepted", "accepted"]);
  // The same passphrase gets a new salt, so all secrets are encrypted anew.
  await reader.paste("pulumi stack change-secrets-provider passphrase", [
    [/to protect config\/secrets:/, PASSPHRASE, "once"],
    [/to confirm:/, PASSPHRASE, "once"],
  ]);
  await reader.follow(PAGE, "A colleague leaves");
  await refusesOldKey(tutorial);

  const backups = () => reader.run("digitalocean-swarm volumes backups --json");
  const before = await backups();
  await reader.follow(PAGE, "Replace the other secrets");
  assert.notEqual(await backups(), before);
}

export async function refusesOldKey(tutorial: Tutorial): Promise<void> {
  assert.deepEqual(await loginsWithOldKey(tutorial), ["Permission denied", "Permission denied"]);
}

async function loginsWithOldKey({ world, reader }: Tutorial): Promise<string[]> {
  const nodes = await nodesOf(world);
  const ssh =
    "ssh -F none -i ~/old-key -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null";
  return Promise.all(
    nodes.map(({ publicAddress }) =>
      reader
        .run(`${ssh} root@${publicAddress} echo accepted`)
        .catch((error: unknown) => /Permission denied/.exec(String(error))?.[0] ?? String(error)),
    ),
  );
}
