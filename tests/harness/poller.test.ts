import { poll } from "../e2e/clients/poller";

test("samples that fail one after the other are one outage, with the first reason", async () => {
  const failing = [2, 3, 6];
  let count = 0;
  let enough: () => void;
  const sampled = new Promise<void>(resolve => (enough = resolve));
  const poller = poll(5, async () => {
    count++;
    if (count === 8) enough();
    if (failing.includes(count)) throw new Error(`sample ${count}`);
    return Promise.resolve();
  });
  await sampled;
  const outages = await poller.stop();
  expect(outages.map(({ reason }) => reason)).toEqual(["sample 2", "sample 6"]);
  // The first one lasted from its first sample to its second.
  expect(outages[0]?.seconds).toBeGreaterThan(0);
});
