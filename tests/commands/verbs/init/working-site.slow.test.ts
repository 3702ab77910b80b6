/** Enter gives a site that answers, survives a reboot, and can store uploads. */
import { built, interview, printed } from "../../helpers/init";

const YES = { yes: true, registryUser: "none" };

test.each([
  ["ALLOWED_HOSTS", "127.0.0.1", "127.0.0.1,example.com"],
  ["DJANGO_ALLOWED_HOSTS", "localhost 127.0.0.1 [::1]", "localhost 127.0.0.1 [::1] example.com"],
  ["ALLOWED_HOSTS", '["localhost", "web"]', '["localhost", "web", "example.com"]'],
  ["ALLOWED_HOSTS", "['localhost']", "['localhost','example.com']"],
  ["APPLICATION_HOSTS", "localhost,::1,127.0.0.1", "localhost,::1,127.0.0.1,example.com"],
  ["ALLOWED_HOSTS", "shop.example.com", "shop.example.com,example.com"],
  ["ALLOWED_HOSTS", "*", "*"],
  ["ALLOWED_HOSTS", "[localhost,127.0.0.1]", "[localhost,127.0.0.1,example.com]"],
  ["ALLOWED_HOSTS", "('localhost',)", "('localhost','example.com',)"],
  ["ALLOWED_HOSTS", "[::1],[::2]", "[::1],[::2],example.com"],
  ["ALLOWED_HOST", "localhost", "example.com"],
  ["AllowedHosts", "localhost", "localhost;example.com"],
  ["TRUSTED_HOSTS", "^(localhost|web)", "^(localhost|web)"],
  ["WEBHOOK_ALLOWED_HOSTS", "a.example.net,b.example.net", "a.example.net,b.example.net"],
  ["ALLOWED_HOSTS", ".example.com", ".example.com"],
  ["FRONTEND_URL", "http://0.0.0.0:8080", "https://example.com"],
  ["BASE_URL", "http://127.0.0.1:8080/", "https://example.com/"],
  ["CSRF_TRUSTED_ORIGINS", "https://your-domain.net", "https://example.com"],
  ["SHIPPING_URL", "https://api.example.net", "https://api.example.net"],
  ["ASPNETCORE_URLS", "http://0.0.0.0:8080", "http://0.0.0.0:8080"],
])("%s=%s becomes %s", async (name, value, expected) => {
  const compose = built(`environment: ${JSON.stringify({ [name]: value })}`);
  const { containers } = await interview({ "compose.yaml": compose }, {}, YES);
  expect(containers.web?.environment[name]).toBe(expected);
});

test.each([
  ["api", "gunicorn shop.wsgi", true],
  ["api", "sh -c 'python manage.py migrate && gunicorn shop.wsgi'", true],
  ["api", "python manage.py migrate", false],
  ["seed", "node seed.js", false],
  ["api", "bin/rails db:schema:load", false],
  ["api", "npx prisma db push", false],
  ["api", "gunicorn 'shop:create_app()'", true],
  ["api", "node build/index.js", true],
  ["import-worker", "celery -A shop worker", true],
])('%s with `restart: "no"` and the command %s is restarted: %s', async (name, command, isRestarted) => {
  const other = `${name}: { image: shop, restart: "no", command: "${command}" },`;
  const { release } = await interview({ "compose.yaml": built("", other) }, {}, YES);
  expect(release[name]?.lifecycle === "server").toBe(isRestarted);
});

describe("a mounted folder of pictures", () => {
  const files = (target: string) => ({
    "compose.yaml": built(`volumes: [./public/images:${target}]`),
    "public/images/avatar.png": "picture",
  });

  test("becomes a volume if the image has its files", async () => {
    const { containers } = await interview(files("/app/public/images"), {}, YES);
    expect(containers.web?.mounts).toEqual(["public-images:/app/public/images"]);
  });

  test("otherwise needs a decision", () =>
    expect(interview(files("/srv/images"), {}, YES)).rejects.toThrow(/named volume.*`:ro`/));
});

test("a database that cannot start stops `init`, and Redis is not taken for Rails", async () => {
  const stores = (password: string) => ({
    "compose.yaml": built(
      "environment: [RAILS_ENV=production]",
      `db: { image: postgres, environment: [POSTGRES_PASSWORD=${password}] }, redis: { image: redis, env_file: app.env },`,
    ),
    "app.env": "RAILS_ENV=development",
  });
  await expect(interview(stores(""), {}, YES)).rejects.toThrow("the database would not start");
  await interview(stores("k3vq9zr7mw2xh8tb"), {}, YES);
  expect(printed).not.toContain("development mode");
});

test("the only published port is opened, if its service is a client of the stack's database", async () => {
  const compose = `services:
    app: { image: shop, ports: ["5678:5678"], depends_on: [db] }
    runner: { image: runner, depends_on: [app] }
    db: { image: redis }`;
  const { open } = await interview({ "compose.yaml": compose }, {}, { ...YES, domain: undefined });
  expect(open).toEqual(["5678/tcp"]);
});

test("a signing key that only an unused sample lists is generated", async () => {
  const files = { "compose.yaml": built(), ".env.example": "JWT_SECRET=\nTITLE=Shop" };
  const { containers } = await interview(files, {}, YES);
  expect(containers.web?.environment.JWT_SECRET).toMatch(/^[\da-f]{64}$/);
});

test("the file with the default name in a folder such as `infra` is proposed", async () => {
  const text = 'services: { web: { build: .., ports: ["80:80"] } }';
  const { used } = await interview(
    { "infra/compose.yaml": text, "infra/compose.dev.yaml": text, Dockerfile: "FROM node\nEXPOSE 80" },
    {},
    YES,
  );
  expect(used).toEqual(["infra/compose.yaml"]);
});
