/** `init` on compose files for development. The applications join the cluster of the README's example. */
import * as assert from "node:assert/strict";
import * as path from "node:path";

import { quote } from "../../../../components/common/quote";
import { type Contents, save } from "../../../unit/helpers/compose/folder";
import { pageOf } from "../../clients/https";
import { type Example, withFirstExample } from "../../fixtures/first-example";
import type { Scenario } from "../../runner/scenario";

/** Returns a site that stores the request's user agent as an order, if that starts with "order". */
const site = (folder: string, data = "/app/uploads", port = 8000): Contents => ({
  [`${folder}/Dockerfile`]: `FROM lab/workload:1\nWORKDIR /app\nCOPY . .\nRUN chmod +x public/cgi-bin/*\nSTOPSIGNAL SIGKILL\nCMD ["httpd", "-f", "-p", "${port}", "-h", "public"]\n`,
  [`${folder}/uploads/.keep`]: "",
  [`${folder}/public/cgi-bin/index.cgi`]: `#!/bin/sh
[ -e /app/.env ] && . /app/.env
case $HTTP_USER_AGENT in order*) echo "$HTTP_USER_AGENT" >${data}/orders ;; esac
printf 'Content-Type: text/plain\\r\\n\\r\\n'
echo ${folder} version 1 $(cat ${data}/orders) $DEBUG $SECRET_KEY $INTERPOLATED $(cat /notice.txt)
`,
});
const web = (keys: string) => `services: { web: { ports: ["8000:8000"], ${keys} } }\n`;

/** An env file whose lines libraries, Compose, YAML and Swarm's templates each read differently. */
const AWKWARD_TEXT = `A_PASSWORD=Kq7$$Lm2Xw9Rt4Zp
B_PASSWORD=Kq7$Lm2Xw9Rt4Zp # mail
export C_PASSWORD=Kq7$Lm2Xw9Rt4Zq
D_PASSWORD = Kq7$Lm2Xw9Rt4Zr
E_PASSWORD="Kq7$Lm2Xw9Rt4Zs" # api
F_PASSWORD=Kq7$Lm2Xw9Rt4Zt\r
DEPLOY_KEY="-----BEGIN KEY-----\\nQUJDREVGR0g=\\n-----END KEY-----\\n"
ZIP=01234
VERSION=1.10
FLAG=no
BIG=12345678901234567890
PIN=0012
NOTHING=null
JSON={"a":1}
GREETING="grüß {{.Node.ID}} "
TRUE_KEY=true
`;

/** Each application's files, and its page after the second release. */
const APPLICATIONS: Readonly<Record<string, readonly [Contents, RegExp]>> = {
  "dev-beside-prod": [
    {
      ...site("app", "/data"),
      "app/dev.sh": "#!/bin/sh\n: >/data/orders\nexec httpd -f -p 8000\n",
      ".env.dev": "DEBUG=1\nSECRET_KEY=dev\n",
      ".env.prod": "DEBUG=0\nSECRET_KEY=long-production-value\n",
      "docker-compose.yml": `${web('build: app, command: /app/dev.sh, env_file: .env.dev, volumes: ["./app:/app", "orders:/data"]')}volumes: { orders: }`,
      "docker-compose.prod.yml": `${web('build: app, env_file: .env.prod, volumes: ["orders:/data"]')}volumes: { orders: }`,
    },
    /^app version 2 order-1 0 long-production-value$/,
  ],
  "dot-ro": [
    { ...site("."), "compose.yaml": web('build: ., volumes: [".:/app"]') },
    /^\. version 2 order-1$/,
  ],
  "source-volume": [
    {
      ...site("web"),
      "web/yarn.lock": "# lock\n",
      "compose.yaml": web('build: web, volumes: ["./web:/app"]'),
    },
    /^web version 2 order-1 mounted-later$/,
  ],
  "mail-first": [
    {
      ...site("mail", "/tmp", 1080),
      ...site("api"),
      "compose.yaml":
        'services: { maildev: { build: mail, ports: ["1080:1080"] }, api: { build: api, ports: ["3000:8000"] } }',
    },
    /^api version 2 order-1$/,
  ],
  "variables-vs-env-file": [
    {
      ...site("."),
      ".dockerignore": ".env\n",
      ".env": "SECRET_KEY=only-for-my-laptop\nDEBUG=true\n",
      "compose.yaml": web('build: ., env_file: .env, environment: { INTERPOLATED: "${SECRET_KEY}" }'),
    },
    /^\. version 2 order-1 false set-for-production set-for-production$/,
  ],
  "dotenv-in-image": [
    { ...site("."), ".env": "SECRET_KEY=changethis\nDEBUG=1\n", "compose.yaml": web("build: .") },
    /^\. version 2 order-1 0 [\da-f]{64}$/,
  ],
  "env-text": [
    { ...site("."), ".env": AWKWARD_TEXT, "compose.yaml": web("build: .") },
    /^\. version 2 order-1$/,
  ],
};
const NAMES = Object.keys(APPLICATIONS);

