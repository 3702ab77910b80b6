/** Compares the checkout with the commit that is live. */
import { printable } from "../../common/advice";
import { git, type Origin } from "../../common/git";
import type { LiveRelease } from "./live";

/** Only warns, because a rebase or a squash merge also drops a commit. */
export function checkoutWarnings(folder: string, live?: Origin & Partial<LiveRelease>): string[] {
  if (!live || !/^[\da-f]{40,}$/.test(live.commit)) return [];
  if (git(folder, "merge-base", "--is-ancestor", live.commit, "HEAD") !== undefined) return [];

  const verb = live.restores === undefined ? "released" : "restored";
  const time = live.time ? ` at ${live.time}` : "";
  const commit = printable(
    `the live commit ${live.commit.slice(0, 7)} ("${live.subject}", ${verb} by ${live.who}${time})`,
  );

  const shallow = git(folder, "rev-parse", "--is-shallow-repository")?.trim();
  if (shallow === undefined)
    return [`cannot tell whether these files include ${commit}, because Git finds no repository here`];
  return [
    shallow === "true"
      ? `cannot tell whether this checkout has ${commit}, because it is a shallow clone. Run \`git fetch --unshallow\`, or give actions/checkout \`fetch-depth: 0\``
      : `this checkout lacks ${commit}, so this release may undo it. Run \`git pull\` first, unless that commit was rebased or squashed`,
  ];
}
