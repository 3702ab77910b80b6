/** Compares the checkout with the commit that is live. The CLI uses this file too, so it must not load Pulumi's SDK. */
import { printable } from "../../../common/advice";
import { currentUser, git, type Origin } from "../../../common/git";
import type { LiveRelease } from "./live";

export const isCommitHash = (text: string): boolean => /^[\da-f]{40,}$/.test(text);

const isAncestor = (folder: string, commit: string, revision: string): boolean =>
  git(folder, "merge-base", "--is-ancestor", commit, revision) !== undefined;

/** Returns whether a commit is in the history of the checkout in `folder`. */
export const hasCommit = (folder: string, commit: string): boolean => isAncestor(folder, commit, "HEAD");

/**
 * Returns whether the upstream branch has a commit that the checkout in `folder` lacks, so that `git pull` would bring it.
 * Asks the remote repository too, because the checkout may not have fetched since. No branch is changed.
 */
export function lacksOnlyPull(folder: string, commit: string): boolean {
  if (hasCommit(folder, commit)) return false;
  if (isAncestor(folder, commit, "@{upstream}")) return true;

  const branch = git(folder, "symbolic-ref", "--quiet", "HEAD")?.trim();
  const format = "--format=%(upstream:remotename) %(upstream:remoteref)";
  const [remote, ref] = (branch && git(folder, "for-each-ref", format, branch))?.trim().split(" ") ?? [];
  if (!remote || !ref) return false;

  const fetch = ["fetch", "--quiet", "--no-tags", "--no-recurse-submodules", "--refmap=", "--", remote, ref];
  const isFetched = git(folder, "-c", "credential.interactive=false", ...fetch) !== undefined;
  return isFetched && isAncestor(folder, commit, "FETCH_HEAD");
}

/** Returns a warning if the Git checkout in `folder` may lack changes of the live release. */
export function checkoutWarnings(folder: string, live?: Origin & Partial<LiveRelease>): string[] {
  if (!live || !isCommitHash(live.commit)) return [];
  if (hasCommit(folder, live.commit)) return uncommittedWarnings(folder, live);

  const verb = live.restores === undefined ? "released" : "restored";
  const time = live.time ? ` at ${live.time}` : "";
  const commit = describeLiveCommit(live, `${verb} by ${live.who}${time}`);
  return [
    missingCommitWarning(folder, commit, "release") ??
      `cannot tell whether these files include ${commit}, because Git finds no repository here`,
  ];
}

/** @param details - Who or what has made the commit live, and when. */
export function describeLiveCommit(
  { commit, subject }: Pick<Origin, "commit" | "subject">,
  details: string,
): string {
  return printable(`the live commit ${commit.slice(0, 7)} ("${subject}", ${details})`);
}

/** Returns the words with which a message names a live commit. They are the same in all messages about that commit. */
export const liveCommitIn = (message: string): string | undefined =>
  /the live commit [\da-f]{7}/.exec(message)?.[0];

/**
 * Returns the warning for a checkout that lacks a commit, or `undefined` if `folder` is in no repository. A missing
 * commit alone is not an error, because a rebase or a squash merge also drops a commit.
 * @param commit - The result of {@link describeLiveCommit}.
 * @param change - What may undo the commit.
 */
export function missingCommitWarning(
  folder: string,
  commit: string,
  change: "release" | "deployment",
): string | undefined {
  const shallow = git(folder, "rev-parse", "--is-shallow-repository")?.trim();
  if (shallow === undefined) return undefined;

  return shallow === "true"
    ? `cannot tell whether this checkout has ${commit}, because the checkout is a shallow clone. Run \`git fetch --unshallow\`, or give actions/checkout \`fetch-depth: 0\``
    : `this checkout lacks ${commit}, so this ${change} may undo that commit. Run \`git pull\` first, unless that commit was rebased or squashed`;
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
