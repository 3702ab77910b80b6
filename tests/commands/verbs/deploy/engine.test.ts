import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { runEngine } from "../../../../commands/verbs/deploy/engine";

const VARIABLE = "AWS_RESPONSE_CHECKSUM_VALIDATION";

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(path.join(tmpdir(), "engine-"));
  writeFileSync(path.join(folder, "pulumi"), `#!/bin/sh\necho "$${VARIABLE}"\n`, { mode: 0o755 });
});
afterAll(() => rmSync(folder, { recursive: true }));
afterEach(() => jest.restoreAllMocks());

test.each([
  [{}, "when_required"],
  [{ [VARIABLE]: "when_supported" }, "when_supported"],
])("with the variables %j, Pulumi's AWS SDK validates checksums %s", async (variables, expected) => {
  jest.replaceProperty(process, "env", { PATH: folder, ...variables });
  const onText = jest.fn();

  await runEngine(["preview"], {}, { onText, onEvent: jest.fn(), onInterrupt: jest.fn() });
  expect(onText.mock.calls).toEqual([[expected]]);
});
