/** Sends a file between the tasks of a service on two nodes, and watches what crosses the VPC meanwhile. */
import * as assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import * as path from "node:path";

import { must } from "../../../faults/fault";
import { say } from "../../../runner/make-world";
import type { OutputNode, World } from "../../../runner/world";

const CAPTURE = readFileSync(path.join(__dirname, "capture.py"), "utf8");
const MARKER = "PLAINTEXT-MARKER";
const BYTES = 4_000_000;
const CHECKSUM = createHash("sha256")
  .update(Buffer.alloc(BYTES, `${MARKER}\n`))
  .digest("hex");

/** A service that serves the file on every node. */
export const FILE_SERVER = {
  image: "lab/workload:1",
  command: ["sh", "-c", `yes ${MARKER} | head -c ${BYTES} >/tmp/file && exec httpd -f -p 80 -h /tmp`],
  stop_signal: "SIGKILL",
  deploy: { mode: "global" },
};

/** What capture.py has seen on the client's node. */
export interface Capture {
  /** How many packets have the marker in plain text. */
  readonly marked: number;
  /** How many packets are IP fragments, including those that the server's node has put into the tunnel. */
  readonly fragments: number;
  readonly tunnelBytes: number;
  /** How many packets the capture has lost. */
  readonly missed: number;
  readonly output: string;
}

/** The path from the task of a service on one node to its task on another node. The service has one network. */
export class OverlayPath {
  private readonly client: OutputNode;
  private readonly server: OutputNode;

  public constructor(
    private readonly world: World,
    private readonly service: string,
    client: string,
    server: string,
  ) {
    this.client = world.node(client);
    this.server = world.node(server);
  }

  /** Asserts that the file arrives intact, and returns the capture of its download. */
  public async download(): Promise<Capture> {
    await this.world.eventually(90, `${this.service} to connect its tasks`, async () => {
      const command = `wget -q -T 5 --spider http://${await this.serverAddress()}/file`;
      await must(this.world, this.client, `docker exec ${await this.container(this.client)} ${command}`);
    });

    const before = await this.fragmentsCreated();
    const capture = await this.capture(
      `wget -q -T 30 -O - http://${await this.serverAddress()}/file | sha256sum`,
    );
    const fragments = capture.fragments + (await this.fragmentsCreated()) - before;
    say(
      `     ${this.service}, ${this.server.name} to ${this.client.name}: ${JSON.stringify({ ...capture, fragments })}`,
    );
    assert.equal(capture.output, `${CHECKSUM}  -`);
    return { ...capture, fragments };
  }

  /** Asserts that the file arrives intact through the tunnel, and that none of it is readable on the way. */
  public async downloadEncrypted(): Promise<Capture> {
    const capture = await this.download();
    assert.equal(capture.marked, 0);
    assert.ok(capture.tunnelBytes > BYTES);
    return capture;
  }

  /** Asserts that no connection is possible, and that a datagram does not leave in plain text instead. */
  public async assertCarriesNothing(): Promise<void> {
    const address = await this.serverAddress();
    const { output, marked } = await this.capture(
      `timeout 5 nslookup ${MARKER} ${address} >/dev/null; wget -q -T 5 --spider http://${address}/file`,
    );
    say(`     ${this.service}, ${this.client.name} to ${this.server.name}: ${output}; ${marked} markers`);
    // Any other failure says nothing about the network.
    assert.match(output, /wget: .*(timed out|No route)/);
    assert.equal(marked, 0);
  }

  /** Waits for the service's container on a node, and returns its ID. */
  public async container(node: OutputNode): Promise<string> {
    let id = "";
    await this.world.eventually(90, `${this.service} to run on ${node.name}`, async () => {
      id = await must(this.world, node, `docker ps --quiet --filter name=^${this.service}\\\\.`);
      assert.match(id, /^\w+$/);
    });
    return id;
  }

  private async serverAddress(): Promise<string> {
    const format = "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}";
    return must(
      this.world,
      this.server,
      `docker inspect --format '${format}' ${await this.container(this.server)}`,
    );
  }

  private async fragmentsCreated(): Promise<number> {
    return Number(
      await must(this.world, this.server, "nstat -asz IpFragCreates | awk '/Frag/ { print $2 }'"),
    );
  }

  /** Runs a script in the client's container, and captures the packets of the client's node. */
  private async capture(script: string): Promise<Capture> {
    const command = ["docker", "exec", await this.container(this.client), "sh", "-c", script];
    const { code, stdout, stderr } = await this.world.lab.exec(
      this.client.hostname,
      ["python3", "-c", CAPTURE, MARKER, ...command],
      120 * this.world.patience,
    );
    assert.equal(code, 0, stderr);

    const capture = JSON.parse(stdout) as Capture;
    assert.equal(capture.missed, 0, "the capture has lost packets");
    return capture;
  }
}
