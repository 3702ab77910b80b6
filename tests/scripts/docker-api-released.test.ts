import { keptStates } from "../upgrade/kept-state";
import { manager, places, port, restarts, serve } from "./helpers/docker-api-host";
import { CLOCK } from "./helpers/fake-host";

/** The fields of a Command in a state that this test uses. */
interface Kept {
  readonly urn: string;
  readonly inputs: { readonly create: string; readonly stdin: { readonly plaintext: string } };
}

// Later states do not have their scripts. The takeovers on the lab see that no engine restarts.
test.each(keptStates().filter(([name]) => ["0.1.0-secured", "0.2.0-secured"].includes(name)))(
  "an engine that serves its API as in the state %s is not restarted",
  async (_, { state }) => {
    const { resources } = state.deployment as { resources: Kept[] };
    const command = resources.find(({ urn }) => urn.endsWith("::swarm-manager-0-docker-api"));
    // The released script may have the port hard-coded.
    const stdin = (JSON.parse(command?.inputs.stdin.plaintext ?? "") as string).replaceAll("2376", port);
    const host = manager();
    await host.bash(["-c", command?.inputs.create ?? ""], CLOCK + stdin, places(host));
    expect(restarts(host)).toBe(1);

    const files = [...stdin.matchAll(/^(CA|CERTIFICATE|KEY)='([^']+)'$/gm)].map(([, name, text]) => [
      name,
      text,
    ]);
    expect(files).toHaveLength(3);
    expect(await serve(host, Object.fromEntries(files) as object)).toEqual({
      code: 0,
      stdout: "",
      stderr: "",
    });
    expect(restarts(host)).toBe(1);
  },
);
