/** An edit of a compose file is deployed despite an override file, or the preview names it. */
import type { Sources } from "../../../../../../components/applications/stack/compose/compose";
import { type Contents, read, web } from "../../../../helpers/compose/folder";

const APP = { Dockerfile: "FROM node\nWORKDIR /app\nCOPY . .\n", "app.js": "1", "package.json": "{}" };

const merged = (keys: string, override: string, files: Contents = {}, more: Partial<Sources> = {}) =>
  read(
    {
      "compose.yaml": `${web(`build: ., ${keys}`)}volumes: { files: }`,
      "compose.swarm.yaml": web(override),
      ...APP,
      ...files,
    },
    { builds: true, ...more },
  );

describe("x-remove", () => {
  test.each([
    ["volumes", '".:/app/:ro"', '"./:/app"'],
    ["volumes", '"${PWD}/a:/a"', "{ type: bind, source: a, target: /a }"],
    ["volumes", "/app/node_modules", "/app/node_modules"],
    ["volumes", "{ type: volume, source: files, target: /a }", '"files:/a"'],
    ["ports", '"10.0.0.1:80:81"', '"80:81/tcp"'],
    ["ports", "{ published: 53, target: 53, protocol: udp, mode: host }", '"53:53/udp"'],
    ["ports", "3000", "3000"],
    ["ports", '"1-2:1-2"', '"1:1", "2:2"'],
    ["ports", '"${UNSET}:80"', '"${UNSET}:80"'],
  ])("removes from %s the item %s by %s", (key, item, entry) => {
    const { file, errors, warnings, notes } = merged(`${key}: [${item}]`, `x-remove: { ${key}: [${entry}] }`);
    expect(file.services.web?.[key]).toEqual([]);
    expect([...errors, ...warnings, ...notes]).toEqual([]);
  });

  test("keeps other items and those of its own file, and notes an entry without a match", () => {
    const { file, notes } = merged(
      'ports: ["1:1", "1:1/udp", "2:1"], volumes: ["files:/a"]',
      'x-remove: { ports: ["1:1"], volumes: [/a] }, ports: [{ published: 1, target: 1, mode: host }]',
    );
    expect(file.services.web).toMatchObject({
      ports: [{ protocol: "udp" }, { published: 2 }, { mode: "host" }],
      volumes: [{ source: "files" }],
    });
    expect(notes).toEqual([expect.stringContaining("x-remove.volumes[0]: matches nothing")]);
  });

  test("works in jobs, and after `include` and `extends`", () => {
    const remove = "x-remove: { volumes: [/a] }";
    const { file } = read({
      "base.yaml": `${web("volumes: [/a, /b]")}jobs: { dump: { image: i, volumes: [/a, /b], triggers: { manual: true } } }`,
      "compose.yaml": `include: [base.yaml]\njobs: { dump: { ${remove} } }\nservices: { other: { extends: web, ${remove} } }`,
    });
    const onlyB = { volumes: [{ target: "/b" }] };
    expect(file.services).toMatchObject({ dump: onlyB, other: onlyB, web: { volumes: [{}, {}] } });
  });

  test.each([
    ["x-remove: [a]", "x-remove: must be a mapping"],
    ["x-remove: { volume: [/a] }", "did you mean volumes?"],
    ["x-remove: { ports: 80 }", "must be a list"],
    ["x-remove: { ports: [1, a] }", "x-remove.ports[1]: must be a port mapping"],
    ["x-remove: { ports: [{ published: 1 }] }", "needs a `target`"],
    ["x-remov: {}", "did you mean x-remove?"],
  ])("%s is reported", (override, text) => {
    const { errors, warnings, hazards } = merged("", override);
    const messages = [...errors, ...warnings, ...hazards.map(({ reason }) => reason)];
    expect(messages).toEqual([expect.stringContaining(text)]);
  });
});

describe("a replaced list", () => {
  test("of ports may lose its only port to the route of another build stage", () => {
    const override = 'ports: !reset null, x-ports: ["a.example.com:80"], build: { target: prod }';
    expect(merged("ports: [5173]", override).warnings).toEqual([]);
    expect(merged("ports: [5173, 22]", override).warnings).toEqual([expect.stringContaining('"22"')]);
  });

  test.each([
    ["volumes", '"./uploads:/app/uploads"'],
    ["volumes", '"files:/files"'],
    ["ports", '"2222:22"'],
    ["ports", '"80/udp"'],
  ])("of %s names %s, until either advice is followed", (key, item) => {
    const warnings = (override: string) =>
      merged(`${key}: [${item}]`, `x-ports: ["a.example.com:80"], ${override}`).warnings;
    const remove = `x-remove: { ${key}: [${item}] }`;
    expect(warnings(`${key}: !reset null`)).toEqual([expect.stringContaining(remove)]);
    expect(warnings(`${key}: !reset null, ${remove}`)).toEqual([]);
    expect(warnings(`${key}: !override [${item}]`)).toEqual([]);
  });

  test.each([
    [
      'volumes: [".:/app", /app/node_modules, "./package.json:/app/package.json", "undeclared:/a"]',
      "volumes: !override []",
    ],
    ['volumes: ["files:/a"]', 'volumes: !override ["files:/b"]'],
    ['ports: ["8000:80", "127.0.0.1:1:1"]', 'ports: !reset null, x-ports: ["a.example.com:80"]'],
    ['ports: ["8000:80"]', 'ports: !override ["80:80"]'],
  ])("gives no warning for %s with %s", (keys, override) => {
    expect(merged(keys, override).warnings).toEqual([]);
  });
});

describe("an env file that variables have replaced", () => {
  const COPIED = 'environment: { A: "${A}" }';
  const RESET = `env_file: !reset null, ${COPIED}`;
  const warnings = (keys: string, override: string, env: string, top = "", variables = {}) =>
    merged(
      keys,
      override,
      {
        ".env": env,
        ".dockerignore": ".env",
        "compose.top.yaml": top || "services: {}",
      },
      { envFiles: [], variables: { A: "a", ...variables } },
    ).warnings;

  test.each([
    ["env_file: .env", RESET],
    ['command: "${NEW:-false}"', COPIED],
  ])("with %j and %j, a new name is reported until either advice is followed", (keys, override) => {
    expect(warnings(keys, override, "A=1")).toEqual([]);
    const env = "A=1\nNEW=true";
    expect(warnings(keys, override, env)).toEqual([expect.stringContaining("lacks NEW.")]);
    expect(warnings(keys, override, env, "x-local-variables: [NEW]")).toEqual([]);
    expect(warnings(keys, override, env, web('environment: { NEW: "${NEW}" }'), { NEW: "1" })).toEqual([]);
  });

  test("a hidden entry of `environment` is reported until either advice is followed", () => {
    const keys = "env_file: .env, environment: { A: two }";
    expect(warnings(keys, RESET, "A=1")).toEqual([expect.stringContaining("hides the value")]);
    expect(warnings(keys, "env_file: !reset null", "A=1")).toEqual([]);
    expect(warnings(keys, RESET, "A=1", "x-local-variables: [A]")).toEqual([]);
  });
});
