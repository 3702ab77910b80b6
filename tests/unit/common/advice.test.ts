import { spawnSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import * as path from "node:path";

import { addStackFlag, printable } from "../../../components/common/advice";
import { stackFiles } from "../../../components/common/pulumi-stacks";
import { FakePrograms } from "../../commands/helpers/fake-programs";
import { needing } from "../../needs";

/** Each `@` marks a place for the flag. */
const MESSAGE = [
  "Run `digitalocean-swarm@ ssh web-0 'df -h'`, then 'pulumi up@' or `pulumi up@ --refresh`",
  "  digitalocean-swarm@ volumes export a >a.tar && digitalocean-swarm@ volumes import b <a.tar",
  "Import them: tar -c . | digitalocean-swarm@ volumes import a",
  "Move it: digitalocean-swarm@ volumes move a NODE",
  "`pulumi config set@ --secret --path 'a[0]' <FILE`, `pulumi stack@`, `pulumi stack output@ urls`",
  "`digitalocean-swarm@ status`, `digitalocean-swarm --stack dev status`, `pulumi up --yes --stack dev`",
  "`pulumi stack ls`, `pulumi login`, `digitalocean-swarm init`",
  "a newer version of digitalocean-swarm has the label `digitalocean-swarm.data`",
  "  | the application logs `pulumi up`",
].join("\n");
const PLAIN = MESSAGE.replaceAll("@", "");
const NAMED = MESSAGE.replaceAll("@", " --stack staging");

test("advice gets the stack once, and only if there is one to name", () => {
  expect(addStackFlag(PLAIN, "staging")).toBe(NAMED);
  expect(addStackFlag(NAMED, "staging")).toBe(NAMED);
  expect(addStackFlag(PLAIN, undefined)).toBe(PLAIN);
});

needing("python").each([
  ["staging", NAMED],
  ["", PLAIN],
])("a manager's script does the same for the stack %j", (STACK_FOR_ADVICE, expected) => {
  const script = "import sys; from shared.progress import say; say('shop', sys.argv[1])";
  const { stderr } = spawnSync("python3", ["-Bc", script, PLAIN], {
    cwd: path.join(__dirname, "../../../nodes-program/src"),
    env: { ...process.env, STACK_FOR_ADVICE },
    encoding: "utf8",
  });
  expect(stderr).toBe(`shop: ${expected}\n`);
});

test("a project's stacks are found from a subfolder, and in its `stackConfigDir`", () => {
  const fake = new FakePrograms({});
  try {
    mkdirSync(fake.at("stacks"));
    fake.write("Pulumi.yaml", "stackConfigDir: stacks # one file each");
    for (const name of ["eu.prod.yaml", "eu.prod.deploy.yaml", "old.yaml.bak", "staging.yml"])
      fake.write(`stacks/Pulumi.${name}`, "");
    expect([...stackFiles(fake.at("notes")).keys()]).toEqual(["eu.prod", "staging"]);
  } finally {
    fake.remove();
  }
});

test.each([undefined, "prod"])("with the stack %s, a commit's subject is no advice", stack => {
  const subject = "ci: pulumi up, and `digitalocean-swarm status`";
  expect(addStackFlag(printable(subject), stack)).toBe(subject);
});
