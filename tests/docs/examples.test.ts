import { generatePrivateKey } from "sshpk";

import { resolve } from "../../components/cluster/resolve";
import { CLUSTER } from "../../components/cluster/table";
import type { Argument } from "../../components/common/kinds";
import { readConfig } from "../../components/program/config";
import { fencesOf } from "../../tools/markdown";
import { configure, GOOD, setPath } from "../unit/helpers/stack-config";
import { pageAt, PAGES } from "./pages";
import { examplesIn, keysOf } from "./yaml-examples";

/** The YAML examples that have keys of the program, each with its page and line. */
const EXAMPLES = [...PAGES].flatMap(([page, text]) => examplesIn(page, text));

test("the reference has every key", () => {
  const below = ({ keys = {}, each }: Partial<Argument>): string[] =>
    each ? below(each) : Object.entries(keys).flatMap(([key, argument]) => [key, ...below(argument)]);
  const words = pageAt("docs/reference.md").match(/(?<=`)\w+(?=`)/g);
  expect(below({ keys: CLUSTER }).filter(key => !words?.includes(key))).toEqual([]);
});

test.each(EXAMPLES)("$place is a configuration that the program accepts", async ({ text }) => {
  await configure({ ...GOOD, ...Object.fromEntries(keysOf(text)) });
  const { name, args } = readConfig();
  expect(() => resolve(name, args)).not.toThrow();
});

test.each(EXAMPLES)(
  "$place overwrites no nested keys when it is pasted: it has a whole cluster, or only plain values",
  ({ text }) => {
    const keys = keysOf(text);
    const isWhole = Object.keys(GOOD).every(needed => keys.some(([key]) => key === needed));
    expect(isWhole ? [] : keys.filter(([, value]) => typeof value === "object")).toEqual([]);
  },
);

/** The commands that change a part of the program's configuration, by page. The programs in `examples/` have other keys. */
const CHANGES = [...PAGES]
  .filter(([page]) => !/^(examples|template)\//.test(page))
  .map(([page, text]) => ({
    page,
    changes: fencesOf(text)
      .filter(fence => fence.language === "console")
      .flatMap(fence => [
        ...fence.text.matchAll(/^pulumi config set (?:--secret )?--path (?:--secret )?(.+)$/gm),
      ])
      .map(([, rest = ""]) => /^'?([^' ]+)'? ?(.*)$/.exec(rest)?.slice(1) ?? []),
  }))
  .filter(({ changes }) => changes.length > 0);

const VOLUME_BACKUPS = CHANGES.filter(({ page }) => page === "docs/backups.md")
  .flatMap(({ changes }) => changes)
  .filter(([key]) => key?.startsWith("volumeBackups."));

const KEY = generatePrivateKey("ed25519");
/** The values that a reader, the shell or a prompt puts in place of some words, or gives to a key. */
const TYPED: Readonly<Record<string, string>> = {
  '"$(curl -s https://api.ipify.org)/32"': "203.0.113.7/32",
  "<~/shop-key": KEY.toString("openssh"),
  "<~/shop-key.pub": KEY.toPublic().toString("ssh"),
  "SNAPSHOT-ID": "1c2bb1a4-7f1c-4c1d-9d8c-0123456789ab",
  "alerts.url": "https://hc.example/ping/1",
  "": "secret",
};

test("there are commands that change a part of the configuration", () => {
  expect(CHANGES.length).toBeGreaterThan(5);
});

test.each(CHANGES)(
  "$page: the tutorial's project accepts the values that its `pulumi config set --path` commands set",
  async ({ page, changes }) => {
    const [tutorial] = examplesIn("", pageAt("docs/configure.md"));
    const values = Object.fromEntries(keysOf(tutorial?.text ?? ""));
    // After a lost passphrase, only the secrets of the backups are set again.
    const earlier = page === "docs/recovery.md" ? VOLUME_BACKUPS : [];
    for (const [key = "", value = ""] of [...earlier, ...changes])
      setPath(values, key, TYPED[key] ?? TYPED[value] ?? value.replace(/^'(.*)'$/, "$1"));
    await configure(values);
    const { name, args } = readConfig();
    // The pages have only placeholders for the keys and the bucket of backups.
    expect(() => resolve(name, { ...args, backup: undefined })).not.toThrow();
  },
);
