import { existsSync, mkdirSync, rmSync } from "node:fs";
import * as path from "node:path";

import { execa } from "execa";

import { FakePrograms } from "../../tests/commands/helpers/fake-programs";
import { Lab } from "./api/helpers";

const ROOT = path.join(__dirname, "../..");

test.each([true, false])(
  "the smoke test's cleanup waits for a canceled run, which destroys its cluster: %s",
  async destroys => {
    const lab = await Lab.start();
    const url = await lab.api.app.listen({ host: "127.0.0.1", port: 0 });
    const fake = new FakePrograms({ pulumi: "echo '[{}]'" });
    const canceled = execa("sh", ["-c", "read -r _", "smoke"]);
    try {
      mkdirSync(fake.at(".smoke"));
      fake.write(
        ".smoke/run.json",
        JSON.stringify({ name: "smoke-1", passphrase: "secret", pid: canceled.pid, before: [] }),
      );
      const loader = require.resolve("../../tools/register.cjs");
      const cleanup = execa(
        process.execPath,
        ["--require", loader, `${ROOT}/tools/smoke/cli.ts`, "--cleanup"],
        {
          env: {
            DIGITALOCEAN_TOKEN: "lab",
            DIGITALOCEAN_API_URL: url,
            TS_NODE_PROJECT: `${ROOT}/tsconfig.json`,
          },
        },
      );
      cleanup.stderr.on("data", text => {
        if (!String(text).includes("Waiting")) return;
        if (destroys) rmSync(fake.at(".smoke"), { recursive: true });
        canceled.stdin.end("\n");
      });
      expect((await cleanup).stderr).toContain("Waiting");
      expect(fake.calls().some(call => call.includes(" destroy "))).toBe(!destroys);
      expect(existsSync(fake.at(".smoke"))).toBe(false);
    } finally {
      canceled.kill();
      fake.remove();
    }
  },
);
