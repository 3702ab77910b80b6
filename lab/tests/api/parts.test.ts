/** Tests rate limits and injected failures, without a server. */
import { Faults } from "../../api/faults";
import { RateLimit } from "../../api/rate-limit";

describe("rate limit", () => {
  test("a request over the limit of a minute is told when to come back", () => {
    let now = 1_000_000;
    const rate = new RateLimit(2, 100, () => now);
    expect(rate.take()).toMatchObject({ limited: false, remaining: 99 });
    now += 10_000;
    expect(rate.take().limited).toBe(false);
    expect(rate.take()).toMatchObject({ limited: true, retryAfter: 50, remaining: 0 });
    now += 50_000;
    expect(rate.take().limited).toBe(false);
    expect(rate.take()).toMatchObject({ limited: true, retryAfter: 10 });
  });

  test("a request over the limit of an hour is told when to come back", () => {
    let now = 0;
    const rate = new RateLimit(100, 3, () => now);
    for (let i = 0; i < 3; i++) {
      expect(rate.take().limited).toBe(false);
      now += 60_000;
    }
    expect(rate.take()).toMatchObject({ limited: true, remaining: 0, reset: 3600, retryAfter: 3420 });
  });
});

test("a fault skips the first requests, hits as often as asked, and is used up", () => {
  const faults = new Faults();
  faults.add({ method: "post", path: "/v2/droplets$", status: 503, after: 1, times: 2 });
  const hits = ["/v2/droplets", "/v2/tags", "/v2/droplets", "/v2/droplets", "/v2/droplets"].map(
    url => faults.hit("POST", url)?.status,
  );
  expect(hits).toEqual([undefined, undefined, 503, 503, undefined]);
  expect(faults.size).toBe(0);
});
