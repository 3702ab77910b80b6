/** Runs `staging` on a configuration that the Pulumi CLI encrypts, and reads the result as a deployment would. */
import { existsSync, readFileSync } from "node:fs";

import { stringify } from "yaml";

import { readCompose } from "../../../../components/applications/stack/compose/compose";
import { mapValues } from "../../../../components/applications/stack/compose/tree";
import { byNamespace, readSettings } from "../../../../components/program/settings";
import { needing } from "../../../needs";
import { type Contents, save } from "../../../unit/helpers/compose/folder";
import { LIMIT, runWithPulumi } from "../../helpers/real-pulumi";
import { inStack } from "../../helpers/stack-folder";

const withPulumi = needing("pulumi");
const RANDOM = expect.stringMatching(/^([\da-f]{32}){1,2}$/) as string;

const shell = (script: string, env: NodeJS.ProcessEnv = {}): string =>
  runWithPulumi(script, { DIGITALOCEAN_TOKEN: "token-of-staging", ...env });

/** Commits the files and production's configuration, and then encrypts the secrets, which are given by path. */
function production(files: Contents, config: object, secrets: Record<string, string> = {}): void {
  const settings = {
    region: "fra1",
    managers: { count: 1 },
    stacks: { shop: { compose: "compose.yaml" } },
    ...config,
  };
  save(inStack("."), {
    ...files,
    "state/": "",
    "Pulumi.yaml": "name: shop\nruntime: nodejs\n",
    "Pulumi.prod.yaml": stringify({
      config: Object.fromEntries(Object.entries(settings).map(([key, value]) => [`shop:${key}`, value])),
    }),
  });
  const pairs = Object.entries({ "digitalocean:token": "token-of-LIVE", ...secrets });
  shell(
    `git init; git add .; git -c user.name=Test -c user.email=test@example.com commit -m Start
    pulumi stack init prod
    pulumi config set-all --path ${pairs.map((_, i) => `--secret "$PAIR_${i}"`).join(" ")}`,
    Object.fromEntries(pairs.map(([key, value], i) => [`PAIR_${i}`, `${key}=${value}`])),
  );
}

function readStaging() {
  const json = shell("pulumi config --json --show-secrets --stack staging");
  const entries = JSON.parse(json) as Record<string, { value: string }>;
  const values = byNamespace(mapValues(entries, ({ value }) => value)).get("shop") ?? {};
  const errors: string[] = [];
  const settings = readSettings(values, at => errors.push(at));
  expect(errors.filter(at => at !== "firewall")).toEqual([]);

  const shop = settings.stacks?.shop;
  const { compose = "", overrides = [], variables = {}, storedFiles = {} } = shop ?? {};
  const stack = readCompose({
    name: "shop",
    files: [compose, ...overrides].map(inStack),
    profiles: [],
    variables,
    environment: shop?.environment,
    envFiles: shop?.envFiles?.map(inStack),
    storedFiles: Object.fromEntries(Object.entries(storedFiles).map(([file, text]) => [inStack(file), text])),
  });
  expect(stack.errors).toEqual([]);

  const mounted = Object.values({ ...stack.contents.secrets, ...stack.contents.configs }).map(atob);
  const { services } = stack.file;
  const environments = mapValues(services, ({ environment }) => environment as Record<string, string>);
  return {
    settings,
    stack,
    services,
    environments,
    mounted,
    all: JSON.stringify([json, stack.file, mounted]),
  };
}

