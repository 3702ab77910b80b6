/** The configurations in the last release's manual keep working. */
import { spawnSync } from "node:child_process";
import * as path from "node:path";

import { readConfig } from "../../components/program/config";
import { type Example, examplesIn, keysOf } from "../docs/yaml-examples";
import { needing } from "../needs";
import { faultsOf } from "../unit/helpers/cluster";
import { configure, GOOD } from "../unit/helpers/stack-config";
import { commitOf, hasReleased, RELEASED, type Version } from "./released-program";

const git = (...args: string[]) =>
  spawnSync("git", args, { cwd: path.join(__dirname, "../.."), encoding: "utf8" }).stdout;

/** Returns the configurations of a released version: its own stack's, and the examples of its pages. */
function configurationsOf(version: Version): Example[] {
  const commit = commitOf(version);
  const pages = git("ls-tree", "-r", "--name-only", commit)
    .split("\n")
    .filter(file => file.endsWith(".md"));
  return [
    { place: `${commit}:Pulumi.dev.yaml`, text: git("show", `${commit}:Pulumi.dev.yaml`) },
    ...pages.map(page => `${commit}:${page}`).flatMap(page => examplesIn(page, git("show", page))),
  ];
}

const all = RELEASED.slice(-1).filter(hasReleased).flatMap(configurationsOf);
needing("history").each(all.length > 0 ? all : [{ place: "none", text: "" }])(
  "$place is still a sound configuration",
  async ({ text }) => {
    const given = Object.fromEntries(keysOf(text)) as Record<string, object>;
    // Users add their own address.
    const firewall = { sshFrom: ["203.0.113.7/32"], ...given.firewall };
    await configure({ ...GOOD, ...given, firewall });
    const { name, args } = readConfig();
    expect(faultsOf(name, args)).toEqual([]);
  },
);
