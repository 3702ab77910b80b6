/** Runs `init` with fake programs against the lab's API, and reads back what it has written. */
import { readdirSync } from "node:fs";
import * as path from "node:path";

import { parse } from "yaml";

import * as terminal from "../../../commands/common/prompt";
import { init } from "../../../commands/verbs/init/init";
import type { Flags } from "../../../commands/verbs/init/questions";
import { type Compose, readCompose } from "../../../components/applications/stack/compose/compose";
import { joinLines } from "../../../components/applications/stack/compose/load/lines-by-name";
import type { Service } from "../../../components/applications/stack/compose/table";
import { type Api, createApi } from "../../../lab/api/server";
import { NoHosts } from "../../../lab/hosts/none";
import { Lab, TOKEN } from "../../../lab/tests/api/helpers";
import { commitOnly } from "../../checkout";
import { type Contents, save } from "../../unit/helpers/compose/folder";
import { FakePrograms } from "./fake-programs";

/** Like the real one, `config set` removes one LF, and no CR, from the end of its input. */
const PULUMI = `case "$1 $2" in
  "version "*) echo v3.248.0 ;;
  whoami*) [ ! -e "$DIR/logged-out" ] && echo '{"url": "file://~"}' ;;
  login*) mkdir -p "$DIR/.pulumi" && echo "{\\"current\\": \\"$2\\", \\"accounts\\": {}}" >"$DIR/.pulumi/credentials.json" ;;
  "stack ls") echo '[{"name": "organization/shop/old"}]' ;;
  "config set")
    IFS= read -rd '' value
    printf '%s\\0%s\\0' "\${!#}" "\${value%$'\\n'}" >>"$DIR/secrets" && [ ! -e "$DIR/broken" ] ;;
esac`;
const MAX_PROMPTS = 40;

export const PUSH = { repository: "registry.example/team/shop", registryUser: "me" };
export const APP = { Dockerfile: 'FROM node\nWORKDIR /app\nCOPY . .\nCMD ["node", "app.js"]', "app.js": "1" };

/** Returns a compose file whose service `web` is built, and has these keys. */
export const built = (keys = "", others = ""): string =>
  `services: { ${others} web: { build: ., ports: ["8080:3000"], ${keys} } }\n`;

const realEnv = process.env;
const realFetch = fetch;
const { isTTY } = process.stdin;

let api: Api;
let apiUrl: string;

export let programs: FakePrograms;
/** The output, including the prompts. */
export let printed: string;
export let prompts: string[];

/** A registry with bearer tokens, in which `me` may read `team/`. */
function registry({ pathname, searchParams }: URL, authorization: string | null): Response {
  if (pathname.startsWith("/v2/open/")) return new Response("");
  const isMine = authorization === `Basic ${btoa("me:pull-secret")}`;
  if (pathname === "/token") return Response.json({ token: isMine ? searchParams.get("scope") : "nobody" });
  if (authorization?.startsWith("Bearer repository:team/")) return new Response("", { status: 404 });
  return new Response("", {
    status: 401,
    headers: { "www-authenticate": 'Bearer realm="https://registry.example/token"' },
  });
}

function enterNewFolder(): void {
  programs = new FakePrograms({
    pulumi: PULUMI,
    npm: "",
    ssh: "",
    docker: '[ "$2" != stranger.example ] && [ ! -e "$DIR/no-$1" ]',
  });
  process.env.HOME = programs.dir;
  printed = "";
  prompts = [];
}

export function startOver(): void {
  programs.remove();
  enterNewFolder();
}

/** Gives an account the domain example.com, and returns the URL of its API. */
async function serve({ app }: Api): Promise<string> {
  await app.inject({
    method: "POST",
    url: "/v2/domains",
    headers: { authorization: `Bearer ${TOKEN}` },
    payload: { name: "example.com" },
  });
  return app.listen({ host: "127.0.0.1", port: 0 });
}

/** An API is slow to start, so only a test that changes the account gets its own. */
export async function ownAccount(): Promise<Lab> {
  const lab = await Lab.start();
  process.env.DIGITALOCEAN_API_URL = await serve(lab.api);
  return lab;
}

beforeAll(async () => {
  api = await createApi({
    publicRange: "198.18.0.0/24",
    hosts: new NoHosts(),
    // This account serves every run of `init` in a file, and a property test has up to a thousand runs.
    limits: { requestsPerMinute: 100_000, requestsPerHour: 100_000 },
  });
  apiUrl = await serve(api);
});
afterAll(() => api.close());

beforeEach(() => {
  process.env = {
    PATH: realEnv.PATH,
    DIGITALOCEAN_API_URL: apiUrl,
    DIGITALOCEAN_TOKEN: " token-secret\r\n",
    PULUMI_CONFIG_PASSPHRASE: "state-secret",
    REGISTRY_PASSWORD: "pull-secret",
  };
  enterNewFolder();

  jest.spyOn(process.stdout, "write").mockImplementation(text => Boolean((printed += String(text))));
  jest.spyOn(globalThis, "fetch").mockImplementation(async (input, options) => {
    const url = new URL(input instanceof Request ? input.url : input);
    return url.hostname === "127.0.0.1"
      ? realFetch(input, options)
      : registry(url, new Headers(options?.headers).get("authorization"));
  });
});
afterEach(() => {
  jest.restoreAllMocks();
  programs.remove();
  process.env = realEnv;
  process.stdin.isTTY = isTTY;
});

/** Writes files, and commits only those. */
export function commit(files: Contents): void {
  commitOnly(save(programs.dir, files), Object.keys(files));
}

/** The answers to the questions that start with each key, in order. Enter answers all others. */
export type Typed = Readonly<Record<string, readonly string[]>>;