withPulumi(
  "staging gets its own secrets wherever production has one, and no committed default",
  () => {
    production(
      {
        "compose.yaml": `services:
  web:
    image: shop
    env_file: [app.env, local.env]
    secrets: [signer, pin]
    environment:
      SECRET_KEY_BASE: \${SECRET_KEY_BASE:-LIVE-committed-1}
      JWT_SECRET: LIVE-committed-2
      MAIL_TOKEN: \${MAIL_TOKEN:-LIVE-committed-3}
      STRIPE_KEY: \${STRIPE_KEY}
      DATABASE_URL: postgres://shop:\${POSTGRES_PASSWORD:-LIVE-committed-4}@db/shop
      REDIS_URL: redis://:shop@cache
      TAG: \${TAG}
  db:
    image: postgres:17
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: "\${POSTGRES_PASSWORD:-LIVE-committed-4}" }
  cache: { image: "redis:8", command: redis-server --requirepass shop }
secrets: { signer: { file: signer.pem }, pin: { file: pin.txt } }
`,
        ".gitignore": "local.env\n*.pem\n",
        "local.env": "# OLD_KEY=LIVE-comment\nMAPS_KEY=LIVE-local\nMODE=fast\n",
        "signer.pem": "BEGIN\nLIVE-signer\nEND\n",
        "own.pem": "BEGIN\nown\nEND\n",
      },
      { stacks: { shop: { compose: "compose.yaml", variables: { TAG: "1.10" } } } },
      {
        "stacks.shop.variables.POSTGRES_PASSWORD": "LIVE/p4ss!$w0rd",
        "stacks.shop.variables.MAIL_TOKEN": "LIVE-mail",
        "stacks.shop.variables.STRIPE_KEY": "LIVE-stripe",
        'stacks.shop.storedFiles["app.env"]':
          "REPORTS='postgres://shop:LIVE%2fp4ss%21%24w0rd@db/reports'\nPGPASSWORD=LIVE/p4ss!$$w0rd\nCOPY=${POSTGRES_PASSWORD}\nCLIENT=LIVE8fK2xQ\nWAREHOUSE_DB_URL=postgres://u:LIVE@a.db.ondigitalocean.com/x\nS3_BUCKET=shop\n",
        'stacks.shop.storedFiles["pin.txt"]': "LIVE-pin",
        "stacks.shop.environment.web.RAILS_MASTER_KEY": "RAILS_MASTER_KEY=LIVE-master",
      },
    );
    const before = shell("cat Pulumi.prod.yaml");

    expect(() => shell("swarm staging")).toThrow("Set STAGING_WAREHOUSE_DB_URL");
    const answers = {
      STAGING_WAREHOUSE_DB_URL: "postgres://u:own@b.example.net/x",
      STAGING_MAIL_TOKEN: "none",
      STAGING_SIGNER_PEM: "own.pem",
    };
    expect(() => shell("swarm staging", { ...answers, STAGING_STRIPE_KEY: "LIVE-stripe" })).toThrow(
      "STAGING_STRIPE_KEY: that is production's value",
    );
    expect(existsSync(inStack("Pulumi.staging.yaml"))).toBe(false);

    const printed = shell("swarm staging 2>&1", { ...answers, STAGING_STRIPE_KEY: 'own "$tripe' });
    const { environments, services, mounted, all } = readStaging();
    const password = environments.db?.POSTGRES_PASSWORD;
    const cachePassword = String(services.cache?.command).split(" ").at(-1);
    expect([password, cachePassword]).toEqual([RANDOM, RANDOM]);
    expect(environments.db?.POSTGRES_USER).toBe("shop");
    expect(environments.web).toEqual({
      SECRET_KEY_BASE: RANDOM,
      JWT_SECRET: RANDOM,
      MAPS_KEY: RANDOM,
      MAIL_TOKEN: "",
      RAILS_MASTER_KEY: "",
      CLIENT: "",
      S3_BUCKET: "",
      STRIPE_KEY: 'own "$tripe',
      DATABASE_URL: `postgres://shop:${password}@db/shop`,
      REPORTS: `postgres://shop:${password}@db/reports`,
      COPY: password,
      PGPASSWORD: password,
      REDIS_URL: `redis://:${cachePassword}@cache`,
      WAREHOUSE_DB_URL: answers.STAGING_WAREHOUSE_DB_URL,
      MODE: "fast",
      TAG: "1.10",
    });
    expect(mounted.sort((a, b) => a.length - b.length)).toEqual(["BEGIN\nown\nEND\n", RANDOM]);
    expect(all).not.toContain("LIVE");

    expect(printed).not.toContain("warning");
    const plain = printed + shell("cat Pulumi.staging.yaml compose.staging.yaml");
    expect(plain).not.toMatch(/LIVE|[\da-f]{32}|\$tripe|:own@|token-of/);
    expect(shell("cat Pulumi.prod.yaml")).toBe(before);
    expect(shell("pulumi stack --show-name")).toBe("prod\n");
  },
  LIMIT,
);

