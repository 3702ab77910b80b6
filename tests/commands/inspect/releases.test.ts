import { describeRelease, type Release, releaseLines } from "../../../commands/inspect/releases";
import { chooseStack } from "../../../commands/verbs/rollback";

const release = (fields: Partial<Release> = {}): Release => ({
  stack: "shop",
  number: 3,
  live: true,
  time: "2026-03-04T05:06:07Z",
  commit: "0123456789abcdef",
  subject: "Add a cart",
  dirty: false,
  who: "Ada",
  images: [],
  ...fields,
});
const textOf = (fields: Partial<Release>) => releaseLines([release(fields)]).join("\n");

test("a release has its commit, person and time, and without Git the last two", () => {
  expect(textOf({ dirty: true })).toMatch(
    /^shop +3 \(live\) +2026-03-04 05:06 UTC +Ada +01234567\+uncommitted +Add a cart$/m,
  );
  expect(textOf({ commit: "", subject: "" })).toMatch(/ BY\n.* Ada\n$/);
});

test.each(["\u001b", "\u009b", "\r", "\n", "\u202e"])("%j in a subject or a name stays text", character => {
  const fields = { subject: `a${character}b`, who: `c${character}d` };
  for (const text of [textOf(fields), describeRelease(release(fields))]) expect(text).toMatch(/c d.*a b/);
});

test("a rollback holds while it is live, unless it restores the last deployment", () => {
  expect(textOf({ restores: 1, deployed: 2 })).toMatch(/rolled back to release 1.*rollback shop --to 2/);
  for (const fields of [{}, { restores: 2, deployed: 2 }, { restores: 1, deployed: 2, live: false }])
    expect(textOf(fields)).not.toMatch(/rolled back/);
});

test("the stack must be named only if there are several", () => {
  const both = [release(), release({ stack: "blog" })];
  expect([chooseStack([release(), release()]), chooseStack(both, "blog")]).toEqual(["shop", "blog"]);
  expect(() => chooseStack(both)).toThrow("name one of shop, blog");
  expect(() => chooseStack([release()], "prod")).toThrow("prod has no releases");
  expect(() => chooseStack([])).toThrow("git revert");
});
