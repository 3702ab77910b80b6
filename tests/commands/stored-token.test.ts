import { accountChecker } from "../../commands/verbs/status/account";
import { CLUSTER } from "./fixtures";

test.each([
  [["one"], 0],
  [["one", "one"], 0],
  [["one", "another"], 1],
])("with the tokens %j in the state, `status` reads the configuration %d times", async (tokens, reads) => {
  const type = "pulumi:providers:digitalocean";
  const state = tokens.map((token, i) => ({
    type,
    urn: `urn:pulumi:dev::shop::${type}::${i}`,
    inputs: { token },
  }));
  const readConfig = jest.fn(() => Promise.resolve({}));

  // The state has no cluster, so no request is sent.
  await accountChecker(CLUSTER, state, readConfig)();
  expect(readConfig).toHaveBeenCalledTimes(reads);
});
