import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";

import type { EnginePort } from "../../../../commands/inspect/engine-objects";
import { parseTaskSockets } from "../../../../commands/inspect/listeners";
import { checkPorts } from "../../../../commands/verbs/status/ports";
import { buildReport, formatReport } from "../../../../commands/verbs/status/report";
import {
  checked,
  CLUSTER,
  counted,
  engineNode,
  found,
  HOST,
  NOW,
  service,
  task,
} from "../../helpers/fixtures";

const OPEN = { toAll: ["80/tcp", "5000-5001/udp"], toSome: ["81/tcp"] };
const ALL = CLUSTER.nodes.map(({ name }) => name);

/** Returns the report on a service whose one task is on web-0. By default it listens on 8080, and publishes that as 80. */
async function status(answers: boolean, port: Partial<EnginePort> = {}, more: Record<string, unknown> = {}) {
  const { sockets = "tcp:00000000:1F90", running = 1, engine = "28.5.2", ...outputs } = more;
  const Ports = [{ Protocol: "tcp", TargetPort: 8080, PublishedPort: 80, ...port }];
  const look = found(
    {
      nodes: ALL.map(name =>
        engineNode(name, { Description: { Engine: { EngineVersion: String(engine) } } }),
      ),
      data: checked({ services: [counted("web", Number(running))] }),
      services: [{ ...service("web"), Endpoint: { Ports } }],
      tasks: running ? [task("web", "running", { NodeID: "id-of-web-0" })] : [],
    },
    { "web-0": { ...HOST, tasks: running ? parseTaskSockets(`service-web ${String(sockets)};`) : [] } },
  );
  const cluster = { ...CLUSTER, openPorts: OPEN, ...outputs };
  return buildReport(
    cluster,
    look,
    NOW,
    undefined,
    await checkPorts(cluster, look, () => Promise.resolve(answers)),
  );
}

test.each<[string, boolean, Partial<EnginePort>, Record<string, unknown>, RegExp, boolean]>([
  ["answers", true, {}, {}, /80\/tcp +web +all nodes\n\nNothing is wrong/, true],
  ["another firewall opens", true, { PublishedPort: 90 }, {}, /Nothing is wrong/, true],
  ["is closed", false, { PublishedPort: 90 }, {}, /closed in the firewall.\s+.*add 90\/tcp/, true],
  ["is open to others", false, { PublishedPort: 81 }, {}, /open only to the sources in/, true],
  [
    "has no task",
    false,
    {},
    { running: 0 },
    /the service has no running task[^]*Nothing else is wrong/,
    true,
  ],
  ["is on another node", true, { PublishMode: "host" }, {}, /only on web-0 \(203.0.113.60\)/, true],
  ["leads to the wrong port", false, {}, { sockets: "tcp:00000000:0050" }, /write "80:80"/, false],
  [
    "leads to Docker's DNS alone",
    false,
    {},
    { sockets: "tcp:0B00007F:A001" },
    /nothing listens.\s+Check the service's log/,
    false,
  ],
  ["leads to 127.0.0.1", false, {}, { sockets: "tcp:0100007F:1F90" }, /only on localhost/, false],
  ["leads to ::1", false, {}, { sockets: `tcp:${"0".repeat(24)}01000000:1F90` }, /only on localhost/, false],
  ["leads to ::", true, {}, { sockets: `tcp:${"0".repeat(32)}:1F90` }, /Nothing is wrong/, true],
  [
    "is UDP and closed",
    false,
    { Protocol: "udp" },
    { sockets: "udp:00000000:1F90" },
    /not probed[^]*closed/,
    true,
  ],
  ["is UDP to a TCP server", false, { Protocol: "udp", PublishedPort: 5001 }, {}, /nothing listens/, false],
  ["is silent without a cause", false, {}, {}, /is not reachable from this machine on manager-0/, false],
  [
    "is silent in an earlier stack",
    false,
    {},
    { openPorts: undefined },
    /Check that `firewall.publish` has the port/,
    true,
  ],
  ["is on Docker 29.1", true, {}, { engine: "29.1.3" }, /loses open connections/, true],
])("status of a port that %s", async (_, answers, port, more, said, healthy) => {
  const report = await status(answers, port, more);
  expect(formatReport(report, NOW)).toMatch(said);
  expect(report.healthy).toBe(healthy);
});

test("a port is probed with a real connection", async () => {
  const server = createServer(socket => socket.destroy()).listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const Ports = [{ Protocol: "tcp", TargetPort: 80, PublishedPort: port }];
  const look = found({ services: [{ ...service("web"), Endpoint: { Ports } }] });
  const cluster = { ...CLUSTER, nodes: CLUSTER.nodes.map(node => ({ ...node, publicAddress: "127.0.0.1" })) };
  expect(await checkPorts(cluster, look)).toMatchObject([{ answersOn: ALL }]);
  await once(server.close(), "close");
  expect(await checkPorts(cluster, look)).toMatchObject([{ answersOn: [] }]);
});
