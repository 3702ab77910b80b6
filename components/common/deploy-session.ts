/** What the program tells the CLI's `deploy` once, before any script runs. */
import * as path from "node:path";

import * as pulumi from "@pulumi/pulumi";

import { logMessage } from "./log";
import { PHRASES, SEPARATOR } from "./masking";
import { oncePerRun } from "./run";
import { isRecorded, recordFile } from "./run-record";

/** Logs the phrases whose masking `deploy` must know, and records the files of the program and its configuration. */
export const introduceProgram = oncePerRun((): void => {
  logMessage(undefined, { kind: "phrases", text: Object.values(PHRASES).join(SEPARATOR) });
  if (!isRecorded()) return;

  for (const name of ["Pulumi.yaml", `Pulumi.${pulumi.getStack()}.yaml`])
    recordFile(path.join(pulumi.getRootDirectory(), name));
  for (const file of Object.keys(require.cache))
    if (!file.split(path.sep).includes("node_modules")) recordFile(file);
});
