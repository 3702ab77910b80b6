import { Api, ApiRefusal } from "../../../commands/common/api";
import { allowAccess, revokeAccess } from "../../../commands/verbs/access";
import { currentUser } from "../../../components/common/git";
import { FakePrograms } from "../helpers/fake-programs";
import { OUTPUTS } from "../helpers/fixtures";

jest.mock("../../../components/common/git");

interface Firewall {
  readonly id: string;
  readonly name: string;
  readonly tags: readonly string[];
}

const RESOURCES = [
  { type: "pulumi:pulumi:Stack", urn: "stack", outputs: OUTPUTS },
  {
    type: "digitalocean:index/tag:Tag",
    urn: "digitalocean-swarm:index:Network$tag",
    outputs: { name: "shop" },
  },
];

let fake: FakePrograms;
/** The ID of a new firewall is the address that it allows. */
let firewalls: Firewall[];

beforeEach(() => {
  fake = new FakePrograms({ pulumi: 'cat "$DIR/$1"' });
  fake.write("config", JSON.stringify({ "digitalocean:token": { value: "token" } }));
  fake.write("stack", JSON.stringify({ deployment: { resources: RESOURCES } }));
  firewalls = [
    { id: "cluster", name: "shop", tags: ["shop"] },
    { id: "neighbour", name: "shop-access-logs", tags: ["shop-access-logs"] },
    { id: "released", name: "shop-access", tags: ["shop"] },
  ];

  jest.spyOn(process.stdout, "write").mockReturnValue(true);
  jest.spyOn(Api.prototype, "list").mockImplementation(() => Promise.resolve(firewalls));
  for (const method of ["make", "update"] as const)
    jest.spyOn(Api.prototype, method).mockImplementation((...[path, body]) => {
      const id = String(/192[\d.]+/.exec(JSON.stringify(body))?.[0]);
      firewalls = [
        ...firewalls.filter(other => path !== `firewalls/${other.id}`),
        { ...(body as Firewall), id },
      ];
      return Promise.resolve({ status: "succeeded" });
    });
  jest.spyOn(Api.prototype, "remove").mockImplementation(path => {
    firewalls = firewalls.filter(({ id }) => path !== `firewalls/${id}`);
    return Promise.resolve();
  });
});
afterEach(() => {
  jest.restoreAllMocks();
  fake.remove();
});

function allowAs(person: string, address: string, CI = ""): Promise<void> {
  jest.mocked(currentUser).mockReturnValue(person);
  jest.replaceProperty(process, "env", { ...process.env, CI });
  return allowAccess({}, address);
}

test("each person and CI have one address, and only a bare `revoke` removes those of others", async () => {
  const ids = (): string => firewalls.map(({ id }) => id).join(" ");
  await allowAs("Zoë O'Neil", "192.0.2.1");
  await allowAs("Zoé O'Neil", "192.0.2.2");
  await allowAs("Zoë O'Neil", "192.0.2.3");
  await allowAs("Zoë O'Neil", "192.0.2.4", "true");
  await allowAs("Ben", "192.0.2.5", "true");
  expect(ids()).toBe("cluster neighbour released 192.0.2.2 192.0.2.3 192.0.2.5");
  for (const { name } of firewalls) expect(name).toMatch(/^[a-z\d-]+$/);

  await revokeAccess({}, { own: true });
  expect(ids()).toBe("cluster neighbour released 192.0.2.2 192.0.2.3");

  await revokeAccess({}, {});
  expect(ids()).toBe("cluster neighbour");
});

test.each([
  ["192.0.2", /is not an IP address/],
  ["fe80::1%eth0", /DigitalOcean refused/],
])("if the address %s is refused, the former address keeps its access", async (address, reason) => {
  await allowAs("Ben", "192.0.2.1");
  const before = [...firewalls];
  for (const method of ["make", "update"] as const)
    jest.spyOn(Api.prototype, method).mockRejectedValue(new ApiRefusal(method, 422, "invalid address"));

  await expect(allowAs("Ben", address)).rejects.toThrow(reason);
  expect(firewalls).toEqual(before);
});

test("after `destroy`, `revoke` deletes the firewalls whose cluster is gone", async () => {
  fake.write("stack", JSON.stringify({ deployment: { resources: [] } }));
  firewalls = ["swarm-0000000", "swarm-1111111", "other-2222222"].map(tag => ({
    id: tag,
    name: `${tag}-access-ci`,
    tags: [],
  }));
  jest
    .spyOn(Api.prototype, "list")
    .mockImplementation(path => Promise.resolve(path === "tags" ? [{ name: "swarm-1111111" }] : firewalls));

  await revokeAccess({}, {});
  expect(firewalls.map(({ id }) => id)).toEqual(["swarm-1111111", "other-2222222"]);
});
