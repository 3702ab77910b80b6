/** A proxy without a load balancer gets, renews and keeps its certificates, with the default `retrySeconds`. */
import * as assert from "node:assert/strict";

import { ask } from "../../clients/account-api";
import { command, pulumi } from "../../clients/commands";
import { sideBySide } from "../../clients/direct-stack";
import { failuresDuring, pageOf, type Site } from "../../clients/https";
import { DOMAIN, fileOf, server } from "../../fixtures/ingress-app/app";
import type { Outside } from "../../fixtures/outside";
import { say } from "../../runner/make-world";
import type { World } from "../../runner/world";

const STORE = "/var/lib/docker/volumes/ingress_certificates/_data/acme.json";
const MINUTE = "digitalocean-swarm-minute";
const SLOW_IP_MS = 15_000;

/** A task that moves changes Traefik's configuration, and would make Traefik repeat its orders by chance. */
export const ON_WORKER = { deploy: { placement: { constraints: ["node.role == worker"] } } };

interface Setup {
  readonly world: World;
  readonly outside: Outside;
  readonly config: { readonly stacks: object } & Record<string, unknown>;
  readonly env: Readonly<Record<string, string>>;
  /** A site of `config`, whose service runs on a worker. */
  readonly site: Site;
}

export async function certificateCases(setup: Setup): Promise<void> {
  const cases = {
    "missing-certificate": retriesMissing,
    "expired-certificate": renewsExpired,
    "replace-without-certificates": copiesToSuccessor,
    "replace-unreachable-manager": ordersOnSuccessor,
  };
  for (const [name, run] of Object.entries(cases))
    await sideBySide(setup.world, { [name]: () => run(setup) });
}

/** Points a name to another droplet, and returns the function that corrects the record. */
async function misdirect({ world, outside }: Setup, host: string): Promise<() => Promise<unknown>> {
  const records = `domains/${DOMAIN}/records`;
  const record = { type: "A", name: host.replace(`.${DOMAIN}`, ""), data: outside.address };
  const created = await ask<{ domain_record: { id: number } }>(world, "POST", records, record);
  return () => ask(world, "DELETE", `${records}/${created.domain_record.id}`);
}

async function retriesMissing(setup: Setup): Promise<void> {
  const { world, config, env, site } = setup;
  const first = { ...site, name: `first.${DOMAIN}` };
  const second = { ...site, name: `second.${DOMAIN}` };
  const correctFirst = await misdirect(setup, first.name);
  const correctSecond = await misdirect(setup, second.name);
  const late = { compose: JSON.stringify(fileOf({ web: server([first.name, second.name], ON_WORKER) })) };
  const withLate = { ...config, stacks: { ...config.stacks, late } };

  await world.onControl(`systemctl stop ${MINUTE}.timer`);
  const { log } = await world.up(withLate, { env });
  assert.match(log, /first.example.org has no certificate yet. Check that the name points to the ingress/);

  await correctFirst();
  assert.match((await world.up(withLate, { env })).log, /late_web serves https:\/\/first.example.org/);
  await pageOf(first);

  await assert.rejects(pageOf(second), /certificate/);
  await correctSecond();
  await world.onControl(`systemctl start ${MINUTE}.timer ${MINUTE}.service`);
  await world.eventually(120, "the timer to get the certificate", () => pageOf(second));
}

/** Replaces the certificate of the host name in the first argument with an expired certificate. */
const EXPIRE = `import base64, json, subprocess, sys, tempfile
host = sys.argv[1]
folder = tempfile.mkdtemp()
open(folder + "/ca.cnf", "w").write("[ca]\\ndefault_ca=c\\n[c]\\ndatabase=index\\nnew_certs_dir=.\\nrand_serial=yes\\ndefault_md=sha256\\npolicy=p\\ncopy_extensions=copy\\n[p]\\ncommonName=supplied")
subprocess.run(f"""touch index
openssl req -new -newkey rsa:2048 -noenc -keyout key -out request -subj /CN={host} -addext subjectAltName=DNS:{host}
openssl ca -batch -notext -config ca.cnf -selfsign -keyfile key -in request -out certificate -startdate 200101000000Z -enddate 200401000000Z""", shell=True, check=True, cwd=folder)
store = json.load(open("${STORE}"))
(entry,) = (entry for entry in store["acme"]["Certificates"] if entry["domain"]["main"] == host)
entry.update({name: base64.b64encode(open(f"{folder}/{name}", "rb").read()).decode() for name in ("key", "certificate")})
json.dump(store, open("${STORE}", "w"))`;

