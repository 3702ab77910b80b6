import { chmodSync, symlinkSync } from "node:fs";
import * as path from "node:path";

import { readCompose } from "../../../../../../components/applications/stack/compose/compose";
import { describeFolders } from "../../../../../../components/applications/stack/folders";
import { type Contents, inFolder, read, web } from "../../../../helpers/compose/folder";

const mounting = (mounts: string, files: Contents = {}) =>
  read({ "compose.yaml": web(`volumes: [${mounts}]`), ...files });

test("a file is uploaded as a config, and one with a key or a password as a secret", () => {
  const files = { "a.conf": "a", "tls.key": "k", "db.ini": "password = x", url: "is hunter22" };
  const mounts = Object.keys(files).map(name => `./${name}:/${name}`);
  const { file, contents } = read(
    { "compose.yaml": web(`user: '7:8', volumes: [${mounts.join()}]`), ...files },
    { secrets: ["hunter22"] },
  );
  expect(file.services.web).toMatchObject({
    volumes: [],
    configs: [{ target: "/a.conf", mode: 0o644, uid: "7", gid: "8" }],
    secrets: [{ target: "/tls.key" }, { target: "/db.ini" }, { target: "/url" }],
  });
  expect(Object.values(contents.configs)).toEqual([btoa("a")]);
});

test("a mounted file without `:ro` gets a warning that writes to it fail", () => {
  const files = { "state.json": "{}" };
  expect(mounting("./state.json:/state.json", files).warnings).toEqual([
    expect.stringContaining("./state.json is uploaded as a config, so writes to it fail"),
  ]);
  expect(mounting("./state.json:/state.json:ro", files).warnings).toEqual([]);
});

test("a read-only folder is uploaded with its modes, but without what other mounts hide", () => {
  const files = {
    "d/run.sh": "a",
    "d/sub/empty": "",
    "d/.gitkeep": "",
    "d/data/rows": "b",
    "d/other/c": "c",
  };
  const { file, folders, notes } = mounting("./d:/app:ro, ./d/data:/rows, /srv:/app/other", files);
  expect(file.services.web).toMatchObject({
    volumes: [{ type: "tmpfs", target: "/app" }, { source: "d-data" }, { source: "/srv" }],
    configs: [{ target: "/app/run.sh", mode: 0o755 }, { target: "/app/sub/empty" }],
  });
  expect(folders).toMatchObject({ "d-data": { path: "./d/data", hasFiles: true } });
  expect(notes).toEqual(["services.web.volumes: ./d is uploaded as 3 configs"]);
});

test("what is uploaded has the same names and modes in every checkout", () => {
  const of = (mode: number) =>
    inFolder({ "compose.yaml": web("volumes: [./d:/d:ro]"), "d/a": "a" }, folder => {
      chmodSync(path.join(folder, "d/a"), mode);
      symlinkSync("a", path.join(folder, "d/link"));
      const { file, contents } = readCompose({
        name: "shop",
        files: [`${folder}/compose.yaml`],
        variables: {},
        profiles: [],
      });
      return { file, contents };
    });
  expect(of(0o664)).toEqual(of(0o644));
  expect(Object.values(of(0o644).contents.configs)).toEqual([btoa("a"), btoa("a")]);
});

test.each<[string, Contents, string, boolean]>([
  ["./data", {}, "data", false],
  ["./data/", { "data/sub/": "", "data/.gitkeep": "" }, "data", false],
  ["./data/../data/db", { "data/db/base/1": "rows" }, "data-db", true],
  ["../.state", {}, "state", false],
  ["~/no-such-folder", {}, "home-no-such-folder", false],
  ["${PWD}/rows", {}, "rows", false],
  ["$HOME/no-such-folder", {}, "home-no-such-folder", false],
  ["./my data", {}, "my-data-facbb57e", false],
])("the folder %s becomes a volume", (source, files, key, hasFiles) => {
  const { file, folders, errors } = mounting(`'${source}:/data'`, files);
  expect(errors).toEqual([]);
  expect(file).toMatchObject({
    services: { web: { volumes: [{ type: "volume", source: key }] } },
    volumes: { [key]: {} },
  });
  expect(folders).toMatchObject({ [key]: { hasFiles } });
});

test("a folder that one service writes to is the same volume for one that reads it, also in an included file", () => {
  const { file } = read({
    "compose.yaml": `include: [sub/c]\n${web("volumes: [./sub/d:/d:ro]")}`,
    "sub/c": "services: {app: {image: i, volumes: [./d:/d]}}",
  });
  expect(file.services).toMatchObject({
    app: { volumes: [{ source: "sub-d" }] },
    web: { volumes: [{ source: "sub-d", read_only: true }] },
  });
});

test.each<[string, Contents, string]>([
  ["./nginx.conf:/a", {}, "./nginx.conf does not exist"],
  ["./certs:/a:ro", {}, "./certs does not exist, and no service writes to it"],
  ["./acme.json:/a", { "acme.json": "" }, "./acme.json looks like a file that the service writes to"],
  [".:/app", {}, "./ contains the compose file"],
  ["./a/b:/a, ./a-b:/b", {}, "./a-b would become the volume a-b"],
  ["./big:/a:ro", { big: Buffer.alloc(1000 * 1024) }, "big is too large"],
  [
    "./d:/a:ro",
    Object.fromEntries(Array.from({ length: 201 }, (_, i) => [`d/${i}`, "a"])),
    "./d has more than 200 files",
  ],
])("the mount %s is refused", (mounts, files, reason) => {
  expect(mounting(mounts, files).errors).toEqual([expect.stringContaining(`]: ${reason}`)]);
});

