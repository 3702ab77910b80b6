import { SIZES } from "../../lab/api/catalog";
import { pageAt } from "./pages";

test("the first droplet costs what the pages say", () => {
  const price = SIZES.find(({ slug }) => slug === "s-1vcpu-2gb")?.price_monthly;
  expect(pageAt("README.md")).toContain(`one droplet for $${price} a month`);
  expect(pageAt("docs/first-site.md")).toContain(`$${price} a month, from`);
  expect(pageAt("docs/requirements.md")).toContain(`proposes, costs $${price} a month`);
});