async function renewsExpired(setup: Setup): Promise<void> {
  const { world, config, env, site } = setup;
  const restarts = async () =>
    Number(
      await world.onControl(
        "docker service inspect --format '{{.Spec.TaskTemplate.ForceUpdate}}' ingress_traefik",
      ),
    );

  const correct = await misdirect(setup, site.name);
  await world.onControl(`python3 - ${site.name}`, EXPIRE);
  await world.onControl("docker service update --force --quiet ingress_traefik");
  await world.eventually(120, "the renewal to fail", () =>
    world.onControl("docker logs $(docker ps -qf name=ingress_traefik) 2>&1 | grep 'Error renewing'"),
  );
  const before = await restarts();

  // A restart would not help while the name leads elsewhere.
  const { log } = await world.up(config, { env });
  await assert.rejects(pageOf(site), /certificate/);
  assert.equal(await restarts(), before);

  await correct();
  const { log: renewed } = await world.up(config, { env });
  await pageOf(site);
  assert.equal(await restarts(), before + 1);
  assert.match(log, /has expired on 2020-04-01. `digitalocean-swarm [^`]*logs traefik` shows why/);
  assert.doesNotMatch(renewed, /warning/);
}

/** Runs `replace manager` while the reserved IP is slow to move, and returns its output. */
async function replaceManager({ world, env }: Setup): Promise<string> {
  await world.lab.behave({ actionMs: SLOW_IP_MS });
  const output = await command(world, "replace manager --yes", 0, { env }).finally(() =>
    world.lab.behaveAsUsual(),
  );
  world.adopt(await pulumi(world, ["stack", "output", "--json", "--show-secrets"]));
  return output;
}

async function copiesToSuccessor(setup: Setup): Promise<void> {
  const { world, outside, site } = setup;
  const stored = await world.onControl(`cat ${STORE}`);
  const orders = await outside.orders();
  assert.ok(orders > 0);

  let output = "";
  const failures = await failuresDuring(
    site,
    "the replacement",
    async () => (output = await replaceManager(setup)),
  );
  say(
    `       ${(await outside.orders()) - orders} new orders; failures: ${[...new Set(failures)].join("; ")}`,
  );
  assert.deepEqual(
    failures.filter(failure => failure.includes("certificate")),
    [],
  );
  assert.equal(await outside.orders(), orders);
  await pageOf(site);
  assert.equal(await world.onControl(`stat --format %a ${STORE}`), "600");

  const keys = [...stored.matchAll(/"(?:key|PrivateKey)": "([^"]+)"/g)].map(([, key = ""]) =>
    key.slice(60, 120),
  );
  const state = await pulumi(world, ["stack", "export", "--show-secrets"]);
  const journal = await world.onControl("journalctl --no-pager --all");
  assert.ok(keys.length > 1);
  assert.ok(!keys.some(key => [output, state, journal].some(text => text.includes(key))), "a key has leaked");
}

async function ordersOnSuccessor(setup: Setup): Promise<void> {
  const { world, config, env, site } = setup;
  await world.inside(world.node("manager-0"), "systemctl mask --now ssh.socket ssh.service");
  const output = await replaceManager(setup);
  assert.match(output, /the old manager's certificates could not be read/);
  assert.doesNotMatch(output, /has no certificate/);
  await pageOf(site);
  await world.unchanged(config, { env });
}