test.each<[string, boolean, boolean, Contents, boolean]>([
  ["its writer's profile is off", true, false, { "uploads/": "" }, true],
  ["its writer's profile is off, and it is missing here", true, false, {}, true],
  ["its writer's profile was switched off, and it has files here", true, true, { "uploads/a": "a" }, true],
  ["its writer was removed", false, true, { "uploads/": "" }, true],
  ["only a profile for development has ever written to its files", true, false, { "uploads/a": "a" }, false],
])("whether a folder that is only read is a volume, if %s", (_, hasWriter, wasVolume, files, isVolume) => {
  const writer = hasWriter ? "app: { image: i, profiles: [app], volumes: ['./uploads:/uploads'] }," : "";
  const { file, errors } = read(
    { "compose.yaml": `services: { ${writer} web: { image: i, volumes: ['./uploads:/www:ro'] } }`, ...files },
    { folders: wasVolume ? ["uploads"] : [] },
  );
  expect(errors).toEqual([]);
  expect(file.services.web?.volumes).toMatchObject([isVolume ? { source: "uploads" } : { type: "tmpfs" }]);
});

test("a small folder without `:ro` is uploaded so that writes fail, and the manager may keep its volume", () => {
  const { file, warnings, uploaded } = mounting("./first-run:/docker-entrypoint-initdb.d", {
    "first-run/10-hello.sh": "echo hello",
  });
  expect(file.services.web).toMatchObject({
    volumes: [{ type: "tmpfs", target: "/docker-entrypoint-initdb.d", read_only: true }],
    configs: [{ target: "/docker-entrypoint-initdb.d/10-hello.sh", mode: 0o755 }],
  });
  expect(warnings).toEqual([expect.stringMatching(/writes to it fail.* has the volume shop_first-run/)]);
  expect(uploaded).toMatchObject([{ key: "first-run", volumes: [{ type: "volume", source: "first-run" }] }]);
});

test.each<[string, Contents]>([
  ["./uploads:/app/public", { "uploads/cat.jpg": "a" }],
  ["./a:/var/lib/app", { "a/a.conf": "a" }],
  ["./a:/data", { "a/a.conf": "a" }],
  ["./a:/config", { "a/app.sqlite3": "a" }],
  ["./a:/etc/letsencrypt", { "a/a.conf": "a" }],
  ["./a:/a, ./a:/b:ro", { "a/a.conf": "a" }],
  ["./a:/a", { "a/large": Buffer.alloc(1000 * 1024) }],
])("the folder of %s may be data, so it is a volume that must get its files", (mounts, files) => {
  const { folders, uploaded, errors } = mounting(mounts, files);
  expect([Object.values(folders), uploaded, errors]).toMatchObject([[{ hasFiles: true }], [], []]);
});

test("a folder that was deployed as a volume stays one, and files that are added get a warning", () => {
  const stack = read(
    { "compose.yaml": web("volumes: [./jobs:/jobs]"), "jobs/nightly.py": "a" },
    { folders: ["jobs"] },
  );
  expect(stack.file.services.web?.volumes).toMatchObject([{ type: "volume", source: "jobs" }]);
  expect(describeFolders("shop", stack, ["jobs"]).warnings).toEqual([
    expect.stringContaining("./jobs is the volume shop_jobs, which does not get the folder's local files"),
  ]);
});

test("a service that mounts a folder also gets the volumes inside it", () => {
  const { file, errors } = read({
    "compose.yaml":
      "services: { db: { image: i, volumes: [./data/db:/db] }, backup: { image: i, volumes: [./data:/all] } }",
  });
  expect(errors).toEqual([]);
  expect(file.services.backup?.volumes).toMatchObject([
    { source: "data", target: "/all" },
    { source: "data-db", target: "/all/db" },
  ]);
});

test("a writable file gets one warning for all services, and a configuration file gets none", () => {
  const service = { image: "i", volumes: ["./a.json:/app/a.json", "./b.json:/etc/app/b.json"] };
  const compose = JSON.stringify({ services: { web: service, worker: service } });
  expect(read({ "compose.yaml": compose, "a.json": "1", "b.json": "1" }).warnings).toEqual([
    expect.stringContaining("./a.json is uploaded"),
  ]);
});

test("a missing database file stays a volume, with a warning unless the folder exists", () => {
  const files = { "compose.yaml": web('volumes: ["./shop.db:/app/shop.db"]') };
  expect(read(files)).toMatchObject({
    folders: { "shop.db": {} },
    warnings: [expect.stringContaining("becomes a folder")],
  });
  expect(read({ ...files, "shop.db/": "" }).warnings).toEqual([]);
});

test.each([
  ["user: app", "0400", 1],
  ["", "0440", 1],
  ["user: 1000", "0400", 0],
  ["", "0444", 0],
])("with %j, a secret of mode %s gives %i warnings", (user, mode, count) => {
  const compose = `${web(`secrets: [{ source: s, uid: 1000, mode: ${mode} }], ${user}`)}secrets: { s: { environment: A } }`;
  expect(read({ "compose.yaml": compose }).warnings).toHaveLength(count);
});
