/** `status` and `orphans` report the same leftovers. */
import { type DropletBody, SSH_RULE } from "../../../../lab/tests/api/helpers";
import { run, swarmIs } from "../../helpers/commands-in-lab";
import { CLUSTER, engineNode, found } from "../../helpers/fixtures";
import { LabAccount, StackInLab, TAG } from "../../helpers/stack-in-lab";

const OTHER_TAG = "swarm-bbbbbbb";
const DATA_WARNING = "Warning: this droplet may have data";

let account: LabAccount;
let stack: StackInLab;
beforeEach(async () => {
  account = await LabAccount.start();
  stack = new StackInLab(account);
  await account.lab.post("/v2/tags", { name: OTHER_TAG });
});

async function create(path: string, body: object): Promise<string> {
  const response = await account.lab.post<Record<string, { id?: string; ip: string }>>(`/v2/${path}s`, body);
  const { id, ip } = response.body[path] ?? { ip: "" };
  return id ?? ip;
}
const volume = (name: string) => create("volume", { name, region: "fra1", size_gigabytes: 1 });
const reservedIp = (region: string) => create("reserved_ip", { region });
function balancer(name: string, tag: string): Promise<string> {
  const rule = { entry_protocol: "http", entry_port: 80, target_protocol: "http", target_port: 80 };
  return create("load_balancer", { name, tag, region: "fra1", forwarding_rules: [rule] });
}
const tagged = (name: string, more = {}) => account.lab.droplet({ name, tags: [TAG], ...more });

const advanceClock = (hours: number) =>
  jest.spyOn(Date, "now").mockReturnValue(Date.now() + hours * 3_600_000);

/** Runs `orphans`. `deleted` has the path of each printed command. */
async function orphans() {
  const { stdout: text, status } = await run(stack, "orphans");
  const deleted = text.match(/(?<=curl -X DELETE .*\/v2\/).*/g) ?? [];
  const possiblyOurs =
    text.match(/(?<=^ {2}(droplet|firewall|volume|load balancer|reserved IP) )[^\s:]+/gm) ?? [];
  return { text, status, deleted, possiblyOurs };
}

async function status(meanwhile?: () => void) {
  const { stdout, status: exitStatus } = await run(stack, "status --json", meanwhile);
  const report = JSON.parse(stdout) as Record<"findings" | "notes", { what: string; todo: string }[]>;
  const texts = (key: "findings" | "notes") => report[key].map(({ what, todo }) => `${what}. ${todo}`);
  return { exitStatus, findings: texts("findings"), notes: texts("notes") };
}

/** Lets the swarm list one more node, which a deployment has added. */
function joinSwarm({ name }: DropletBody, address?: string): void {
  const node = engineNode("extra", {
    Description: { Hostname: name },
    Spec: { Role: "worker", Availability: "active", Labels: { "digitalocean-swarm.node": "web-2" } },
    Status: { State: "ready", Addr: address },
  });
  swarmIs(found({ nodes: [...CLUSTER.nodes.map(declared => engineNode(declared.name)), node] }));
}

/** Creates a second cluster with the default name. */
async function createNamesake(): Promise<void> {
  const volumes = [await volume("swarm-db-0-data-2222222")];
  const { id } = await account.lab.droplet({
    name: "swarm-db-0-2222222",
    tags: [OTHER_TAG, "everybody"],
    volumes,
  });
  await account.lab.reservedIp(id);
  await account.clusterFirewall("swarm-2222222", OTHER_TAG);
  await balancer("ingress-2222222", OTHER_TAG);
}

test("what a user or another Pulumi stack has put beside the cluster gets no command, and fails nothing", async () => {
  await stack.deploy();
  await createNamesake();
  await tagged("bastion");
  await tagged("swarm-notes-1111111");
  await account.lab.firewall({ name: "office", tags: [TAG] });
  await account.lab.firewall({ name: "swarm-1111111", tags: [TAG] });
  const denial = { action: "deny", protocol: "tcp", ports: "7946", sources: { tags: [TAG] } };
  await account.lab.firewall({ name: "swarm-3333333", tags: [TAG], inbound_rules: [denial] });
  await balancer("ingress-1111111", TAG);
  await balancer("the-users-own", TAG);
  await volume("swarm-db-0-data-1111111");
  await volume("photos");
  stack.add("any", "any", await volume("swarm-db-1-data-1111111"));
  const address = await reservedIp("fra1");
  await reservedIp("nyc3");

  expect(await orphans()).toMatchObject({
    status: 0,
    deleted: [],
    possiblyOurs: [
      ...["bastion", "swarm-notes-1111111", "swarm-1111111", "swarm-3333333"],
      ...["swarm-db-0-data-1111111", "ingress-1111111", "the-users-own", address],
    ],
  });
  expect((await run(stack, "orphans --json")).stdout).toBe("[]\n");
  expect(await status()).toEqual({ exitStatus: 0, findings: [], notes: [] });
});

