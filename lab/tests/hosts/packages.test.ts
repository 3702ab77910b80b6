import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { ownEngine } from "../../image/own-engine";
import { recipeHash } from "../../image/recipe";
import { approxConfig } from "../../packages/approx";
import { proxyVariables } from "../../packages/repository";
import { listen, repositoryServer } from "../../packages/server";

const temporary = mkdtempSync(path.join(tmpdir(), "packages-"));
afterAll(() => rmSync(temporary, { recursive: true, force: true }));
const directory = () => mkdtempSync(path.join(temporary, "d-"));

test("approx serves the mirror and nothing else, as the user who runs the lab", () => {
  const config = approxConfig({ cache: "/c", user: "u", group: "g", mirror: "http://m.example/debian" });
  expect(config).toContain("$cache /c\n$user u\n$group g\n");
  expect(config.split("\n").filter(line => /^[^$]/.test(line))).toEqual(["debian http://m.example/debian"]);
});

test("apt's proxy settings become curl's", () => {
  expect(proxyVariables('Acquire::http::Proxy "http://p:3128"\nAcquire::https::Proxy "DIRECT"')).toEqual({
    http_proxy: "http://p:3128",
  });
  expect(proxyVariables("")).toEqual({});
});

describe("the repository's server", () => {
  const root = directory();
  mkdirSync(path.join(root, "linux/debian"), { recursive: true });
  writeFileSync(path.join(root, "linux/debian/gpg"), "a key\n");
  writeFileSync(path.join(temporary, "secret"), "not for droplets\n");
  const faults: string[] = [];
  const server = repositoryServer(root, (method, url) => {
    faults.push(`${method} ${url}`);
    return url.includes("broken") ? { status: 503 } : undefined;
  });
  let base = "";
  beforeAll(async () => {
    await listen(server, "127.0.0.1", 0);
    base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  });
  afterAll(() => server.close());

  test.each(["/nothing", "/linux/debian", "/%2e%2e/secret", "/linux/..%2f..%2fsecret", "/%zz"])(
    "has no %s",
    async url => {
      const status = await fetch(`${base}${url}`).then(
        response => response.status,
        () => "cut off",
      );
      expect([404, "cut off"]).toContain(status);
    },
  );

  test("refuses uploads, and fails on demand", async () => {
    expect((await fetch(`${base}/linux/debian/gpg`, { method: "PUT", body: "x" })).status).toBe(405);
    expect((await fetch(`${base}/broken`)).status).toBe(503);
    expect(faults).toContain("GET /broken");
  });

  test("names the address at which it cannot listen", async () => {
    const { port } = server.address() as AddressInfo;
    await expect(listen(repositoryServer(root), "127.0.0.1", port)).rejects.toThrow(
      `could not listen at 127.0.0.1:${port}`,
    );
  });
});

describe("a custom engine", () => {
  const engine = (text: string) => {
    const made = directory();
    for (const name of ["dockerd", "docker", "containerd", "containerd-shim-runc-v2", "runc"]) {
      writeFileSync(path.join(made, name), text);
      chmodSync(path.join(made, name), 0o755);
    }
    return made;
  };

  test("is undefined if SWARM_LAB_ENGINE is not set", async () => {
    expect(await ownEngine({})).toBeUndefined();
    expect(await ownEngine({ SWARM_LAB_ENGINE: "" })).toBeUndefined();
  });

  test("has a different hash if a program differs", async () => {
    const [one, same, other] = [engine("a"), engine("a"), engine("b")];
    const hash = async (place: string) => (await ownEngine({ SWARM_LAB_ENGINE: place }))?.hash;
    expect(await hash(one)).toBe(await hash(same));
    expect(await hash(one)).not.toBe(await hash(other));
    writeFileSync(path.join(same, "docker-proxy"), "more");
    expect(await hash(one)).not.toBe(await hash(same));
  });

  test("has the hash of the programs that its links lead to", async () => {
    const [real, linked] = [engine("a"), engine("a")];
    rmSync(path.join(linked, "dockerd"));
    symlinkSync(path.join(real, "dockerd"), path.join(linked, "dockerd"));
    symlinkSync("missing", path.join(linked, "dangling"));
    expect(await recipeHash(linked)).toBe(await recipeHash(real));
  });

  test("names the program that is missing or not executable", async () => {
    const made = engine("a");
    chmodSync(path.join(made, "runc"), 0o644);
    await expect(ownEngine({ SWARM_LAB_ENGINE: made })).rejects.toThrow(/has no executable runc/);
  });
});

test("a recipe's hash covers the names and contents of its files, except TypeScript", async () => {
  const [one, other] = [directory(), directory()];
  writeFileSync(path.join(one, "a.sh"), "x");
  writeFileSync(path.join(other, "a.sh"), "x");
  writeFileSync(path.join(other, "a.ts"), "y");
  expect(await recipeHash(one)).toBe(await recipeHash(other));
  expect(await recipeHash(one)).not.toBe(await recipeHash(one, other));
  rmSync(path.join(other, "a.sh"));
  writeFileSync(path.join(other, "b.sh"), "x");
  expect(await recipeHash(one)).not.toBe(await recipeHash(other));
});
