import type { Inputs } from "../../../components/swarm/commands/script";
import { reusableLegacyStdin } from "../../../components/swarm/legacy";
import { keptStates } from "../../upgrade/kept-state";

const { resources } = new Map(keptStates()).get("0.2.0-default")?.state.deployment as {
  resources: { urn: string; inputs: { stdin: string } }[];
};
const sent = resources.find(({ urn }) => urn.endsWith("manager-reconcile"))?.inputs ?? { stdin: "" };
const valueOf = (key: string) =>
  JSON.parse(new RegExp(`${key}=(".*?[^\\\\]")[,)]`).exec(sent.stdin)?.[1] ?? "") as string;
const SAME: Inputs["reconcile-pool"] = {
  CLUSTER: valueOf("cluster"),
  ROLE: "manager",
  READY_SECONDS: 60,
  LISTEN_PORT: 2377,
  DATA_PATH_PORT: 4789,
  RECONCILE: "",
  CERT_HOURS: 2160,
  AUTOLOCK: "false",
  EXTERNAL_CAS: "",
  ROSTER: JSON.parse(valueOf("roster")) as [],
};

test("a pool of 0.2.0 is not reconciled if nothing has changed", () => {
  expect(reusableLegacyStdin(sent.stdin, undefined, SAME)).toBe(sent.stdin);
});

test.each([{ CERT_HOURS: 216 }, { LISTEN_PORT: 237 }, { DATA_PATH_PORT: 478 }, { READY_SECONDS: 6 }])(
  "it is reconciled if a number becomes the beginning of what it was: %j",
  change => expect(reusableLegacyStdin(sent.stdin, undefined, { ...SAME, ...change })).toBeUndefined(),
);
