import { readView } from "../../../../commands/verbs/init/draft/view";
import { Kinds } from "../../../../commands/verbs/staging/kinds";

const { services } = readView({
  name: "shop",
  files: [JSON.stringify({ services: { web: { image: "shop" }, db: { image: "postgres:17" } } })],
  variables: {},
  profiles: [],
});
const kinds = new Kinds(services, ["shop.example.com"]);

function kindOf(line: string, isPrivate: boolean): string {
  const [name = "", value = ""] = line.split(/=(.*)/);
  return kinds.of({ name, value, isPrivate });
}

test.each([
  ...[
    "APP_NAME=MyShop Online",
    "MAX_UPLOAD=10485760",
    "CHARSET=utf8mb4",
    "DB_SERVER_VERSION=10.11.2",
    "POSTGRES_DB=shop2024",
    "AUTH_MODE=basic",
    "SMTP_AUTH=plain",
    "MAIL_PASSWORD=null",
    "API_KEY=",
    "DB_PASSWORD_FILE=/run/secrets/db",
    "SHIPPING_URL=https://api.example.net/v2",
    "ALLOWED_HOSTS=shop.example.com,localhost",
    "DATABASE_URL=postgres://shop:x8Kq2LmZ9@db:5432/shop",
    "CONNECTION_STRING=Host=db;Username=shop;Password=x8Kq2LmZ9",
  ].map(line => [line, "harmless"]),
  ["APP_KEY=base64:x8Kq2LmZ9", "signing-key"],
  ["ADMIN_PASSWORD=hunter", "secret"],
  ["SENDGRID_API_KEY=SG.x8Kq2LmZ9.abc", "secret"],
  ["AWS_SECRET_ACCESS_KEY=/x8Kq2LmZ9/aB3dE5gH7", "secret"],
  ["DB_HOST=db.example.net", "data-store"],
  ["REPORTS=10.114.0.3:5432", "data-store"],
  ["SENTRY_DSN=https://abc@sentry.example.net/1", "other"],
  ["ALERT_URL=https://ntfy.example.net/shop", "other"],
  ["HEALTHCHECKS_URL=https://hc-ping.com/shop/nightly", "other"],
  ["SLACK_URL=https://hooks.slack.com/services/T0/B0/abc", "other"],
  ["AWS_BUCKET=shop-uploads", "other"],
])("%s is %s, whether or not it is committed", (line, kind) =>
  expect([kindOf(line, true), kindOf(line, false)]).toEqual([kind, kind]),
);

test.each([
  "MAILGUN=4f9a1c7e22b04d6a",
  "LOGIN=team:$apr1$x8Kq2LmZ$aB3dE5gH7jK9",
  "STRIPE_PUBLIC=pk_x8Kq2LmZ9",
])("%s may be secret only if production keeps it private", line =>
  expect([kindOf(line, true), kindOf(line, false)]).toEqual(["other", "harmless"]),
);
