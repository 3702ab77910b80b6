import { type Api, ApiRefusal } from "../../../../commands/common/api";
import { findGrownVolumes } from "../../../../commands/verbs/status/grown-volumes";

const saved = { volumes: new Map([["swarm-db-0-data", { id: "one", name: "db-0-data", size: 1 }]]) };
const stateWith = (external?: boolean) => [{ urn: "urn", type: "Volume", id: "one", external }];
const listing = (...sizes: number[]) =>
  ({ list: () => Promise.resolve(sizes.map(size => ({ id: "one", size_gigabytes: size }))) }) as Pick<
    Api,
    "list"
  >;

test("a grown volume gets a note with the refresh that works", async () => {
  const { notes } = await findGrownVolumes(saved, stateWith(), listing(3));
  expect(notes.map(({ what, todo }) => `${what}. ${todo}`)).toEqual([
    expect.stringMatching(/db-0-data was grown from 1 to 3 GiB.*PULUMI_ENABLE_LEGACY_REFRESH_DIFF=true/),
  ]);
});

test.each([
  ["unchanged", stateWith(), listing(1)],
  ["deleted", stateWith(), listing()],
  ["`existing` and grown", stateWith(true), listing(3)],
])("a volume that is %s gets no note", async (_, state, api) => {
  expect(await findGrownVolumes(saved, state, api)).toEqual({ notes: [], unchecked: [] });
});

test("a token without the scope leaves the sizes unchecked", async () => {
  const api = { list: () => Promise.reject(new ApiRefusal("list volumes", 403, "forbidden")) };
  const { unchecked } = await findGrownVolumes(saved, stateWith(), api);
  expect(unchecked).toEqual([expect.stringContaining("403")]);
});
