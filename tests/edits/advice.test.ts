import { remedyFor } from "./advice";
import { START, withExternal, withService } from "./model";
import { Namespace } from "./namespace";
import { readOutcome, warnsOf } from "./outcome";

const namespace = new Namespace(1);
const CONSTRAINED = withService(START, "db", {
  constraint: { operator: "==", node: "worker-1" },
  replicas: 3,
});

function remedyOf(line: string) {
  const stderr = `stack edits1xa: error: the swarm cannot run this stack, and nothing was changed:\n  - ${line}\n`;
  const { status, reasons } = readOutcome({ code: 1, stdout: "", stderr });
  expect(status).toBe("refused");
  return reasons.map(reason =>
    remedyFor(reason, { namespace, stack: "a", file: CONSTRAINED, deployed: START }),
  )[0];
}

test.each([
  [
    "services.db: wrote to it; add the label `digitalocean-swarm.unmount: edits1xa_rows,/srv/edits/edits1xa-db`",
    { file: withService(CONSTRAINED, "db", { unmount: ["rows", "path"] }) },
  ],
  [
    "services.db: its volumes are on two nodes: digitalocean-swarm volumes move edits1xa_rows swarm-worker-0-1a2b. Then deploy",
    { move: "edits1xa_rows", hostname: "swarm-worker-0-1a2b" },
  ],
  [
    "volumes.uploads: is another stack's; mark the volume `external: true`",
    { file: withExternal(CONSTRAINED, "uploads", true) },
  ],
  ["volumes.assets: is external, but no node has edits1x-assets", { create: "edits1x-assets" }],
  [
    "volumes.archive: is external, but no node has edits1x-archive",
    { file: withExternal(CONSTRAINED, "archive", false) },
  ],
  [
    "services.db: its edits1xa_rows is on worker-0, which its constraints exclude",
    { file: withService(CONSTRAINED, "db", { constraint: undefined }) },
  ],
  [
    "services.db: its 3 replicas do not fit on one node",
    { file: withService(CONSTRAINED, "db", { replicas: 1 }) },
  ],
  ["services.db: may be a database", { file: withService(CONSTRAINED, "db", { replicas: 1 }) }],
  ["services.web: may be a database", { file: withService(CONSTRAINED, "web", { isApplication: true }) }],
  [
    "services.db: it spreads its replicas. Set `deploy.replicas: 1`",
    { file: withService(CONSTRAINED, "db", { replicas: 1 }) },
  ],
])("the advice is followed: %s", (line, remedy) => expect(remedyOf(line)).toMatchObject(remedy));

test("a command with placeholders is no advice to follow", () => {
  expect(
    remedyOf("services.db: bring them together: digitalocean-swarm volumes move NAME NODE"),
  ).toBeUndefined();
});

test.each([
  [1, "stack edits1xa: error: the deployment failed.\n", "failed"],
  [1, "Traceback (most recent call last):\n", "crashed"],
  [124, "", "crashed"],
])("exit status %i with %j is %s", (code, stderr, status) => {
  expect(readOutcome({ code, stdout: "", stderr }).status).toBe(status);
});

test("one warning must name both the service and the volume", () => {
  expect(warnsOf(["edits1xa_web does not share edits1x-uploads"], "web", "uploads")).toBe(true);
  expect(warnsOf(["services.web is spread", "uploads has copies"], "web", "uploads")).toBe(false);
  expect(warnsOf(["services.webhook does not share uploads"], "web", "uploads")).toBe(false);
});
