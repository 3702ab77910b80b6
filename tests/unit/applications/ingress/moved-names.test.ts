import { SwarmCluster, SwarmIngress, type SwarmIngressArgs } from "../../../../components";
import * as moved from "../../../../components/applications/ingress/moved-names";
import { REAL } from "../../../../components/surroundings/real";
import { CLUSTER } from "../../helpers/cluster";
import { runUpdate, type Update } from "../../helpers/updates";

const programWith = (ingress: Partial<SwarmIngressArgs>, revision?: string) => () => {
  const { access } = new SwarmCluster("demo", { ...CLUSTER, managers: { count: 1, revision } });
  new SwarmIngress("ingress", {
    cluster: access,
    domain: "shop.example.org",
    loadBalancer: false,
    ...ingress,
  });
};
const retries = ({ moduleRuns }: Update) =>
  moduleRuns.filter(({ module }) => module === "retry_certificates").length;

beforeEach(() => {
  // Allow the optional requests of this one function, because the others would leave the mocks.
  const { retryIfMoved } = moved;
  jest.spyOn(moved, "retryIfMoved").mockImplementation((...args) => {
    const getter = jest.spyOn(REAL, "makesOptionalRequests", "get").mockReturnValue(true);
    const result = retryIfMoved(...args);
    getter.mockRestore();
    return result;
  });
});
afterEach(() => void jest.restoreAllMocks());

test("the proxy repeats its orders when a record or the first manager is new, and only then", async () => {
  const last = await runUpdate(programWith({}));
  const counts = {
    created: retries(last),
    unchanged: retries(await runUpdate(programWith({}), { last })),
    preview: retries(await runUpdate(programWith({}, "b"), { last, preview: true })),
    record: retries(await runUpdate(programWith({ records: ["@", "*", "www"] }), { last })),
    manager: retries(await runUpdate(programWith({}, "b"), { last })),
  };
  expect(counts).toEqual({ created: 0, unchanged: 0, preview: 0, record: 1, manager: 1 });
});
