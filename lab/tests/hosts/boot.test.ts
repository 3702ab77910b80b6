/** Tests the wait for a droplet's boot, with a fake engine. */
import { PassThrough } from "node:stream";

import { awaitBoot } from "../../hosts/boot";

/** Returns a fake Docker engine with one container. Its commands exit with `codes` in order, and the last code repeats. */
function engine(codes: readonly number[], state: { Running: boolean; ExitCode: number }, said = "") {
  const looks: string[][] = [];
  let next = 0;
  const container = {
    exec: ({ Cmd }: { Cmd: string[] }) => {
      looks.push(Cmd);
      const code = codes[Math.min(next++, codes.length - 1)] ?? 0;
      if (code === 409)
        return Promise.reject(Object.assign(new Error("is not running"), { statusCode: 409 }));
      const stream = new PassThrough();
      setImmediate(() => stream.end());
      return Promise.resolve({
        start: () => Promise.resolve(stream.resume()),
        inspect: () => Promise.resolve({ ExitCode: code }),
      });
    },
    inspect: () => Promise.resolve({ State: state }),
    logs: () => Promise.resolve(Buffer.from(`\u0001\u0000\u0000\u0000\u0000\u0000\u0000\u0009${said}`)),
  };
  const modem = { demuxStream: () => undefined };
  return {
    looks,
    docker: { getContainer: () => container, modem } as unknown as Parameters<typeof awaitBoot>[0],
  };
}
const RUNS = { Running: true, ExitCode: 0 };

test.each([
  ["while it is looked at", 137],
  ["before it is looked at", 409],
])("a droplet that ends %s is an error at once, with what it wrote", async (_when, code) => {
  const { docker, looks } = engine([code], { Running: false, ExitCode: 255 }, "Failed to allocate manager");
  await expect(awaitBoot(docker, "x")).rejects.toThrow(
    "the droplet exited with status 255 during boot. Last lines of its log: Failed to allocate manager",
  );
  expect(looks).toHaveLength(1);
});

test("a droplet whose IPv6 address cannot be set up is an error", async () => {
  await expect(awaitBoot(engine([2], RUNS).docker, "x")).rejects.toThrow("the droplet's IPv6 address");
});