export const DEVELOPMENT_FILES: readonly Scenario[] = [
  {
    name: "init: by its proposals, development files serve their second release with their data and production's values",
    run: world => withFirstExample(world, {}, twoReleases),
  },
];

async function twoReleases(example: Example): Promise<void> {
  const { world, reader } = example;
  const root = path.resolve(reader.clone, "../applications");
  for (const [name, [files]] of Object.entries(APPLICATIONS))
    await initialize(example, name, save(path.join(root, name), files));
  await reader.configure(
    { "ingress.domains": ["shop", ...NAMES].map(name => `${name}.example.org`) },
    "prod",
  );
  const up = async () =>
    assert.doesNotMatch(
      await reader.run("pulumi up --yes --skip-preview 2>&1"),
      /warning: (services|variables|storedFiles)\S*:/,
    );
  const visit = (name: string, agent: string, page: RegExp) =>
    world.eventually(120, `the page of ${name}`, async () =>
      assert.match(
        (await pageOf({ ...example.site, name: `${name}.example.org` }, { "user-agent": agent })).trim(),
        page,
      ),
    );
  await up();
  for (const name of NAMES) await visit(name, "order-1", /version 1 order-1/);

  save(root, {
    "dev-beside-prod/.env.prod": "DEBUG=1\nSECRET_KEY=edited-on-this-machine\n",
    "source-volume/notice.txt": "mounted-later\n",
    "source-volume/compose.yaml": web('build: web, volumes: ["./web:/app", "./notice.txt:/notice.txt:ro"]'),
  });
  // CI has no .env.
  await reader.run(`rm ${root}/*/.env
    find ${root} -name index.cgi -exec sed -i 's/version 1/version 2/' {} +
    printf set-for-production | digitalocean-swarm env set --in variables-vs-env-file SECRET_KEY`);
  await up();
  for (const [name, [, page]] of Object.entries(APPLICATIONS)) await visit(name, "visitor", page);
  const mounted = await reader.run("digitalocean-swarm exec env-text_web base64 /app/.env");
  assert.equal(Buffer.from(mounted, "base64").toString(), AWKWARD_TEXT);
  assert.doesNotMatch(await example.swarm("ssh manager-0 docker service ls"), /maildev/);
  assert.doesNotMatch(
    await reader.run("cat Pulumi.prod.yaml && pulumi stack export"),
    /set-for-production|long-production-value|only-for-my-laptop|Lm2Xw9Rt4Z/,
  );
}

interface Written {
  readonly compose: string;
  readonly overrides: readonly string[];
  readonly envFiles: readonly string[];
  readonly storedFiles?: Readonly<Record<string, string | Readonly<Record<string, string>>>>;
  readonly variables?: { readonly SECRET_KEY?: string };
}

/** Accepts every proposal of `init`, and copies the stack that it has written into the running cluster's configuration. */
async function initialize({ world, reader }: Example, name: string, folder: string): Promise<void> {
  // The new project never runs, so it needs no packages.
  const bin = path.resolve(folder, "../bin");
  await reader.run(`mkdir -p ${bin} && ln -sf /bin/true ${bin}/npm`);
  await reader.paste(`cd ${folder} && PATH=${bin}:$PATH digitalocean-swarm init`, [
    [/API token: /, world.lab.token],
    [/Domain for HTTPS.*: /, `${name}.example.org`],
    [/Your answers are kept.*: /, "quit"],
    [/\]: |\(Enter for none\): /, ""],
  ]);
  const dir = path.join(folder, "deploy");
  const { storedFiles = {}, ...stack } = JSON.parse(
    await reader.run(`pulumi config get --cwd ${dir} --path stacks.${name}`),
  ) as Written;
  const moved = (file: string) => path.join("../../applications", name, "deploy", file);
  const paths = {
    compose: moved(stack.compose),
    overrides: stack.overrides.map(moved),
    envFiles: stack.envFiles.map(moved),
  };
  await reader.configure({ [`stacks.${name}`]: { ...stack, ...paths } }, "prod");

  const key = (setting: string) => `--path ${quote(`stacks.${name}.${setting}`)}`;
  const copySecret = (from: string, to = from) =>
    reader.run(`pulumi config get --cwd ${dir} ${key(from)} | pulumi config set --secret ${key(to)}`);
  if (stack.variables?.SECRET_KEY) await copySecret("variables.SECRET_KEY");
  for (const [file, copy] of Object.entries(storedFiles))
    for (const line of typeof copy === "string" ? [""] : Object.keys(copy).map(variable => `.${variable}`))
      await copySecret(`storedFiles["${file}"]${line}`, `storedFiles["${moved(file)}"]${line}`);
}
