/** The samples of what released commits store outside Pulumi's state. `npm run keep-state` makes them. */
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";

import { commitOf, isBefore, RELEASED, type Version } from "./released-program";

/** It has a folder for each commit. */
export const SAMPLES = path.join(__dirname, "samples");
/** The name of the samples' Pulumi stack. */
export const SAMPLE_STACK = "samples";

/** Earlier commits lack the commands that make the samples. */
export const hasSamples = (version: Version): boolean => !isBefore(version, "0.9.0");
export const SAMPLED_COMMITS = RELEASED.filter(hasSamples).map(commitOf);

/** The spec of a config of the swarm, as the Engine API returns it. */
export interface ConfigSpec {
  readonly Name: string;
  readonly Labels: Readonly<Record<string, string>>;
  readonly Data: string;
}

/** A release's record. `label` and `body` are decoded copies of the spec's label and data. */
export interface RecordSample {
  readonly spec: ConfigSpec;
  readonly label: Readonly<Record<string, unknown>>;
  readonly body: object;
}

/** Reads a JSON file of a commit's samples. */
export function readSample(commit: string, file: string): unknown {
  return JSON.parse(readFileSync(path.join(SAMPLES, commit, file), "utf8"));
}

/** Returns the records of a commit, oldest first. */
export function recordsOf(commit: string): RecordSample[] {
  const files = readdirSync(path.join(SAMPLES, commit, "records")).sort();
  return files.map(file => readSample(commit, `records/${file}`) as RecordSample);
}