withPulumi(
  "staging names nothing of production",
  () => {
    const bucket = { endpoint: "https://LIVE", bucket: "LIVE", accessKeyId: "LIVE", prefix: "LIVE" };
    production(
      {
        "compose.yaml": `services:
  web:
    image: shop
    x-ports: [shop.example.com:8000/https, www.shop.example.com/api:8000]
    volumes: [uploads:/uploads, ./account.json:/account.json:ro, ./tls:/tls:ro]
    environment: { URL: "https://shop.example.com/", SENDER: help@shop.example.com }
    deploy:
      placement: { constraints: [node.hostname == swarm-db-0] }
      labels:
        traefik.http.routers.shop_example_com.middlewares: move
        traefik.http.middlewares.move.redirectregex.regex: ^https://www\\.shop\\.example\\.com/(.*)$$
        traefik.http.routers.admin.rule: Host(\`admin.example.net\`)
jobs:
  invoices: { image: shop, triggers: { schedule: ["0 3 * * *"] } }
volumes:
  uploads: { driver_opts: { type: nfs, o: addr=LIVE, device: ":/LIVE" } }
`,
        ".gitignore": "account.json\n*.key\n",
        "account.json": '{ "private_key": "LIVE" }',
        "tls/ca.crt": "public",
        "tls/client.key": "BEGIN\nLIVE\nEND\n",
      },
      {
        reservedIp: "LIVE",
        tags: ["LIVE"],
        project: "LIVE",
        deleteData: ["LIVE"],
        deletionProtection: true,
        vpc: { id: "LIVE" },
        ssh: { existingKey: "LIVE", port: 2222, proxy: { host: "LIVE" } },
        swarm: { generation: 2, autolock: true },
        backup: { ...bucket, recipient: "LIVE", restore: { object: "LIVE" } },
        volumeBackups: { ...bucket, takeOver: "LIVE" },
        firewall: { sshFrom: ["192.0.2.7/32"], inbound: [{ ports: "5432/tcp", tags: ["LIVE"] }] },
        daemon: { logDriver: "loki", logOptions: { "loki-url": "https://shop:LIVE@logs.example.net/push" } },
        workers: {
          db: { count: 1, publicAddress: false, tags: ["LIVE"], volumes: { rows: { existing: "LIVE" } } },
        },
        ingress: { domain: "example.com", dns: "elsewhere", certificate: "LIVE" },
        stacks: {
          shop: {
            compose: "compose.yaml",
            build: { repository: "registry.example/LIVE" },
            registries: ["a.example", "b.example"].map(server => ({ server, username: "me" })),
          },
        },
      },
      {
        "alerts.url": "https://LIVE",
        "volumeSnapshots.token": "LIVE",
        "stacks.shop.registries[0].password": "LIVE",
        "stacks.shop.registries[1].password": "LIVE",
        "stacks.shop.environment.invoices.MODE": "MODE=all",
      },
    );
    expect(() => shell("swarm staging --domain shop.example.com=example.com")).toThrow(
      "belongs to production",
    );
    expect(() => shell("swarm staging --domain shop.example.com=try.shop.example.com")).toThrow(
      "would hide shop.example.com from production's wildcard record",
    );
    shell("swarm staging --domain shop.example.com=HTTPS://Try.example.com/", {
      STAGING_STACKS_SHOP_REGISTRIES_1_PASSWORD: "own",
    });

    const { settings, stack, services, environments, all } = readStaging();
    expect(all).not.toContain("LIVE");
    expect(settings).toEqual({
      name: "swarm-staging",
      region: "fra1",
      managers: { count: 1 },
      workers: { db: { count: 1, volumes: { rows: { size: 10 } } } },
      daemon: {},
      vpc: {},
      ssh: { port: 2222 },
      swarm: { autolock: true },
      firewall: { sshFrom: ["192.0.2.7/32"], inbound: [] },
      ingress: {
        domains: ["try.example.com", "staging.admin.example.net", "www.try.example.com"],
        records: ["@"],
        dns: "elsewhere",
        loadBalancer: false,
      },
      stacks: {
        shop: expect.objectContaining({
          build: { repository: "cluster" },
          registries: [{ server: "b.example", username: "me", password: "own" }],
        }) as object,
      },
    });
    expect(stack.urls).toEqual({ "try.example.com": "web", "www.try.example.com/api": "web" });
    expect(environments).toEqual({
      web: { URL: "https://try.example.com/", SENDER: "help@shop.example.com" },
    });
    expect(JSON.stringify(services.web?.deploy)).not.toMatch(/shop\W*_?example/);
    expect(services.web?.deploy).toMatchObject({
      placement: { constraints: ["node.hostname == swarm-staging-db-0"] },
      labels: {
        "traefik.http.routers.try_example_com.middlewares": "move",
        "traefik.http.middlewares.move.redirectregex.regex": "^https://www\\.try\\.example\\.com/(.*)$",
        "traefik.http.routers.admin.rule": "Host(`staging.admin.example.net`)",
      },
    });
  },
  LIMIT,
);

