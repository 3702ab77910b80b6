import { setValue } from "../../../commands/values/change";
import { Values } from "../../../commands/values/values";
import { groupsOf } from "../../../commands/verbs/env/groups";
import { Disk } from "../../../components/applications/stack/compose/load/disk";
import { save } from "../../unit/helpers/compose/folder";
import { inStack, stackWith } from "../helpers/stack-folder";

afterEach(() => jest.restoreAllMocks());

test.each<[string, (names: string[]) => object]>([
  ["an env file", () => ({ env_file: ".env" })],
  ["the same names", names => ({ environment: names })],
  ["its command", names => ({ command: names.map(name => `--key=\${${name}}`) })],
  ["its labels", names => ({ labels: names.map(name => `${name}=\${${name}}`) })],
  ["different names", names => ({ environment: names.map(name => `APP_${name}=db://\${${name}}`) })],
])("if a service gets more variables through %s, the env file is not read more often", (_, serviceWith) => {
  const readsFor = (length: number) => {
    const reads = jest.spyOn(Disk.prototype, "settingsOf").mockClear();
    const names = Array.from({ length }, (_, i) => `K${i}`);
    const values = stackWith(
      { web: serviceWith(names), db: {} },
      { ".env": names.map(name => `${name}=old\n`).join("") },
    );

    const groups = groupsOf(setValue(values, { name: "K1" }, "new"));
    expect(groups.find(({ name }) => name === "K1")).toMatchObject({ value: "new", services: ["web"] });
    return reads.mock.calls.length;
  };
  expect(readsFor(20)).toBe(readsFor(2));
});

test("the services of a variable are those that would change with its value", () => {
  const names = "TAG PORT COUNT FLAG HOOK INHERITED KEY TEXT BASE REPLACED REMOVED INNER OUTER".split(" ");
  const lines = names.map(name => (name === "OUTER" ? "OUTER=a${INNER}\n" : `${name}=1\n`));
  const { sources } = stackWith({}, { ".env": lines.join("") });
  save(inStack("."), {
    "base.yaml": "services: { base: { image: shop, hostname: 'h${BASE}' } }",
    "compose.yaml": `
      services:
        web: { image: "shop:\${TAG}", ports: ["\${PORT}:80"], secrets: [key], command: "serve \${OUTER}" }
        worker:
          image: "shop:\${TAG}"
          deploy: { replicas: "\${COUNT}" }
          pre_start: [{ command: "run \${HOOK}", environment: [INHERITED] }]
          configs: [{ source: text, target: /text }]
        child: { extends: { file: base.yaml, service: base }, entrypoint: [run, "\${FLAG}"] }
        other: { image: "shop:\${REPLACED}", user: "\${REMOVED}" }
      secrets: { key: { environment: KEY } }
      configs: { text: { content: "a \${TEXT}" } }`,
    "override.yaml": "services: { other: { image: shop, user: !reset null } }",
  });
  const values = new Values({ ...sources, files: ["compose.yaml", "override.yaml"].map(inStack) });
  expect(values.compose.errors).toEqual([]);

  const changedBy = (name: string) => values.changedServices(values.with({ variables: { [name]: "2" } }));
  const usersOf = (name: string) => values.servicesOf({ name, source: { name: "" } });
  expect(names.map(name => [name, usersOf(name)])).toEqual(names.map(name => [name, changedBy(name)]));
  expect(names.filter(name => usersOf(name).length === 0)).toEqual(["REPLACED", "REMOVED"]);
});
