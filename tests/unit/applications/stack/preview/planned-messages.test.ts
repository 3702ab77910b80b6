import * as pulumi from "@pulumi/pulumi";

import { reportPlannedMessages } from "../../../../../components/applications/stack/preview/planned-messages";
import { startRecording } from "../../../helpers/mocks";

test("a refusal of the planner fails the preview, after the warnings, and with printable lines", async () => {
  const { warnings } = await startRecording({ preview: true });
  const context = { parent: new pulumi.ComponentResource("test:index:Stack", "shop"), errorPrefix: "shop" };
  const refusals = ["it would drop\u001bfiles:\n    Add a volume"];

  reportPlannedMessages(context, { notes: [], warnings: [], refusals: [] });
  expect(() => reportPlannedMessages(context, { notes: [], warnings: ["an outage"], refusals })).toThrow(
    "shop: the release is refused, and nothing was changed:\n  - it would drop files:\n    Add a volume",
  );
  expect(warnings).toEqual(["an outage"]);
});
