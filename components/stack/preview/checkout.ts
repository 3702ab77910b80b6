/** Compares the checkout with the commit that is live. */
import { printable } from "../../common/advice";
import { currentUser, git, type Origin } from "../../common/git";
import type { LiveRelease } from "./live";

/**
 * Returns a warning if the Git checkout in `folder` may lack changes that are live. A missing commit is not an error,
 * because a rebase or a squash merge also drops a commit.
 */
export function checkoutWarnings(folder: string, live?: Origin & Partial<LiveRelease>): string[] {
  if (!live || !/^[\da-f]{40,}$/.test(live.commit)) return [];
  // This Git command succeeds if the checkout contains the live commit.
  if (git(folder, "merge-base", "--is-ancestor", live.commit, "HEAD") !== undefined)
    return uncommittedWarnings(folder, live);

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
      ? `cannot tell whether this checkout has ${commit}, because the checkout is a shallow clone. Run \`git fetch --unshallow\`, or give actions/checkout \`fetch-depth: 0\``
      : `this checkout lacks ${commit}, so this release may undo that commit. Run \`git pull\` first, unless that commit was rebased or squashed`,
  ];
}

/**
 * Returns a warning if another person has released uncommitted changes. Those changes count as pulled once this
 * checkout has a later commit by the same person. The second parameter describes the running release: `dirty` is set
 * if it had uncommitted changes, and `restores` is set if it is a rollback.
 */
function uncommittedWarnings(
  folder: string,
  { commit, dirty, who: author, restores }: Origin & Partial<LiveRelease>,
): string[] {
  if (!dirty || restores !== undefined || author === currentUser(folder)) return [];
  if (git(folder, "log", "--format=%an", `${commit}..HEAD`)?.split("\n").includes(author)) return [];

  return [
    printable(
      `${author} has released uncommitted changes, which this release may undo. Ask them to commit and push, and run \`git pull\` first`,
    ),
  ];
}
