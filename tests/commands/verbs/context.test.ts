import { existsSync, mkdirSync, rmSync } from "node:fs";

import { makeSshContext, makeTlsContext, removeContext } from "../../../commands/verbs/context";
import { FakePrograms } from "../helpers/fake-programs";
import { CLUSTER, KEY } from "../helpers/fixtures";

/** A fake of docker. It keeps each context as a file, and saves a copy of the TLS key that it is given. */
const DOCKER = `
case "$2" in
inspect) [ -e "$DIR/context-$3" ] ;;
create) touch "$DIR/context-$3" ;;
rm) rm "$DIR/context-$4" ;;
esac || exit 1
for file in $(tr , '\\n' <<<"$*" | sed -n 's/^key=//p'); do cp "$file" "$DIR/kept-key"; done`;
const MINE = "Host mine\n  User me\n";
const API = { host: "tcp://198.51.100.1:2376", ca: "CA", certificate: "CERT", key: KEY };

let fake: FakePrograms;
beforeEach(() => {
  fake = new FakePrograms({ docker: DOCKER });
  mkdirSync(fake.at(".ssh"));
  fake.write(".ssh/config", MINE);
});
afterEach(() => fake.remove());

test("a context over SSH leads to the control endpoint, is made once, and leaves nothing behind", async () => {
  await makeSshContext(CLUSTER, "prod", fake.dir);
  await makeSshContext(CLUSTER, "prod", fake.dir);
  const endpoint = "--docker host=ssh://prod-control-endpoint";
  expect(fake.calls()).toEqual([
    "docker context inspect prod",
    `docker context create prod ${endpoint}`,
    "docker context inspect prod",
    `docker context update prod ${endpoint}`,
  ]);
  const own = fake.at(".ssh/digitalocean-swarm");
  expect(fake.read(".ssh/config")).toBe(`Include "${own}/*/config"\n${MINE}`);
  expect(fake.read(".ssh/digitalocean-swarm/prod/key")).toBe(KEY);

  await removeContext("prod", fake.dir);
  expect([existsSync(own), existsSync(fake.at("context-prod"))]).toEqual([false, false]);
  expect(fake.read(".ssh/config")).toBe(MINE);
});

test("if docker fails, no new key stays, and an earlier context's key is still removed", async () => {
  await makeSshContext(CLUSTER, "prod", fake.dir);
  const own = (name: string) => existsSync(fake.at(`.ssh/digitalocean-swarm/${name}`));
  fake.write("docker", "#!/bin/bash\nexit 1\n");
  await expect(makeSshContext(CLUSTER, "dev", fake.dir)).rejects.toThrow(/`docker context create` failed/);
  expect([own("prod"), own("dev")]).toEqual([true, false]);
  await expect(removeContext("prod", fake.dir)).rejects.toThrow(/`docker context rm` failed/);
  expect(own("prod")).toBe(false);
});

test("if docker refuses a context, ~/.ssh stays as it was", async () => {
  await makeSshContext(CLUSTER, "prod", fake.dir);
  const before = fake.read(".ssh/digitalocean-swarm/prod/config");
  fake.write("docker", "#!/bin/bash\nexit 1\n");
  const otherCluster = { ...CLUSTER, controlEndpoint: "198.51.100.2" };
  await expect(makeSshContext(otherCluster, "prod", fake.dir)).rejects.toThrow(/`docker context \w+` failed/);
  expect(fake.read(".ssh/digitalocean-swarm/prod/config")).toBe(before);

  rmSync(fake.at(".ssh"), { recursive: true });
  await expect(makeSshContext(CLUSTER, "default", fake.dir)).rejects.toThrow(/`docker context \w+` failed/);
  expect(existsSync(fake.at(".ssh"))).toBe(false);
});

test("without Docker's client no key stays, and the error says what to install", async () => {
  rmSync(fake.at("docker"));
  process.env.PATH = fake.dir;
  const made = makeSshContext(CLUSTER, "dev", fake.dir);
  await expect(made).rejects.toThrow("there is no `docker` on PATH: install it, then run this command again");
  expect(existsSync(fake.at(".ssh/digitalocean-swarm"))).toBe(false);
  expect(fake.read(".ssh/config")).toBe(MINE);
});

test("a context over TLS gets the certificates, and their temporary files are removed", async () => {
  await expect(makeTlsContext(CLUSTER, "prod")).rejects.toThrow(/no output `dockerApi`/);
  await makeTlsContext({ ...CLUSTER, dockerApi: API }, "prod");
  const [, create = ""] = fake.calls();
  const [, file = ""] =
    /^docker context create prod --docker host=tcp:\/\/198\.51\.100\.1:2376,ca=\S+,cert=\S+,key=(\S+)$/.exec(
      create,
    ) ?? [];
  expect(fake.read("kept-key")).toBe(KEY);
  expect([file === "", existsSync(file)]).toEqual([false, false]);
});

test("a context's name that leads out of its folder is refused", async () => {
  await expect(makeSshContext(CLUSTER, "../x", fake.dir)).rejects.toThrow(/cannot be a context's name/);
  await expect(removeContext("..", fake.dir)).rejects.toThrow(/cannot be a context's name/);
  expect(fake.calls()).toEqual([]);
});
