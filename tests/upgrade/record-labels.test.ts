/** The commands and the preview read the labels of released commits' records. They parse JSON, so no type checks a key. */
import { tmpdir } from "node:os";

import {
  describeRelease,
  partialRollbackProblems,
  type Release,
  releaseLines,
} from "../../commands/inspect/releases";
import type { SwarmView } from "../../commands/inspect/swarm";
import type { Cluster } from "../../commands/pulumi/cluster";
import { checkUrls } from "../../commands/verbs/status/urls";
import { checkoutWarnings } from "../../components/applications/stack/preview/checkout";
import { type LiveRelease, liveRelease } from "../../components/applications/stack/preview/live";
import * as git from "../../components/common/git";
import * as lastStacks from "../../components/last-state/stacks";
import * as urlCheck from "../../components/network/url-check";
import * as ssh from "../../components/ssh/remote-program";
import * as mocked from "../../components/surroundings/mocked";
import { startRecording } from "../unit/helpers/mocks";
import { recordsOf, SAMPLED_COMMITS } from "./samples";

/** The keys that only the scripts on the managers read. nodes-program/tests/release/test_released_records.py tests those keys. */
const KEYS_OF_SCRIPTS = ["keeps", "images", "imagesHash", "versionHash"];
/** The keys that are newer than the last release. Their readers must accept a label that lacks them. */
const NEW_KEYS: string[] = [];

afterEach(() => jest.restoreAllMocks());

/** Returns copies of the labels, and the set to which they add each key that is read. */
function watched<Label extends object>(labels: readonly Label[]): [Label[], Set<string | symbol>] {
  const keys = new Set<string | symbol>();
  const get = (label: Label, key: string | symbol): unknown => {
    keys.add(key);
    return Reflect.get(label, key);
  };
  return [labels.map(label => new Proxy(label, { get })), keys];
}

/** Returns what `status` expects of the page at a URL, without sending a request. */
async function needsPageAt(url: string, release: Release): Promise<boolean | undefined> {
  const check = jest.spyOn(urlCheck, "checkUrl").mockResolvedValue({} as urlCheck.UrlStatus);
  const view = { services: [], routes: [{ url, service: "shop_web", ids: [] }], releases: [release] };
  await checkUrls({} as Cluster, view as unknown as SwarmView);
  return check.mock.lastCall?.[0].needsPage;
}

/** @param hasCommit - Whether the checkout has the live commit. */
function warningsInCheckout(live: LiveRelease, hasCommit: boolean): string {
  jest.spyOn(git, "currentUser").mockReturnValue("colleague");
  jest
    .spyOn(git, "git")
    .mockImplementation((_folder, command) => (command === "merge-base" && !hasCommit ? undefined : ""));
  return checkoutWarnings(tmpdir(), live).join("\n");
}

describe.each(SAMPLED_COMMITS)("the labels of %s", commit => {
  const records = recordsOf(commit);
  const labels = records.map(record => record.label);
  // `list_releases` on the manager adds these two keys.
  const releases = labels.map(label => ({ ...label, stack: "shop", live: true }) as Release & LiveRelease);
  const [, ordinary, rolledBack] = releases as [Release, Release & LiveRelease, Release & LiveRelease];
  const stored = labels[1] as { time: string; commit: string; pages: object };
  const [url = ""] = Object.keys(stored.pages);

  test("have exactly the keys that are read", async () => {
    const [all, keys] = watched(releases);
    releaseLines(all);
    for (const release of all) {
      describeRelease(release);
      partialRollbackProblems("shop", release);
      for (const hasCommit of [true, false]) warningsInCheckout(release, hasCommit);
      await needsPageAt(url, release);
    }

    const storedKeys = releases.flatMap(release => Object.keys(release));
    expect(new Set([...keys, ...KEYS_OF_SCRIPTS])).toEqual(new Set([...storedKeys, ...NEW_KEYS]));
  });

  test("say who has released which commit", () => {
    const time = `${stored.time.slice(0, 10)} ${stored.time.slice(11, 16)} UTC`;
    expect(describeRelease(ordinary)).toBe(
      `release 2, ${time}, deployer, ${stored.commit.slice(0, 8)}+uncommitted Ship version 2`,
    );
    expect(warningsInCheckout(ordinary, true)).toMatch(/^deployer has released uncommitted changes/);
    expect(warningsInCheckout(ordinary, false)).toContain(
      `${stored.commit.slice(0, 7)} ("Ship version 2", released by deployer at ${stored.time})`,
    );
  });

  test("say what a rollback holds, and what it has left", () => {
    expect(releaseLines([ordinary]).join("\n")).not.toContain("rolled back");
    expect(releaseLines([rolledBack]).join("\n")).toMatch(
      /partly rolled back to release 1, .*shop_web: image, configs.* --to 2/,
    );
    expect(partialRollbackProblems("shop", rolledBack)[0]?.todo).toContain("--include shop_db");
  });

  test("say which pages `status` requires", async () => {
    expect(await needsPageAt(url, ordinary)).toBe(true);
  });

  test("give the preview the live release", async () => {
    const login = { host: "192.0.2.1", privateKey: "KEY" } as ssh.Login;
    await startRecording();
    jest.spyOn(mocked, "hasEngine").mockReturnValue(true);
    jest.spyOn(lastStacks, "lastLogins").mockResolvedValue([login]);
    // Like `docker config ls`, this manager prints the labels that the command's format names, in no useful order.
    jest.spyOn(ssh, "RemoteProgram").mockImplementation((_login, script) => {
      const names = [...script.matchAll(/\.Label "(.+?)"/g)].map(([, name = ""]) => name);
      const listed = records.toReversed().map(({ spec }) => names.map(name => spec.Labels[name]));
      const response = () => Promise.resolve({ records: listed });
      return { response, close: jest.fn() } as unknown as ssh.RemoteProgram;
    });

    expect(await liveRelease("shop", login, Promise.resolve())).toEqual(labels.at(-1));
  });
});