withPulumi(
  "a killed command can be repeated, and nothing that exists is overwritten",
  () => {
    production(
      {
        "compose.yaml": "services: { web: { image: shop, x-ports: [shop.example.com:80] } }",
        "compose.staging.yaml": "# Mine\n",
        "bin/pulumi": '#!/bin/sh\n[ "$2" != set ] || { kill -KILL $PPID; exit; }\nexec "$REAL" "$@"\n',
      },
      { ingress: { domain: "example.com" } },
    );
    expect(
      shell('chmod +x bin/*; REAL=$(command -v pulumi) PATH="$PWD/bin:$PATH" swarm staging || echo $?'),
    ).toMatch(/137\n$/);
    expect(shell("pulumi stack ls --json")).toContain("staging");

    expect(shell("swarm staging")).toContain("Wrote Pulumi.staging.yaml and compose.staging.2.yaml");
    expect(readStaging().stack.urls).toEqual({ "shop-staging.example.com": "web" });
    expect(readFileSync(inStack("compose.staging.yaml"), "utf8")).toBe("# Mine\n");
    for (const name of ["staging", "prod"])
      expect(() => shell(`swarm staging ${name}`)).toThrow(`Pulumi.${name}.yaml already exists`);

    const resource =
      '{"urn": "urn:pulumi:staging::shop::pulumi:pulumi:Stack::shop-staging", "type": "pulumi:pulumi:Stack"}';
    shell(`echo '{"version": 3, "deployment": {"resources": [${resource}]}}' | pulumi stack import --stack staging
      rm Pulumi.staging.yaml`);
    expect(() => shell("swarm staging")).toThrow("already has resources");
  },
  LIMIT,
);

withPulumi(
  "staging gets no ignored file of production, and no value with a secret's word in its name",
  () => {
    production(
      {
        "compose.yaml": `services:
  web:
    image: shop
    env_file: app.env
    configs: [settings, mail]
    volumes: ["./conf:/etc/shop:ro"]
  db: { image: "postgres:17", env_file: app.env }
configs: { settings: { file: settings.toml }, mail: { file: mail.toml } }
`,
        ".gitignore": "app.env\n*.toml\n",
        "app.env":
          "POSTGRES_PASSWORD=LIVE8fK2xQ\nDATABASE_URL=postgres://shop:${POSTGRES_PASSWORD}@db/shop\nADMIN_PASSWORD_2=LIVE\nMAIL_LOGIN=orders:LIVE\nMODE=fast\n",
        "settings.toml": "payments = LIVE",
        "mail.toml": "relay = LIVE",
        "own.toml": "relay = own",
        "conf/local.toml": "reports = LIVE",
        "conf/shared.ini": "color = red",
      },
      {},
    );
    const output = shell("swarm staging", { STAGING_MAIL_TOML: "own.toml" });
    const { all, mounted } = readStaging();
    expect(all).not.toContain("LIVE");
    expect(mounted).toEqual(expect.arrayContaining(["relay = own", "color = red"]));
    expect(output).toMatch(/Empty .*settings\.toml/);
    expect(output).toMatch(/Copied +MODE$/m);
  },
  LIMIT,
);

withPulumi(
  "a value that YAML has converted is refused as in a preview",
  () => {
    const variables = { TAG: "1.10", OPENED: "2026-03-04", COUNT: 12 };
    production(
      { "compose.yaml": "services: { web: { image: shop } }" },
      { stacks: { shop: { compose: "compose.yaml", variables } } },
    );
    const output = shell(`sed -i 's/TAG: .*/TAG: 1.10/; s/OPENED: .*/OPENED: 2026-03-04/' Pulumi.prod.yaml
      ! swarm staging 2>&1`);
    expect(output.match(/\w+: is written as \S+/g)?.sort()).toEqual([
      "OPENED: is written as 2026-03-04,",
      "TAG: is written as 1.10,",
    ]);
    expect(existsSync(inStack("Pulumi.staging.yaml"))).toBe(false);
  },
  LIMIT,
);
