import type { AddressInfo } from "node:net";

import { Api } from "../../../../commands/common/api";
import { Ssh } from "../../../../commands/remote/ssh";
import { Droplets } from "../../../../commands/verbs/image/droplets";
import { makeImage } from "../../../../commands/verbs/image/image";
import { Lab } from "../../../../lab/tests/api/helpers";

const OPTIONS = {
  region: "fra1",
  size: "s-1vcpu-1gb",
  from: "debian-12-x64",
  dockerVersion: "any",
  dockerMirror: "https://mirror.example",
};

let lab: Lab;
let api: Api;
beforeEach(async () => {
  lab = await Lab.start();
  await lab.api.app.listen({ host: "127.0.0.1", port: 0 });
  api = new Api("token", `http://127.0.0.1:${(lab.api.app.server.address() as AddressInfo).port}`);
});

/** Returns the names of the droplets and SSH keys that the account still has. */
async function left(): Promise<string[]> {
  await lab.settled();
  const { droplets } = (await lab.get<{ droplets: { name: string }[] }>("/v2/droplets")).body;
  const { ssh_keys } = (await lab.get<{ ssh_keys: { name: string }[] }>("/v2/account/keys")).body;
  return [...droplets, ...ssh_keys].map(({ name }) => name);
}

test("if DigitalOcean refuses the droplet, the error has its message, and no SSH key is left", async () => {
  const wrong = { ...OPTIONS, from: "debian-99-x64" };
  await expect(makeImage(api, wrong, () => undefined)).rejects.toThrow(
    /^DigitalOcean refused to create droplets: 422 .*image/,
  );
  expect(await left()).toEqual([]);
});

test("Ctrl-C deletes what was made for the image", async () => {
  const said: string[] = [];
  const made = makeImage(api, OPTIONS, line => {
    said.push(line);
    if (line.startsWith("creating the droplet")) process.emit("SIGINT");
  });
  await expect(made).rejects.toThrow("interrupted");
  expect(said).toEqual([
    expect.stringMatching(/^creating the droplet swarm-image-\d+: debian-12-x64, s-1vcpu-1gb in fra1$/),
    expect.stringMatching(/^deleting the droplet swarm-image-\d+$/),
  ]);
  expect(await left()).toEqual([]);
});

describe("if the token may delete nothing", () => {
  const LEFTOVERS =
    /the droplet swarm-image-\d+ .*still exists[^]*the SSH key swarm-image-\d+ .*still exists/;

  beforeEach(async () => {
    await lab.post("/lab/faults", { method: "DELETE", path: "^/v2/", status: 403, times: 2 });
    jest.spyOn(Droplets.prototype, "address").mockResolvedValue("192.0.2.9");
    jest.spyOn(Droplets.prototype, "snapshot").mockResolvedValue({ id: 71, name: "docker" });
  });
  afterEach(() => jest.restoreAllMocks());

  test.each<[string, () => Promise<string>, string]>([
    ["the finished image", () => Promise.resolve("29.7.2"), 'set a pool\'s `image` to "71"'],
    ["the first failure", () => Promise.reject(new Error("the disk is full")), "the disk is full"],
  ])("the error names %s, and all that remains", async (_, prepare, outcome) => {
    jest.spyOn(Ssh, "within").mockImplementation(prepare);
    const made = makeImage(api, OPTIONS, () => undefined);

    await expect(made).rejects.toThrow(LEFTOVERS);
    await expect(made).rejects.toThrow(outcome);
    expect(await left()).toHaveLength(2);
  });
});
