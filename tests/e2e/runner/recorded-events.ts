/** Records Pulumi's events for tests/commands/verbs/deploy/screen.test.ts, if RECORD_EVENTS is set. */
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import * as path from "node:path";

import { quote } from "../../../components/common/quote";
import type { Reader } from "../clients/reader";

const FOLDER = path.resolve(__dirname, "../../commands/helpers/recorded-events");
/** The other fields have the resources' inputs and outputs, with paths of the recording machine. */
const FIELDS = [
  ...["sequence", "diagnosticEvent", "resourcePreEvent", "resOutputsEvent", "resOpFailedEvent"],
  ...["metadata", "op", "urn", "type", "old", "new", "custom", "message", "severity", "ephemeral"],
];
/** Debug messages contain secrets, and Pulumi's warnings about providers on the PATH describe the recording machine. */
const LEFT_OUT = /"severity":"debug"|from \$PATH at/;

/** Saves the events of the `pulumi up` that `act` starts. */
export async function recordingEvents(
  reader: Reader,
  name: string,
  act: () => Promise<string>,
): Promise<string> {
  if (!process.env.RECORD_EVENTS) return act();

  const wrapper = path.resolve(reader.clone, "../bin/pulumi");
  const copy = `${wrapper}.jsonl`;
  const pulumi = quote(await reader.run("command -v pulumi"));
  const script = `#!/bin/bash
set -o pipefail
[[ $1 == up ]] || exec ${pulumi} "$@"
${pulumi} "$@" | tee ${quote(copy)}
`;
  await writeFile(wrapper, script, { mode: 0o755 });
  const screen = await act().finally(() => rm(wrapper));

  const events = (await readFile(copy, "utf8"))
    .split("\n")
    .filter(line => line.startsWith('{"sequence"'))
    .map(line => JSON.stringify(JSON.parse(line), FIELDS))
    .filter(line => !LEFT_OUT.test(line))
    .filter(line => line.includes("SwarmStack") || line.includes("diagnosticEvent"));
  await mkdir(FOLDER, { recursive: true });
  await writeFile(path.join(FOLDER, `${name}.jsonl`), `${events.join("\n")}\n`);
  return screen;
}