/** Runs `init` in a terminal, and returns the answers for which it has not asked. */
export async function runInit(typed: Typed, flags: Partial<Flags>): Promise<string[]> {
  const left = Object.entries(typed).map(([start, answers]) => ({ start, answers: [...answers] }));
  process.stdin.isTTY = true;
  jest.spyOn(terminal, "prompt").mockImplementation(question => {
    printed += `${question}\n`;
    if (prompts.push(question) > MAX_PROMPTS) throw new Error(printed);
    return Promise.resolve(left.find(({ start }) => question.startsWith(start))?.answers.shift() ?? "");
  });

  await init({ dir: "deploy", name: "shop", address: "192.0.2.7", ...flags });
  return left.flatMap(({ answers }) => answers);
}

/** Runs `init` on these files and `APP`, with a domain. The files must stay as they are, and the stack must be valid. */
export async function interview(
  files: Contents,
  typed: Typed = {},
  flags: Partial<Flags> = {},
): Promise<Written> {
  save(programs.dir, { ...APP, ...files });
  expect(await runInit(typed, { domain: "example.com", ...flags })).toEqual([]);

  for (const [name, text] of Object.entries(files))
    if (name !== ".dockerignore") expect(programs.read(name)).toBe(text);
  return readBack();
}

/** Returns the encrypted configuration, by path. */
export function secrets(): Record<string, string> {
  const pairs = [...programs.read("secrets").matchAll(/([^\0]*)\0([^\0]*)\0/g)];
  return Object.fromEntries(pairs.map(([, key = "", value = ""]) => [key, value]));
}

/** Returns all that is not encrypted: the output, the command lines and the project's files. */
export function plainText(): string {
  const files = readdirSync("deploy").map(name => programs.read(`deploy/${name}`));
  return [printed, programs.read("calls"), ...files].join("\n");
}

interface StackConfig extends Partial<Record<"overrides" | "profiles" | "envFiles", string[]>> {
  readonly compose: string;
  readonly variables?: Record<string, string>;
}

export interface Config extends Record<string, unknown> {
  readonly "shop:stacks": { shop: StackConfig };
  readonly "shop:firewall": { publish?: string[] };
}

export const readConfig = (): Config =>
  (parse(programs.read("deploy/Pulumi.prod.yaml")) as { config: Config }).config;

/** What a service gets. */
export interface Container {
  readonly environment: Record<string, string>;
  /** Each as `SOURCE:TARGET[:ro]`, sorted. */
  readonly mounts: string[];
  /** Each as `PUBLISHED:TARGET/PROTOCOL`, sorted. */
  readonly ports: string[];
  /** The texts of its secrets, by target. */
  readonly files: Record<string, string>;
}

export function containersOf({
  file,
  contents,
}: Pick<Compose, "file" | "contents">): Record<string, Container> {
  const textOf = (secret = "") => Buffer.from(contents.secrets[secret] ?? "", "base64").toString();
  const containerOf = ({ environment, volumes = [], ports = [], secrets = [] }: Service): Container => ({
    environment: { ...environment } as Container["environment"],
    mounts: volumes
      .map(({ source, target, read_only }) => `${source}:${target}${read_only ? ":ro" : ""}`)
      .sort(),
    ports: ports
      .map(({ published, target, protocol = "tcp" }) => `${published}:${target}/${protocol}`)
      .sort(),
    files: Object.fromEntries(secrets.map(({ source, target = "" }) => [target, textOf(source)])),
  });
  return Object.fromEntries(
    Object.entries(file.services).map(([name, service]) => [name, containerOf(service)]),
  );
}

export interface Written extends Compose {
  readonly config: Config;
  /** The user's compose files that are deployed. */
  readonly used: string[];
  /** The ports that the firewall opens. */
  readonly open: string[];
  readonly services: Compose["file"]["services"];
  readonly containers: Record<string, Container>;
}

/** Reads the project's stack as a release would. @param laterVariables - What the user has set since. */
export function readBack(laterVariables: Record<string, string> = {}): Written {
  const config = readConfig();
  const { compose, overrides = [], profiles = [], envFiles, variables } = config["shop:stacks"].shop;
  const inProject = (file: string) => path.join("deploy", file);
  const encrypted = (pattern: RegExp) =>
    Object.entries(secrets()).flatMap(([key, value]) => {
      const name = pattern.exec(key)?.[1];
      return name ? [[name, value] as const] : [];
    });

  const files = [compose, ...overrides].map(inProject);
  const lines = encrypted(/^stacks\["shop"]\.storedFiles\["([^"]+)"].+$/);
  const textOf = (file: string) =>
    joinLines(
      Object.fromEntries(
        lines
          .filter(([other]) => other === file)
          .map(([, line]) => [/(?:export )?([\w.-]+)/.exec(line)?.[1] ?? "", line]),
      ),
    );
  const stored = [
    ...encrypted(/^stacks\["shop"]\.storedFiles\["([^"]+)"]$/),
    ...lines.map(([file]) => [file, textOf(file)] as const),
  ];
  const secretVariables = Object.fromEntries(encrypted(/^stacks\["shop"]\.variables\.(\w+)$/));
  const stack = readCompose({
    name: "shop",
    files,
    profiles,
    envFiles: envFiles?.map(inProject),
    variables: { ...variables, ...secretVariables, ...laterVariables },
    storedFiles: Object.fromEntries(stored.map(([file, text]) => [inProject(file), text])),
    builds: true,
  });
  expect(stack.errors).toEqual([]);

  return {
    ...stack,
    config,
    used: files.filter(file => !file.startsWith("deploy/")),
    open: config["shop:firewall"].publish ?? [],
    services: stack.file.services,
    containers: containersOf(stack),
  };
}
