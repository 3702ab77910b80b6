/** Runs the commands with the Pulumi CLI and no login. A local server stands in for Pulumi Cloud. */
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { type Result, run } from "../../../commands/common/process";
import { needing } from "../../needs";

const withPulumi = needing("pulumi");
const CLI = ["-r", require.resolve("sucrase/register"), require.resolve("../../../commands/cli")];
const SECONDS = 300;
jest.setTimeout(SECONDS * 1000);

let folder: string;
let requests: string[];
const cloud = createServer((request, response) => {
  requests.push(request.url ?? "");
  response.writeHead(401).end(JSON.stringify({ code: 401, message: "Unauthorized" }));
});

beforeAll(() => once(cloud.listen(0, "127.0.0.1"), "listening"));
afterAll(() => once(cloud.close(), "close"));
beforeEach(() => {
  requests = [];
  folder = mkdtempSync(path.join(tmpdir(), "login-"));
  writeFileSync(path.join(folder, "Pulumi.yaml"), "name: shop\nruntime: nodejs\n");
  writeFileSync(path.join(folder, "Pulumi.prod.yaml"), "config: {}\n");
  writeFileSync(path.join(folder, "compose.yaml"), "services: { web: { image: nginx } }\n");
});
afterEach(() => rmSync(folder, { recursive: true }));

function inEditorTerminal(command: string, token = ""): Promise<Result> {
  return run(process.execPath, [...CLI, ...command.split(" ")], {
    cwd: folder,
    seconds: SECONDS,
    env: {
      CURSOR_TRACE_ID: "1",
      PULUMI_ACCESS_TOKEN: token,
      PULUMI_BACKEND_URL: `http://127.0.0.1:${(cloud.address() as AddressInfo).port}`,
      PULUMI_CREDENTIALS_PATH: path.join(folder, "home"),
      PULUMI_HOME: path.join(folder, "home"),
      PULUMI_SKIP_UPDATE_CHECK: "true",
    },
  });
}

withPulumi.each([
  "deploy --yes",
  "doctor",
  "env list",
  "env list --stack prod",
  "init --yes --name shop",
  "status",
])("`%s` says to log in, and does not sign up for an account", async command => {
  const { code, stdout, stderr } = await inEditorTerminal(command);

  expect(requests).toEqual([]);
  expect(stdout + stderr).toMatch(/Run\s+`pulumi login`/);
  expect(stdout + stderr).toMatch(/unset [\w ]*CURSOR_TRACE_ID/);
  expect(stdout + stderr).not.toContain("select the stack");
  expect(code).toBeGreaterThan(0);
});

withPulumi("a rejected token is named as the cause", async () => {
  const { stderr } = await inEditorTerminal("status", "expired");
  expect(stderr).toMatch(/rejected the access token.*`pulumi login`/);
});
