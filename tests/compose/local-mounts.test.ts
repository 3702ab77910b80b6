import { chmodSync, symlinkSync } from "node:fs";
import * as path from "node:path";

import { readCompose } from "../../components/stack/compose/compose";
import { type Contents, inFolder, read, web } from "./folder";

const mounting = (mounts: string, files: Contents = {}) =>
  read({ "compose.yaml": web(`volumes: [${mounts}]`), ...files });

test("a file travels as a config, and one with a key or a password as a secret", () => {
  const files = { "a.conf": "a", "tls.key": "k", "db.ini": "password = x", url: "is hunter22" };
  const mounts = Object.keys(files).map(name => `./${name}:/${name}`);
  const { file, contents, notes } = read(
    { "compose.yaml": web(`user: '7:8', volumes: [${mounts.join()}]`), ...files },
    { secrets: ["hunter22"] },
  );
  expect(file.services.web).toMatchObject({
    volumes: [],
    configs: [{ target: "/a.conf", mode: 0o644, uid: "7", gid: "8" }],
    secrets: [{ target: "/tls.key" }, { target: "/db.ini" }, { target: "/url" }],
  });
  expect(Object.values(contents.configs)).toEqual([btoa("a")]);
  expect(notes[0]).toBe("services.web.volumes: ./a.conf travels as a config, which is read-only");
});

test("a read-only folder travels with its modes, but without what other mounts hide", () => {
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
  expect(notes).toEqual(["services.web.volumes: ./d travels as 3 configs"]);
});

test("what travels has the same names and modes in every checkout", () => {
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
  ["./my data", {}, "my-data-facbb57e", false],
])("the folder %s becomes a volume", (source, files, key, hasFiles) => {
  const { file, folders, faults } = mounting(`'${source}:/data'`, files);
  expect(faults).toEqual([]);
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
  ["./acme.json:/a", { "acme.json": "" }, "./acme.json is a file to be written"],
  [".:/app", {}, "./ has the compose file"],
  ["./a/b:/a, ./a-b:/b", {}, "./a-b would become the volume a-b"],
  ["./a:/a, ./a/b:/b", {}, "./a/b is inside a, which becomes a volume"],
  ["./big:/a:ro", { big: Buffer.alloc(1000 * 1024) }, "big is too large"],
  [
    "./d:/a:ro",
    Object.fromEntries(Array.from({ length: 201 }, (_, i) => [`d/${i}`, "a"])),
    "./d has more than 200 files",
  ],
])("the mount %s is refused", (mounts, files, reason) => {
  expect(mounting(mounts, files).faults).toEqual([expect.stringContaining(`]: ${reason}`)]);
});

test.each<[string, boolean, boolean, Contents, boolean]>([
  ["its writer's profile is off", true, false, { "uploads/": "" }, true],
  ["its writer's profile is off, and it is missing here", true, false, {}, true],
  ["its writer's profile was switched off, and it has files here", true, true, { "uploads/a": "a" }, true],
  ["its writer was removed", false, true, { "uploads/": "" }, true],
  ["only a profile for development has ever written to its files", true, false, { "uploads/a": "a" }, false],
])("whether a folder that is only read is a volume, if %s", (_, hasWriter, wasVolume, files, isVolume) => {
  const writer = hasWriter ? "app: { image: i, profiles: [app], volumes: ['./uploads:/uploads'] }," : "";
  const { file, faults } = read(
    { "compose.yaml": `services: { ${writer} web: { image: i, volumes: ['./uploads:/www:ro'] } }`, ...files },
    { folders: wasVolume ? ["uploads"] : [] },
  );
  expect(faults).toEqual([]);
  expect(file.services.web?.volumes).toMatchObject([isVolume ? { source: "uploads" } : { type: "tmpfs" }]);
});
