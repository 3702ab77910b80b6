/** Pastes the commands of "The state is lost" in docs/recovery.md, with the real Pulumi CLI. */
import { mkdtempSync, rmSync, truncateSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import * as path from "node:path";

import { pageAt } from "../../docs/pages";
import { needing } from "../../needs";
import { Colleague } from "../helpers/colleague";

const withPulumi = needing("pulumi");
const [, SECTION = ""] = pageAt("docs/recovery.md").split("\n## The state is lost\n");
const [RESTORE = "", RENAME = ""] = [...SECTION.matchAll(/```console\n([^]*?)```/g)].map(
  ([, block]) => block,
);
jest.setTimeout(600_000);

let home: string;
let user: Colleague;

beforeEach(() => void (home = mkdtempSync(path.join(tmpdir(), "lost-state-"))));
afterEach(() => rmSync(home, { recursive: true }));

async function deployTwice(): Promise<void> {
  user = await Colleague.create(path.join(home, "shop"), {
    HOME: home,
    // The providers stay where they are installed.
    PULUMI_HOME: process.env.PULUMI_HOME ?? path.join(homedir(), ".pulumi"),
    PULUMI_BACKEND_URL: `file://${home}`,
    PULUMI_CONFIG_PASSPHRASE: "old",
    PULUMI_CREDENTIALS_PATH: home,
    PULUMI_SKIP_CONFIRMATIONS: "true",
    PULUMI_SKIP_UPDATE_CHECK: "true",
    SITE: path.join(home, "site"),
  });
  await user.release("second");
}

withPulumi("the newest copy replaces a state that is damaged or deleted", async () => {
  await deployTwice();
  const stacks = path.join(home, ".pulumi/stacks");
  const losses = [
    () => truncateSync(path.join(stacks, "shop/prod.json"), 500),
    () => rmSync(stacks, { recursive: true }),
  ];

  for (const lose of losses) {
    lose();
    await expect(user.run("pulumi preview --stack prod")).rejects.toThrow();
    const printed = await user.run(RESTORE);
    expect(printed).toContain("2 unchanged");
    expect(printed).not.toMatch(/to (create|update|replace)/);
  }
});

withPulumi("after a lost passphrase, a new Pulumi stack deploys, and the old state is kept", async () => {
  await deployTwice();
  await user.run("pulumi config set --secret key made-up");
  user.env.PULUMI_CONFIG_PASSPHRASE = "new";

  await user.run(RENAME);
  expect(await user.run("pulumi config get key")).toContain("# unset");
  await user.release("third");
  expect(user.live).toBe("third");

  user.env.PULUMI_CONFIG_PASSPHRASE = "old";
  expect(await user.run("pulumi stack export --stack prod-old --show-secrets")).toContain("second");
});
