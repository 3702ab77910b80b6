import { withCleanup } from "../../with-lab";

const fail = (reason: string) => () => Promise.reject(new Error(reason));

test("the first error is thrown, and a later one is reported", async () => {
  const told: string[] = [];
  const both = withCleanup(fail("no swarm"), fail("networks in use"), line => told.push(line));
  await expect(both).rejects.toThrow("no swarm");
  expect(told.join()).toContain("networks in use");
});

test("the result is returned only if the cleanup succeeds", async () => {
  const nothing = () => undefined;
  await expect(withCleanup(() => Promise.resolve(1), fail("networks in use"), nothing)).rejects.toThrow(
    "networks",
  );
  let cleaned = false;
  const clean = () => {
    cleaned = true;
    return Promise.resolve();
  };
  await expect(withCleanup(() => Promise.resolve(1), clean, nothing)).resolves.toBe(1);
  expect(cleaned).toBe(true);
});
