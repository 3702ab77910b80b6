import { readFileSync, unlinkSync } from "node:fs";
import * as path from "node:path";

import { PLACE } from "../../components/swarm/commands/script-copy";
import { FakeHost, SCRIPTS } from "./helpers/fake-host";

const hex = (name: string) => `digitalocean-swarm.data.hex.${Buffer.from(name).toString("hex")}`;
/** The stack has all volumes of the first template. Another stack has one of the second. */
const TEMPLATES = ["rows-{{.Task.Slot}}", "{{.Service.Name}}-logs", "/srv/(shop"].map(hex);

/** A docker command whose objects are files: `KIND/NAME`, with the owner in it. A file `stuck` has why none can be removed. */
const DOCKER = `#!/bin/bash
cd "$FAKE"
[[ $* != *expected-stack* && $* != *label=digitalocean-swarm.removal* ]] || exit 0
case "$1 $2" in
  "info --format") label=\${3##*.data.}; cat "\${label%%[^a-z]*}" 2>/dev/null; true ;;
  "stack ps") [[ ! -e redeploys ]] || : >swarm-stacks/shop/claims; exit 1 ;;
  *" ls") for one in $(ls "$1" 2>/dev/null); do [[ $* != *owner=* || $* == *owner=$(<"$1/$one")* ]] && echo "$one"; done; true ;;
  "service create") echo "job" >>changes; [[ ! -e no-busybox ]] ;;
  "service logs") cat listed 2>/dev/null || printf '%s\\n' shop_rows rows-1 shop_web-logs kept:rows-old kept:blog_web-logs ;;
  "service ps" | "inspect --format") echo web-0 ;;
  "node inspect") echo '{${TEMPLATES.map(key => `"${key}":"here"`).join()},"digitalocean-swarm.data.volume.shop_rows":"here","digitalocean-swarm.data.volume.shop_rows2":"here"}' ;;
  "node update") echo "forget $4" >>changes ;;
  "network rm") [[ ! -e stuck ]] || { cat stuck; exit 1; } ;&
  *" rm") for one in "\${@:3}"; do rm -f "$1/$one"; echo "remove $1 $one" >>changes; done ;;
esac`;
const SERVICE = "remove service shop_web";
const ALL = [SERVICE, "remove secret one", "remove config one", "remove network one"];
const PROTECTED = { protected: "true", listed: "shop_rows\nshop_rows2\n:end\n" };
const SAVER = "swarm-stacks/shop/save-stack-files.py";

async function remove(volumes: string, files: Record<string, string>, unsavedFiles = "refuse") {
  const host = new FakeHost().write("bin/docker", DOCKER).write("bin/true", "#!/bin/bash");
  // The folder is a link to the real scripts.
  unlinkSync(host.path(PLACE));
  const objects = {
    "service/shop_web": "me",
    "secret/one": "",
    "config/one": "",
    "network/one": "",
    ...files,
  };
  for (const [file, text] of Object.entries(objects)) host.write(file, text);

  const script = readFileSync(path.join(SCRIPTS, "remove-stack.sh"), "utf8");
  const args = ["-s", "shop", "20", `${volumes}-volumes`, "me", unsavedFiles];
  return { host, ...(await host.bash(args, script, { BASH_ENV: host.path("clock.sh") })) };
}

