import { existsSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";

import { stopDaemon } from "../../engine/daemon";
import { type Engine, ensureEngine, findEngine } from "../../engine/engine";
import { enginePaths, labDirectory } from "../../engine/paths";
import { labDown } from "../../lab";
import { ensureSettings } from "../../settings";

jest.mock("../../engine/daemon", () => ({
  ...jest.requireActual<object>("../../engine/daemon"),
  stopDaemon: jest.fn(),
}));
jest.mock("../../engine/engine");
jest.mock("../../engine/kernel");

let home: string;
const before = process.env.SWARM_LAB_HOME;
beforeEach(() => {
  home = process.env.SWARM_LAB_HOME = mkdtempSync(path.join(tmpdir(), "lab-home-"));
  jest.resetAllMocks();
});
afterEach(() => rmSync(home, { recursive: true }));
afterAll(() => {
  if (before === undefined) delete process.env.SWARM_LAB_HOME;
  else process.env.SWARM_LAB_HOME = before;
});

/** Returns a fake engine that lists one network for any lab, and records what is removed. */
function engine() {
  const removed: string[] = [];
  const docker = {
    listContainers: () => Promise.resolve([]),
    listNetworks: () => Promise.resolve([{ Id: "network-1" }]),
    getNetwork: (id: string) => ({ remove: () => Promise.resolve(void removed.push(id)) }),
    listImages: () => Promise.resolve([]),
    listVolumes: () => Promise.resolve({ Volumes: [] }),
  };
  return { removed, docker, engine: { docker, socket: "", ours: true } as unknown as Engine };
}

test("a lab whose engine was killed is also removed from the engine's data", async () => {
  await ensureSettings({ name: "mine" });
  mkdirSync(enginePaths().dataRoot, { recursive: true });
  const started = engine();
  jest.mocked(ensureEngine).mockResolvedValue(started.engine);
  await labDown({ name: "mine" }, () => undefined);
  expect(started.removed).toEqual(["network-1"]);
  expect(existsSync(labDirectory("mine"))).toBe(false);
});

test("a droplet that the engine was still starting is removed, too", async () => {
  await ensureSettings({ name: "mine" });
  const late = ["droplet-1"];
  const docker = {
    // The first listing comes before the container exists.
    listContainers: jest.fn(() => Promise.resolve(late.map(Id => ({ Id })))).mockResolvedValueOnce([]),
    getContainer: () => ({ remove: () => Promise.resolve(void late.pop()) }),
    listNetworks: () => Promise.resolve([{ Id: "network-1" }]),
    getNetwork: () => ({
      remove: () =>
        late.length > 0 ? Promise.reject(new Error("network mine has active endpoints")) : Promise.resolve(),
    }),
    listImages: () => Promise.resolve([]),
    listVolumes: () => Promise.resolve({ Volumes: [] }),
  };
  jest.mocked(findEngine).mockResolvedValue({ docker, socket: "", ours: true } as never);
  jest.mocked(ensureEngine).mockResolvedValue({ docker, socket: "", ours: true } as never);
  await labDown({ name: "mine" }, () => undefined);
  expect([late, existsSync(labDirectory("mine"))]).toEqual([[], false]);
});

test("an engine that refuses to remove a network is restarted", async () => {
  await ensureSettings({ name: "mine" });
  const [hung, fresh] = [engine(), engine()];
  hung.docker.getNetwork = () => ({ remove: () => Promise.reject(new Error("it counts one that is gone")) });
  jest.mocked(findEngine).mockResolvedValue(hung.engine);
  jest.mocked(ensureEngine).mockResolvedValue(fresh.engine);
  await labDown({ name: "mine" }, () => undefined);
  expect(stopDaemon).toHaveBeenCalled();
  expect(fresh.removed).toEqual(["network-1"]);
});

test.each([
  ["there is no such lab", () => mkdirSync(enginePaths().dataRoot, { recursive: true })],
  ["there are no data of an engine", () => ensureSettings({ name: "mine" })],
])("no engine is started when %s", async (_, prepare) => {
  await prepare();
  await labDown({ name: "mine" }, () => undefined);
  expect(findEngine).toHaveBeenCalled();
  expect(ensureEngine).not.toHaveBeenCalled();
});
