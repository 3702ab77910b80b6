import { createHash } from "node:crypto";

import { plainValues, secrecyOf } from "../../../../../components/applications/stack/compose/secrecy";
import {
  isSampleSecret,
  isSigningKey,
} from "../../../../../components/applications/stack/compose/weak-secrets";

const entryOf = (line: string) => line.split(/=(.*)/).slice(0, 2) as [string, string];
const linesOf = (text: string) => text.trim().split(/\s*\n\s*/);

test.each(
  linesOf(`
    DB_PASSWORD=root
    DB_PW=hunter
    dbPassword2=hunter
    PGPASSWORD=hunter
    SMTP_PSW=hunter
    GPG_PASSPHRASE=four plain words here
    WALLET_SEED_PHRASE=four plain words here
    ADMIN_PIN=4821
    INVITE_CODE=friends
    ADMIN_CREDENTIALS=hunter
    GITHUB_TOKEN_FOR_CI=hunter
    AWS_SECRET_ACCESS_KEY=/Jalr7XUtn4FEMI9K7MDENG3bPxRfi5CY
    CONNECTION=Server=db;Password=hunter
    DATABASE_PUBLIC_URL=postgres://shop:hunter@db.example.net/shop
    PUBLIC_BUCKET_SECRET_KEY=hunter
    REPUBLIC_PASSWORD=hunter
    STORE=shop:hunter@tcp(db)/shop
    MAIL_LOGIN=orders:sunflower
    OPTIONS=--requirepass hunter
    ACCOUNT={"user": "shop", "token": "hunter"}
    FEED=https://api.example.net/feed?api_key=hunter
    HOOK=https://hooks.example.net/T024BE7LD/B8x2kQ9mZp4Lr7Vw
    ADMIN=Tulip2019
    DB_PASSWORD=tulip.key
    PROXY_PASS=hunter
    ACTIVE_RECORD_ENCRYPTION_PRIMARY_KEY=tulip-garden-house
    MPESA_PASSKEY=tulipgarden
    SECRET_VERSION=5b1f0c7e9a2d4486b3e1c05f7d9a6e2241c8b7f3
    SIGNATURE_PREV=5b1f0c7e9a2d4486b3e1c05f7d9a6e2241c8b7f3
    PUBLIC_POSTGRES_URL=postgres://shop:hunter@db/shop
    ADMIN_LOGIN=admin:123456
    MYSQL_OPTS=-uroot -ptulip
    BASIC_AUTH_ADMIN=tulipgarden
    TOTP_SEED_ADMIN=JBSWYEDPEHPKAPXP
    ADMIN=s3cr3t!
    SERIAL=A8F3K-9C2EM-77B1Q-0D4FX
    TENANT=3f2504e0-4f89-41d3-9a0c-0305e82c3301
  `),
)("%s is secret", line => {
  expect(secrecyOf(...entryOf(line))).toBe("secret");
  expect(plainValues([entryOf(line)])).toEqual([]);
});

test.each(
  linesOf(`
    MAIL_PASSWORD=null
    AUTH_ENABLED=true
    AUTH_PROVIDER=google
    SMTP_AUTH=plain
    SORT_KEY=created
    LANGUAGE_CODE=en-us
    MAX_TOKENS=4096
    ACCESS_TOKEN_EXPIRE_MINUTES=30
    PASSWORD_MIN_LENGTH=12
    SSL_KEY=/etc/ssl/private/site.key
    DB_PASSWORD_FILE=/run/secrets/db
    TOKEN_URL=https://login.example.com/oauth2/token
    KEYCLOAK_REALM=customers
    VALKEY=cache
    DATABASE_URL=postgresql+psycopg2://shop:\${PASSWORD}@db:5432/shop?sslmode=disable
    UPSTREAM=http://auth:9000/api
    JAVA_OPTS=-Xmx512m -XX:+UseG1GC -XX:MaxRAMPercentage=75
    STORAGE=storages.backends.s3boto3.S3Boto3Storage
    REFRESH_TOKEN_LIFE=7d
    BCRYPT_SALT=10
    MAX_NEW_TOKENS=4096
    JWT_TOKEN_LOCATION=headers
    PROXY_PASS=http://app:8000
    JWKS_KEYS=https://auth.example.net/keys
    JAVA_OPTS=-Xms512m -Xmx1024m -XX:+UseG1GC
    DIALECT=org.hibernate.dialect.MySQL8Dialect
    VAPID_SUBJECT=mailto:admin@shop.example.com
    ADMINS=Alice:alice@shop.example.com
    DOCKER_USER=node:node
    LICENSE=MIT
    DATE_FORMAT=yyyyMMdd
    MODEL=gpt-4o-mini
    CHARSET=utf8mb4_unicode_ci
    SCHEDULE=*/5 * * * *
    COLOR=#ff0000
    MAIL_FROM=Größe & Söhne <noreply@shop.example.com>
    OPENED=2026-03-04T10:00:00Z
    GIT_SHA=5b1f0c7e9a2d4486b3e1c05f7d9a6e2241c8b7f3
  `),
)("%s is not secret", line => expect(secrecyOf(...entryOf(line))).toBe("ordinary"));

test.each([
  "NEXT_PUBLIC_MAPS_KEY",
  "VITE_KEY",
  "PUBLIC_MAPS_KEY",
  "STRIPE_PUBLISHABLE_KEY",
  "RECAPTCHA_SITE_KEY",
  "Stripe__PublishableKey",
])("%s is for browsers", name => expect(secrecyOf(name, "6Le1a2b3c4d5e6f7g8h9i0j")).toBe("public"));

test.each(["hex", "base64", "base64url"] as const)(
  "a random key in %s is secret under any name",
  encoding => {
    const keys = Array.from({ length: 1000 }, (_, i) =>
      createHash("sha256").update(String(i)).digest(encoding),
    );
    expect(
      keys.filter(key => secrecyOf("COLOR", key) !== "secret" || isSampleSecret("A_TOKEN", key)),
    ).toEqual([]);
  },
);

test.each([
  ["ADMIN_PASSWORD=change-me-too", true],
  ["ENCRYPTION_KEY=changeEncryptionKey", true],
  ["AWS_SECRET_ACCESS_KEY=UPDATE_ME", true],
  ["MAIL_TOKEN=<your token>", true],
  ["ADMIN_PW=admin123", true],
  ["ADMIN_PW=P@ssw0rd", true],
  ["ADMIN_PW=ChangeMe123!", true],
  ["APP_KEYS=toBeModified1,toBeModified2", true],
  ["DB_PASSWORD=todo-app-horse-battery", false],
  ["JWT_COOKIE_KEY=token", false],
  ["TENANT_CODE=demo", false],
  ["DB_AUTH=admin", false],
  ["STRIPE_KEY=sk_test_4eC39HqLyjWDarjtT1zdp7dc", false],
  ["TOKEN_URL=https://example.com/token", false],
  ["VITE_MAPS_KEY=your-key", false],
  ["TITLE=change-me", false],
])("%s is a sample: %s", (line, expected) => expect(isSampleSecret(...entryOf(line))).toBe(expected));

test.each([
  ["APP_KEY=base64:x8Kq2LmZ9", true],
  [`APP_KEY=${"5b1f".repeat(8)}`, true],
  ["APP_KEY=8fk2xq7mzp4lr9v", false],
  ["JWT_SECRET=my.secret.key", true],
  ["JWT_SECRET=/run/secrets/jwt", false],
  ["STRIPE_SECRET_KEY=x8Kq2LmZ9", false],
])("%s is a signing key: %s", (line, expected) => expect(isSigningKey(...entryOf(line))).toBe(expected));