describe("a droplet with the cluster's tag and a node's name that the state lacks", () => {
  beforeEach(() => stack.deploy());

  test("both commands report the droplet, and its command has a warning about data", async () => {
    const { id, name } = await tagged("swarm-gpu-0-1111111", { size: "gpu-4000adax1-20gb" });
    const { text, ...result } = await orphans();
    expect(result).toMatchObject({ status: 1, deleted: [`droplets/${id}`] });
    expect(text).toContain(DATA_WARNING);
    expect(JSON.parse((await run(stack, "orphans --json")).stdout)).toEqual([{ id, name, tag: TAG }]);
    expect(await status()).toMatchObject({
      exitStatus: 1,
      findings: [
        expect.stringMatching(/^the droplet swarm-gpu-0-1111111 .* is billed.*digitalocean-swarm orphans/),
      ],
    });
  });

  test.each([0, 1])("a node's duplicate with %i volumes is not taken for that node", async count => {
    const volumes = count === 0 ? [] : [await volume("rows")];
    const { id } = await tagged("swarm-web-0-0a1b2c3", { volumes });
    const { deleted, text } = await orphans();
    expect([deleted, text.includes(DATA_WARNING)]).toEqual([[`droplets/${id}`], count > 0]);
    expect((await status()).findings).toEqual([expect.stringContaining(`(${id})`)]);
  });

  test.each(["hostname", "address"])("it gets no command if the swarm lists its %s", async key => {
    const droplet = await tagged("swarm-web-2-1111111");
    if (key === "hostname") joinSwarm(droplet);
    else joinSwarm({ ...droplet, name: "renamed" }, droplet.networks.v4[0]?.ip_address);

    const { text, ...result } = await orphans();
    expect(result).toMatchObject({ status: 1, deleted: [] });
    expect(text).toContain("the swarm lists it");
    expect((await run(stack, "orphans --json")).stdout).toBe("[]\n");
    expect((await status()).findings).toEqual([
      expect.stringMatching(
        /its droplet is not in Pulumi's state.*import.*docker node rm --force id-of-extra/,
      ),
    ]);
  });

  test("it gets no command if the outputs have it as a node", async () => {
    stack.resources = stack.resources.filter(({ urn }) => !urn.endsWith("::swarm-web-1"));
    expect(await orphans()).toMatchObject({ status: 1, deleted: [] });
    expect((await status()).findings).toEqual([
      expect.stringContaining("is the node web-1, so do not delete it"),
    ]);
  });

  test("it gets no command if the swarm cannot be asked", async () => {
    await tagged("swarm-web-2-1111111");
    swarmIs({ ...found(), swarm: { error: "timed out" } });
    const { text, ...result } = await orphans();
    expect(result).toMatchObject({ status: 1, deleted: [] });
    expect(text).toContain("the swarm could not be asked (timed out)");
  });
});

describe("a deployment is creating a droplet", () => {
  let droplet: DropletBody;
  beforeEach(async () => {
    await stack.deploy();
    droplet = await stack.beginDroplet("web-2");
  });

  test("`status` only notes the droplet, and the command of `orphans` has a warning", async () => {
    expect(await status()).toEqual({
      exitStatus: 0,
      findings: [],
      notes: [expect.stringMatching(/a deployment is creating the droplet.*digitalocean-swarm orphans/)],
    });
    expect((await orphans()).text).toMatch(/Warning: a deployment is creating this droplet.*\n.*\n.*curl/);
  });

  test("`status` does not fail if the deployment has begun after the first read of the state", async () => {
    const creations = stack.pending.splice(0);
    expect((await status(() => (stack.pending = creations))).exitStatus).toBe(0);
    stack.pending = [];
    expect(await status(() => stack.save("web-2", droplet))).toEqual({
      exitStatus: 0,
      findings: [],
      notes: [],
    });
  });

  test("`status` does not fail when the droplet has joined, until the deployment has ended", async () => {
    stack.save("web-2", droplet);
    joinSwarm(droplet);
    expect(await status()).toMatchObject({
      exitStatus: 0,
      notes: [expect.stringContaining("a deployment is running")],
    });
    stack.pending = [];
    expect((await status()).findings).toEqual([expect.stringContaining("a deployment has not finished")]);
  });

  test("`status` fails once no deployment can still be waiting for the droplet", async () => {
    advanceClock(2);
    expect((await status()).findings).toEqual([expect.stringContaining(`(${droplet.id})`)]);
  });

  test("`status` fails if a later deployment has created that node again", async () => {
    const later = new Date(Date.now() + 60_000).toISOString();
    stack.save("web-2", await tagged("swarm-web-2-2222222"), later);
    expect((await status()).findings).toEqual([expect.stringContaining(`(${droplet.id})`)]);
    expect((await orphans()).text).not.toContain("Warning");
  });
});

test.each([
  ["before", []],
  ["after", ["digitalocean-swarm:index:SwarmCluster$digitalocean-swarm:index:Swarm$command:remote:Command"]],
])(
  "if the first deployment was killed %s the swarm's creation, a command depends on that",
  async (_, types) => {
    await stack.begin();
    const { id } = await stack.beginDroplet("manager-0");
    for (const type of types) stack.add(type, "swarm-bootstrap", "done");
    expect(await orphans()).toMatchObject({ status: 1, deleted: types.length > 0 ? [] : [`droplets/${id}`] });
  },
);

