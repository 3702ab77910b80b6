import { once } from "node:events";
import { existsSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

import { needing } from "../needs";
import { FakePrograms } from "./helpers/fake-programs";
import { OUTPUTS } from "./helpers/fixtures";

let fake: FakePrograms;
afterEach(() => fake.remove());

test.each([
  [["statu"], /unknown command 'statu'/],
  [["--outputs", "missing.json", "status"], /^error: missing\.json cannot be read: ENOENT[^\n]*\n$/],
  [
    ["status"],
    /^error: `pulumi stack export --show-secrets` failed; run this in the directory .*\nno stack\n$/,
  ],
])(
  "a command that cannot do its work ends with status 2, and without a stack trace: %j",
  async (args, message) => {
    fake = new FakePrograms({ pulumi: "echo no stack >&2; exit 1" });
    const { code, stdout, stderr } = await fake.start(...args).end;
    expect([code, stdout]).toEqual([2, ""]);
    expect(stderr).toMatch(message);
  },
);

test("if Pulumi is killed, as it is at the time limit, the error does not blame the directory", async () => {
  fake = new FakePrograms({ pulumi: "kill -KILL $$" });
  const { code, stderr } = await fake.start("status").end;
  expect([code, stderr]).toEqual([2, expect.stringContaining("it was killed before it finished")]);
  expect(stderr).not.toContain("directory");
});

test("without the passphrase of the stack's secrets, no Docker context is made, and the error says how to give it", async () => {
  const said = "error: passphrase must be set with PULUMI_CONFIG_PASSPHRASE or PULUMI_CONFIG_PASSPHRASE_FILE";
  fake = new FakePrograms({ pulumi: `echo '${said}' >&2; exit 1`, docker: "" });
  const { code, stderr } = await fake.start("context").end;
  expect([code, stderr]).toEqual([
    2,
    expect.stringContaining("&& export PULUMI_CONFIG_PASSPHRASE`, type the passphrase"),
  ]);
  expect(fake.calls().filter(call => !call.startsWith("pulumi stack "))).toEqual([]);
});

test("if an output that is needed to reach the cluster is missing, no Docker context is made, and the error names it", async () => {
  fake = new FakePrograms({ docker: "" });
  fake.write("outputs.json", JSON.stringify({ ...OUTPUTS, sshPrivateKey: "" }));
  const { code, stderr } = await fake.start("--outputs", "outputs.json", "context").end;
  expect([code, stderr]).toEqual([2, expect.stringContaining("are missing: sshPrivateKey.")]);
  expect([fake.calls(), existsSync(fake.at(".ssh"))]).toEqual([[], false]);
});

test.each(["utf8", "utf16le"] as const)(
  "--outputs reads a file in %s with a byte order mark",
  async encoding => {
    fake = new FakePrograms({ docker: "" });
    const outputs = JSON.stringify({ ...OUTPUTS, sshPrivateKey: "" });
    writeFileSync(fake.at("outputs.json"), `\ufeff${outputs}`, encoding);
    const { stderr } = await fake.start("--outputs", "outputs.json", "context").end;
    expect(stderr).toContain("are missing: sshPrivateKey.");
  },
);

needing("ssh")(
  "if no host responds, status blames the connection from this machine, not the cluster",
  async () => {
    fake = new FakePrograms({});
    // A port that nobody listens on.
    const server = createServer().listen(0, "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address() as { port: number };
    server.close();
    const here = (nodes: readonly object[]) => nodes.map(node => ({ ...node, publicAddress: "127.0.0.1" }));
    const outputs = {
      ...OUTPUTS,
      sshPort: port,
      controlEndpoint: "127.0.0.1",
      managers: here(OUTPUTS.managers),
      workers: here(OUTPUTS.workers),
    };
    fake.write("outputs.json", JSON.stringify(outputs));
    const { code, stdout } = await fake.start("--outputs", "outputs.json", "status", "--json").end;
    expect(code).toBe(2);
    const { findings } = JSON.parse(stdout) as { findings: object[] };
    expect(findings).toEqual([
      {
        about: "swarm",
        what: expect.stringMatching(
          /^this machine cannot connect to any node over SSH \(manager-0: .*Connection refused\)$/,
        ) as string,
        todo: expect.stringContaining("`systemctl restart ssh`") as string,
      },
    ]);
    expect(fake.temporary()).toEqual([]);
  },
);

test("after Ctrl-C no key is left behind", async () => {
  fake = new FakePrograms({ ssh: 'touch "$DIR/started"; exec sleep 600' });
  fake.write("outputs.json", JSON.stringify(OUTPUTS));
  const { child, end } = fake.start("--outputs", "outputs.json", "ssh", "web-0");
  for (let i = 0; i < 5000 && !existsSync(fake.at("started")); i++) await sleep(20);
  expect(fake.temporary()).toHaveLength(1);
  child.kill("SIGINT");
  expect((await end).code).toBe(130);
  expect(fake.temporary()).toEqual([]);
});
