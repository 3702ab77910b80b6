import { CommandFailed } from "../../commands/common/process";
import { withWorkingToken } from "../../commands/verbs/status/tokens";

test.each([
  [["one"], 0],
  [["one", "one"], 0],
  [["one", "another"], 1],
])("with the tokens %j in the state, `status` reads the configuration %d times", async (tokens, reads) => {
  const type = "pulumi:providers:digitalocean";
  const state = tokens.flatMap((token, i) => {
    const urn = `urn:pulumi:dev::shop::${type}::${i}`;
    const tag = "digitalocean:index/tag:Tag";
    return [
      { type, urn, id: "id", inputs: { token } },
      {
        type: tag,
        urn: `urn:pulumi:dev::shop::digitalocean-swarm:index:SwarmCluster$${tag}::${i}`,
        provider: `${urn}::id`,
      },
    ];
  });
  // The failure ends the search for a token before any request is sent.
  const readConfig = jest.fn(() => Promise.reject(new CommandFailed("no passphrase")));

  await withWorkingToken(state, readConfig, () => Promise.resolve({ findings: [] }));
  expect(readConfig).toHaveBeenCalledTimes(reads);
});
