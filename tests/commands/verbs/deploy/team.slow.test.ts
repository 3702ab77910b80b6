/** Two colleagues use the real Pulumi CLI, with one state in an S3 server. */
import { once } from "node:events";
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { commitAll, gitIn } from "../../../checkout";
import { needing } from "../../../needs";
import { installS3Server, startS3Server } from "../../../s3-server";
import { Colleague, OpenDeploy } from "../../helpers/colleague";

const withTeam = needing("pulumi", "venv", "terminal");
const HOST = "127.0.0.1";
const KEY = { accessKeyId: "team", secretAccessKey: "made-up-secret" };
const OUTDATED = /warning: this checkout lacks the live commit \w{7} \("Show second", written by Author/;
jest.setTimeout(900_000);

let folder: string;
let stopServer: (() => Promise<void>) | undefined;

beforeEach(() => void (folder = mkdtempSync(path.join(tmpdir(), "team-"))));
afterEach(async () => {
  OpenDeploy.closeAll();
  await stopServer?.();
  rmSync(folder, { recursive: true });
});

async function freePort(): Promise<number> {
  const server = createServer();
  await once(server.listen(0, HOST), "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}

/** Returns two checkouts of the commit that is deployed. Bob's checkout pulls from Ann's. */
async function team(): Promise<{ ann: Colleague; bob: Colleague }> {
  const port = await freePort();
  mkdirSync(path.join(folder, "buckets/state"), { recursive: true });
  await installS3Server();
  stopServer = await startS3Server({ folder: path.join(folder, "buckets"), host: HOST, port, ...KEY });

  const ann = await Colleague.create(path.join(folder, "ann"), {
    SITE: path.join(folder, "site"),
    AWS_ACCESS_KEY_ID: KEY.accessKeyId,
    AWS_SECRET_ACCESS_KEY: KEY.secretAccessKey,
    AWS_EC2_METADATA_DISABLED: "true",
    AWS_RESPONSE_CHECKSUM_VALIDATION: "when_required",
    PULUMI_BACKEND_URL: `s3://state?endpoint=http://${HOST}:${port}&region=us-east-1&s3ForcePathStyle=true`,
    PULUMI_CONFIG_PASSPHRASE: "old",
    PULUMI_CREDENTIALS_PATH: folder,
    PULUMI_SKIP_UPDATE_CHECK: "true",
  });
  return { ann, bob: await ann.clone(path.join(folder, "bob")) };
}

async function decline(deploy: OpenDeploy): Promise<string> {
  deploy.type("no\r");
  const screen = await deploy.end();
  expect(screen).toContain("Nothing was changed");
  return screen;
}

async function confirmAndThenDecline(deploy: OpenDeploy): Promise<void> {
  deploy.type("yes\r");
  await deploy.shows("(yes/no)", 2);
  expect(await decline(deploy)).toMatch(
    /yes\/no.*was updated.*changes Command site.*lacks the live commit.*yes\/no/,
  );
}

interface Ending {
  /** What happens before the colleague deploys. */
  readonly begin?: (deploy: OpenDeploy) => void;
  readonly end: (deploy: OpenDeploy) => unknown;
}

withTeam.each<[string, Ending]>([
  ["yes", { end: confirmAndThenDecline }],
  ["no", { end: decline }],
  ["Ctrl-C", { end: deploy => deploy.type("\u0003") }],
  ["a closed terminal", { end: deploy => deploy.closeTerminal() }],
  [
    "a laptop that wakes up",
    {
      begin: deploy => deploy.signal("SIGSTOP"),
      end: deploy => {
        deploy.signal("SIGCONT");
        return confirmAndThenDecline(deploy);
      },
    },
  ],
])("an open question blocks nobody, and %s keeps a colleague's newer state", async (_, { begin, end }) => {
  const { ann, bob } = await team();
  await ann.commit("draft");
  const deploy = await ann.startDeploy();
  begin?.(deploy);

  // Bob needs no `pulumi cancel`, and that command does no harm.
  await bob.release("faulty");
  await bob.run("pulumi cancel --yes");
  const readState = () => bob.run("pulumi stack export; pulumi stack history --json");
  const state = await readState();

  await end(deploy);
  await deploy.end();
  expect([await readState(), bob.live]).toEqual([state, "faulty"]);

  gitIn(bob.dir, "revert", "--no-edit", "HEAD");
  await bob.run("digitalocean-swarm deploy --yes");
  expect(bob.live).toBe("first");
});

withTeam(
  "an outdated checkout is warned, and refused with --yes, until it has pulled, whatever else it has run",
  async () => {
    const { ann, bob } = await team();
    expect(await ann.release("second")).not.toContain("warning");

    expect(await decline(await bob.startDeploy())).toMatch(OUTDATED);
    // Version 0.11.0 leaves a failed update without changes after a "no".
    await bob.run(`pulumi refresh --yes --skip-preview; pulumi refresh --yes --skip-preview
    echo 'process.exit(1)' >index.js; ! pulumi up --yes --skip-preview; git checkout index.js`);
    expect(await decline(await bob.startDeploy())).toMatch(OUTDATED);

    // Bob has not even fetched.
    const refusal = await bob.run("! digitalocean-swarm deploy --yes");
    expect(refusal).toMatch(/nothing was deployed, because this checkout lacks the live commit .*`git pull`/);
    expect([bob.live, await bob.run("git log --format=%s @{upstream}")]).toEqual([
      "second",
      expect.not.stringContaining("second"),
    ]);

    const confirmed = await bob.startDeploy();
    confirmed.type("yes\r");
    expect([await confirmed.end(), bob.live]).toEqual([expect.stringMatching(OUTDATED), "first"]);

    // Ann's checkout is ahead of the commit that Bob has deployed.
    expect(await ann.run("digitalocean-swarm deploy --yes")).not.toContain("warning");
    await bob.run("git pull; pulumi config set version third");
    expect(await bob.run("digitalocean-swarm deploy --yes")).not.toContain("warning");

    // A checkout of an earlier commit has no upstream branch, so it can go back.
    await ann.release("fourth");
    expect(await bob.run("git checkout --detach; digitalocean-swarm deploy --yes")).toContain(
      "lacks the live",
    );
    expect(bob.live).toBe("third");

    await ann.release("fifth");
    expect(await bob.run("rm -rf .git; digitalocean-swarm deploy --yes")).not.toContain("warning");
    expect(bob.live).toBe("third");
  },
);

/** A node's join, with the triggers of a real one. Without a script, it connects to no host. */
const JOIN = `new (require("@pulumi/command").remote.Command)(
  "swarm-manager-0-join",
  { connection: { host: "${HOST}" }, triggers: ["7010", "0 " + (new pulumi.Config().get("reconcile") ?? "")] },
  { parent: new pulumi.ComponentResource("digitalocean-swarm:index:Swarm", "swarm") },
);
`;

withTeam("--yes lets an outdated checkout repair, but not undo a colleague's repair", async () => {
  const { ann, bob } = await team();
  appendFileSync(path.join(ann.dir, "index.js"), JOIN);
  commitAll(ann.dir, "Add a node");
  await bob.run("git pull");
  await ann.run("pulumi config set reconcile monday");
  await ann.release("second");

  expect(await bob.run("! digitalocean-swarm deploy --yes")).toContain("nothing was deployed");
  expect(await bob.run("pulumi config set reconcile tuesday; digitalocean-swarm deploy --yes")).toMatch(
    /lacks the live commit[^]*reconciled the nodes/i,
  );
});

withTeam("a yes applies to the previewed Pulumi stack, after one prompt for the passphrase", async () => {
  const { ann } = await team();
  await ann.run("pulumi stack init staging; pulumi config set version staged; pulumi stack select prod");
  await ann.commit("second");

  const deploy = await ann.startDeploy({ typedPassphrase: "old" });
  await ann.run("pulumi stack select staging");
  deploy.type("yes\r");
  const screen = await deploy.end();

  expect([ann.live, screen.match(/Passphrase|yes\/no|warning/g)]).toEqual([
    "second",
    ["Passphrase", "yes/no"],
  ]);
});

withTeam(
  "the error about a lock says how to check its holder, before it advises `pulumi cancel`",
  async () => {
    const { ann, bob } = await team();
    // The program kills the Pulumi CLI, which leaves its lock.
    const pid = await ann.run(`echo 'process.kill(Number(process.env.CLI), "SIGKILL")' >index.js
    bash -c 'echo $$; CLI=$$ exec pulumi up --yes --skip-preview >/dev/null 2>&1' | cat`);
    const check = `ps -p ${Number.parseInt(pid, 10)}`;

    await bob.commit("second");
    const [before = ""] = (await bob.run("! digitalocean-swarm deploy --yes")).split("pulumi cancel");
    expect(before).toMatch(new RegExp(`currently locked[^]*\`${check}\``));

    await bob.run(`if ${check}; then exit 1; fi; pulumi cancel --yes; digitalocean-swarm deploy --yes`);
    expect(bob.live).toBe("second");
  },
);

withTeam("after a change of the passphrase, the errors name the cause, and their advice works", async () => {
  const { ann, bob } = await team();
  const commands = ["deploy --yes", "env list"].map(command => `! digitalocean-swarm ${command}`);
  await ann.run(`echo kept | pulumi config set --secret --path 'keys.KEPT'
    echo new | pulumi stack change-secrets-provider passphrase`);
  commitAll(ann.dir, "Change the passphrase");

  // Bob has not pulled. With the old passphrase, only the state is unreadable.
  const advice = /incorrect passphrase[^]*`?git pull/;
  expect(await bob.run("! digitalocean-swarm deploy --yes")).toMatch(advice);
  await bob.run(`echo made-up | pulumi config set --secret --path 'later["sms.key"][0]'`);
  bob.env.PULUMI_CONFIG_PASSPHRASE = "new";
  for (const command of commands) expect(await bob.run(command)).toMatch(advice);

  // Bob's merge keeps Ann's file, and adds his value.
  const file = path.join(bob.dir, "Pulumi.prod.yaml");
  const [value = ""] = /^ {2}shop:later:\n(?: {4}.*\n)+/m.exec(readFileSync(file, "utf8")) ?? [];
  await bob.run("git checkout .; git pull");
  writeFileSync(file, readFileSync(file, "utf8").replace("config:\n", `config:\n${value}`));

  const repair = `pulumi config set --stack prod --secret --path 'shop:later["sms.key"][0]'`;
  for (const command of commands) {
    const output = await bob.run(command);
    expect(output).toContain("older than a change of the passphrase");
    expect(output.match(/pulumi config set .*/g)).toEqual([repair]);
  }
  await bob.run(`echo made-up | ${repair}`);
  await bob.release("second");
  expect(bob.live).toBe("second");
});
