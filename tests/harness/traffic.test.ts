import { startTraffic } from "../e2e/clients/traffic";

jest.mock("../e2e/runner/make-world", () => ({ say: jest.fn() }));

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

/** Sends traffic for 10 s to a server that fails each request after 2.5 s, and returns the number of failures. */
async function failuresWith(mostOpen?: number) {
  const send = () => new Promise((_, reject) => setTimeout(() => reject(new Error("no response")), 2500));
  const traffic = startTraffic("a change", send, 1000, mostOpen);
  await jest.advanceTimersByTimeAsync(10_000);
  const failures = traffic.stop();
  await jest.runAllTimersAsync();
  return (await failures).length;
}

test("by default, a request begins although earlier requests wait, and each failure counts", async () => {
  expect(await failuresWith()).toBe(10);
});

test("with a limit, the next request begins only after an open request has ended", async () => {
  expect(await failuresWith(1)).toBe(4);
});
