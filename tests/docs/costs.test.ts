import { SIZES } from "../../lab/api/catalog";
import { DROPLET } from "../unit/helpers/mocks";
import { pageAt } from "./pages";
import { PAGES_WITH_PROGRAM, runProgramOf } from "./programs";

const priceOf = (size: unknown) => SIZES.find(({ slug }) => slug === size)?.price_monthly ?? NaN;

test("the first droplet costs what the pages say", () => {
  const price = priceOf("s-1vcpu-2gb");
  expect(pageAt("README.md")).toContain(`one droplet for $${price} a month`);
  expect(pageAt("docs/first-site.md")).toContain(`$${price} a month, from`);
  expect(pageAt("docs/requirements.md")).toContain(`proposes, costs $${price} a month`);
  expect(pageAt("docs/swarm.md")).toContain(`one manager and one worker, for $${2 * price} a month`);
});

test.each(PAGES_WITH_PROGRAM)("the program in %s costs what the page says", async page => {
  const { world } = await runProgramOf(page);
  const prices = world.resources
    .filter(({ type }) => type === DROPLET)
    .map(({ inputs }) => priceOf(inputs.size));
  expect(prices).toHaveLength(3);
  expect(pageAt(page)).toContain(`three droplets for $${prices.reduce((sum, price) => sum + price)} a month`);
});
