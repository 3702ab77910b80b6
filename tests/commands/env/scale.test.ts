import { setValue } from "../../../commands/values/change";
import { groupsOf } from "../../../commands/verbs/env/groups";
import { Disk } from "../../../components/stack/compose/load/disk";
import { stackWith } from "./stack";

afterEach(() => jest.restoreAllMocks());

test.each<[string, (names: string[]) => object]>([
  ["an env file", () => ({ env_file: ".env" })],
  ["the same names", names => ({ environment: names })],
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