describe("a second copy of the cluster's firewall", () => {
  let id: string;
  beforeEach(async () => {
    await stack.deploy();
    ({ id } = await account.clusterFirewall("swarm-1111111"));
  });

  test("both commands report the copy", async () => {
    expect(await orphans()).toMatchObject({ status: 1, deleted: [`firewalls/${id}`] });
    expect((await run(stack, "orphans --json")).stdout).toBe("[]\n");
    expect(await status()).toMatchObject({
      exitStatus: 1,
      findings: [expect.stringMatching(/^the firewall swarm-1111111 is a copy.*digitalocean-swarm orphans/)],
    });
  });

  test("the copy gets no command while it is the nodes' only firewall", async () => {
    await account.lab.delete(
      `/v2/firewalls/${stack.resources.find(({ type }) => type.endsWith(":Firewall"))?.id}`,
    );
    expect(await orphans()).toMatchObject({ status: 1, deleted: [] });
  });
});

describe("`access allow`", () => {
  beforeEach(() => stack.deploy());

  test("both commands note each rule, with its address and age, until the advised command", async () => {
    await run(stack, "access allow 192.0.2.7");
    const denial = { ...SSH_RULE, action: "deny", sources: { addresses: ["203.0.113.9"] } };
    const rules = [{ ...SSH_RULE, sources: { addresses: ["2001:db8::7"] } }, denial];
    await account.lab.firewall({ name: `${TAG}-access`, tags: [TAG], inbound_rules: rules });
    advanceClock(3.5 * 24);

    const { exitStatus, notes } = await status();
    expect([exitStatus, ...notes]).toEqual([
      0,
      expect.stringMatching(/^SSH is open to 192.0.2.7 through .*-access-ci, .* 3 days ago/),
      expect.stringMatching(/^SSH is open to 2001:db8::7 through .* `digitalocean-swarm access revoke`$/),
    ]);
    const { text, status: orphansStatus } = await orphans();
    expect([orphansStatus, ...notes.map(note => text.includes(note))]).toEqual([0, true, true]);

    await run(stack, "access revoke");
    expect((await status()).notes).toEqual([]);
  });

  test("`status` notes the rule even if no host responds", async () => {
    await run(stack, "access allow 192.0.2.7");
    swarmIs(found({}, Object.fromEntries(CLUSTER.nodes.map(({ name }) => [name, "Connection timed out"]))));
    expect((await status()).notes).toEqual([expect.stringContaining("192.0.2.7")]);
  });

  test("it warns if another firewall denies the address", async () => {
    await account.lab.firewall({
      name: "abuse",
      tags: [TAG],
      inbound_rules: [{ ...SSH_RULE, action: "deny" }],
    });
    expect((await run(stack, "access allow 192.0.2.7")).output).toContain(
      "firewall abuse denies SSH from 192.0.2.7",
    );
    expect((await run(stack, "access allow 203.0.113.7")).output).not.toContain("warning");
  });
});

test.each(["this package's program", "a program that names the cluster in its code"])(
  "after the destroy of %s, leftovers are possibly ours, and a namesake is not listed",
  async program => {
    if (program.endsWith("code"))
      Object.assign(stack.config, { "shop:managers": null, "other:managers": { count: 1 } });
    await createNamesake();
    expect((await orphans()).text).toMatch(/has no cluster.*\nNo droplet, volume/);

    const volumes = [await volume("swarm-db-0-data-1111111")];
    await account.lab.droplet({ name: "swarm-db-0-1111111", tags: ["everybody"], volumes });
    await account.lab.droplet({ name: "swarm-notes" });
    await account.lab.post("/v2/tags", { name: TAG });
    await balancer("ingress-1111111", TAG);
    const address = await reservedIp("fra1");

    expect(await orphans()).toMatchObject({
      status: 0,
      deleted: [],
      possiblyOurs: ["swarm-db-0-1111111", "swarm-db-0-data-1111111", "ingress-1111111", address],
    });
  },
);

test("a resource whose deletion is pending, and a reserved IP that the stack reads, are no orphans", async () => {
  await stack.deploy();
  const { id } = await tagged("swarm-manager-0-1111111");
  stack.resources.push(
    { urn: "old", type: "any", id: String(id), delete: true },
    { urn: "address", type: "any", id: await reservedIp("fra1"), external: true },
  );
  expect((await orphans()).text).toMatch(/^The stack knows every droplet.*\nNo droplet, volume/);
});

test("a list that the token may not read is reported as not checked", async () => {
  await stack.deploy();
  await account.refuse(403, "^/v2/(volumes|firewalls\\?)");
  const { text } = await orphans();
  expect(text).toMatch(/Not checked: DigitalOcean refused to list volumes: 403/);
  expect(text).not.toContain("No droplet, volume");
  expect((await run(stack, "status")).stdout).toContain("other firewalls of the nodes are unchecked");
});