test.each<[string, string, Record<string, string>, string[], RegExp]>([
  ["all of a stack goes, and its volumes stay", "keep", {}, ALL, /^$/],
  [
    "volumes go with their records if that is asked for",
    "remove",
    {},
    [
      ...ALL,
      "job",
      `forget ${TEMPLATES[0]}`,
      "forget digitalocean-swarm.data.volume.shop_rows",
      "remove service shop_remove-volumes",
    ],
    /^$/,
  ],
  [
    "services of another owner stay, with all that they may need",
    "remove",
    { "service/shop_db": "other" },
    [SERVICE],
    /keeps .* the services that this resource did not deploy/,
  ],
  [
    "a network that another stack uses is an error",
    "remove",
    { stuck: "in use by service x" },
    ALL.slice(0, -1),
    /error: a network of the stack could not be removed: in use by service/,
  ],
  [
    "a network that is never free is an error in the end",
    "keep",
    { stuck: "in use by task x" },
    ALL.slice(0, -1),
    /could not be removed: in use by task/,
  ],
  [
    "records stay if a node could not remove its volumes",
    "remove",
    { "no-busybox": "" },
    [...ALL, "job"],
    /error: not all nodes removed the stack's volumes/,
  ],
  ["protection allows a removal that keeps the volumes", "keep", PROTECTED, ALL, /^$/],
  [
    "protection outranks removeVolumes",
    "remove",
    PROTECTED,
    ["job"],
    /error: .* delete "shop_rows", "shop_rows2", but/,
  ],
  [
    "deleteData must have each whole name",
    "remove",
    { ...PROTECTED, delete: '["shop_rows2"]' },
    ["job"],
    /error: .* delete "shop_rows", but/,
  ],
  [
    "an entry that does not cover a volume must be given again",
    "remove",
    { ...PROTECTED, consents: '[{"entry": "shop_rows"}, {"entry": "shop_rows@2"}]' },
    ["job"],
    /error: [^]*add "shop_rows@3", "shop_rows2" to the cluster's/,
  ],
  [
    "deleteData outranks protection",
    "remove",
    { ...PROTECTED, listed: "shop_a\n:end", delete: '["x", "shop_a"]' },
    ["job", ...ALL, "job", "remove service shop_remove-volumes"],
    /^$/,
  ],
  [
    "a node without a log may have volumes",
    "remove",
    { ...PROTECTED, listed: "" },
    ["job"],
    /error: not all nodes listed/,
  ],
  [
    "a node that cannot list its volumes may have some",
    "remove",
    { ...PROTECTED, "no-busybox": "" },
    ["job"],
    /error: not all nodes listed/,
  ],
  [
    "protection allows a change of owner",
    "remove",
    { ...PROTECTED, "service/shop_db": "other" },
    [SERVICE],
    /keeps .* the services that this resource did not deploy/,
  ],
])("%s", async (_, volumes, files, changes, said) => {
  const { host, code, stderr } = await remove(volumes, { [SAVER]: "", ...files });
  expect([code, stderr]).toEqual([/error|could not/.test(said.source) ? 1 : 0, expect.stringMatching(said)]);
  expect(host.read("changes").trim().split("\n")).toEqual(changes);
});

test.each([
  ["its files are saved", { [SAVER]: 'open("swarm-stacks/shop/claims", "w")' }, ""],
  ["its tasks stop", { [SAVER]: "", redeploys: "" }, `${SERVICE}\n`],
])("the removal stops if a later update deploys the stack while %s", async (when, files, changes) => {
  const { host, code, stderr } = await remove(when.includes("saved") ? "keep" : "remove", {
    changes: "",
    ...files,
  });
  expect([code, stderr]).toEqual([1, expect.stringContaining("the stack is being deployed again")]);
  expect(host.read("changes")).toBe(changes);
});

describe("files outside volumes", () => {
  const SAVES = 'import sys; print("save", *sys.argv[1:], file=open("changes", "a"))';
  const FAILS = `${SAVES}; sys.exit(1)`;

  test.each<[string, string, Record<string, string>, string, string[]]>([
    ["are saved first", "keep", { [SAVER]: SAVES }, "refuse", ["save shop me refuse", ...ALL]],
    [
      "are saved by the cluster's scripts on a new manager",
      "keep",
      { "swarm-steps/0000001/leave.py": "", "swarm-steps/0000002/save-stack-files.py": SAVES },
      "refuse",
      ["save shop me refuse", ...ALL],
    ],
    ["that cannot be saved keep the stack", "keep", { [SAVER]: FAILS }, "refuse", ["save shop me refuse"]],
    ["never stop what may be a destroy", "keep", { [SAVER]: FAILS }, "warn", ["save shop me warn", ...ALL]],
  ])("%s", async (_, volumes, files, mode, changes) => {
    const { host, code } = await remove(volumes, files, mode);
    expect(host.read("changes").trim().split("\n")).toEqual(changes);
    expect(code).toBe(changes.includes(SERVICE) ? 0 : 1);
  });

  test("go with the volumes, unless the cluster is protected", async () => {
    const isSaved = async (files: Record<string, string>) =>
      (await remove("remove", { [SAVER]: SAVES, ...files })).host.read("changes").includes("save shop");
    expect([await isSaved({}), await isSaved({ ...PROTECTED, listed: ":end" })]).toEqual([false, true]);
  });

  test("are unchecked on a manager with earlier scripts", async () => {
    const { code, stderr } = await remove("keep", {}, "refuse");
    expect([code, stderr]).toEqual([
      0,
      expect.stringContaining("warning: files outside volumes were not checked"),
    ]);
  });
});
