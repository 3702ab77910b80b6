import { answerIn } from "../../components/swarm/answer";
import { makeCluster } from "./cluster";
import type { MockOptions } from "./mocks";

test.each([
  ["a line before it", { before: "Welcome to web-0\n", after: "" }],
  ["words before it, without a line end", { before: "Welcome: ", after: "" }],
  ["a line after it", { before: "", after: "\nBye" }],
])("the output of a host's login shell is no part of an answer: %s", async (_, shell) => {
  const sent = async (options: MockOptions) => {
    const swarm = { autolock: true, reconcile: "1", workerTokenRotation: 1 };
    const world = await makeCluster({ swarm, dockerApi: {} }, options);
    return world.commands().map(({ name, inputs }) => [name, inputs]);
  };
  expect(await sent({ shell })).toEqual(await sent({}));
});

test.each(["", "SECRET", '{"worker": "SECRET', "$(id)", "id\nother worker"])(
  "where there is no answer, the error says what to do, and quotes nothing: %j",
  printed => {
    const read = () => answerIn(printed, "node ID", "swarm-web-0-join");
    expect(read).toThrow(
      /^swarm-web-0-join: its host gave no node ID\. .*up --replace '\*\*::swarm-web-0-join'`$/,
    );
    expect(read).not.toThrow(/SECRET|id\n/);
  },
);
