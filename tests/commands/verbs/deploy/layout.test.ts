import { adviseDeploy, wrap } from "../../../../commands/verbs/deploy/layout";
import { Stack } from "../../../../commands/verbs/deploy/stacks";

test.each([
  "  | a line of a log that says: run `docker ps`",
  "    digitalocean-swarm logs web --since 7d",
  "  tar -czf - -C ./uploads .  |  gzip",
  "https://shop.example.org/a/long/path",
  "`digitalocean-swarm logs web --since 7d`",
  "'docker service ps --no-trunc shop_web'",
])("%j is never wrapped", line => {
  expect(wrap(line, 20)).toBe(line);
});

test("prose is wrapped, and a command to run gets a separate line", () => {
  expect(wrap("The volume belongs to root. Run `digitalocean-swarm ssh a 'chown 1 b'`. Then wait.", 20)).toBe(
    "The volume belongs\n  to root. Run:\n    digitalocean-swarm ssh a 'chown 1 b'\n  Then wait.",
  );
});

test.each([
  ["run `pulumi up` again", "run `digitalocean-swarm deploy` again"],
  ["run 'pulumi up --stack acme/prod'", "run 'digitalocean-swarm --stack acme/prod deploy'"],
  ["  pulumi up", "  digitalocean-swarm deploy"],
])("the advice %j names `deploy`", (advice, expected) => {
  expect(adviseDeploy(advice)).toBe(expected);
});

test.each(["`pulumi up --refresh`", "`pulumi up --stack prod --refresh`", "  | run `pulumi up`"])(
  "%j keeps `pulumi up`",
  text => {
    expect(adviseDeploy(text)).toBe(text);
  },
);

test("a service has its short name in prose, and its full name in commands, paths and logs", () => {
  const stack = new Stack("shop");
  stack.services.set("shop_web", "web");
  const kept =
    "shop_web-data /a/shop_web 'docker service ps shop_web' `shop_web`\n  | shop_web\n  docker service rm shop_web";

  expect(stack.shorten(`shop_web, shop_web-pre-start-1: 127.0.0.1:7948/shop:ab@sha256:cd ${kept}`)).toBe(
    `web, web-pre-start-1: shop:ab ${kept}`,
  );
});

test.each(["Run `pulumi up`. Then wait", `Revert "Fix CI" and 'pulumi up'`, "Rename shop_web again"])(
  "the commit subject %j is not rewritten",
  subject => {
    const stack = new Stack("shop");
    stack.services.set("shop_web", "web");
    const warning = `shop_web lacks the live commit 1a2b3c4 ("${subject}", released by Ann), so \`pulumi up\` may undo it`;

    expect(wrap(adviseDeploy(stack.shorten(warning)), Infinity)).toBe(
      `web lacks the live commit 1a2b3c4 ("${subject}", released by Ann), so \`digitalocean-swarm deploy\` may undo it`,
    );
  },
);
