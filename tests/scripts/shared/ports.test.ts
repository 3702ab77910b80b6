import { spawnSync } from "node:child_process";
import { createSocket } from "node:dgram";

import { needing } from "../../needs";
import { SCRIPTS } from "../helpers/fake-host";

const test = needing("raw");

/** Runs both ends of the real check, on loopback. Its raw socket needs root. */
function check(word: string, port: string): { status: number | null; stdout: string } {
  const ask = `
from shared.newcomers import answers_udp
from shared.progress import wait_until
ask = lambda cluster: answers_udp("127.0.0.1", ${port}, f"digitalocean-swarm {cluster}?")
assert wait_until("web-0", 20, "the responder to start", lambda: ask("the-cluster"))
print("open" if "${word}" == "the-cluster" or ask("${word}") else "closed")`;
  const text = `
    perl ${SCRIPTS}/shared/answer-port-checks.pl "digitalocean-swarm the-cluster" 7946 ${port} </dev/null >/dev/null 2>&1 &
    responder=$!
    trap 'kill "$responder"' EXIT
    PYTHONDONTWRITEBYTECODE=1 PYTHONPATH=${SCRIPTS} python3 -c '${ask}' 2>/dev/null`;
  const { status, stdout } = spawnSync("bash", ["--norc", "-c", text], { encoding: "utf8", timeout: 30_000 });
  return { status, stdout };
}

describe("a UDP port of a new node", () => {
  test("is open if the host responds, whether or not a process has bound the port", async () => {
    const taken = createSocket("udp4");
    await new Promise<void>(resolve => taken.bind(0, "127.0.0.1", resolve));
    expect(check("the-cluster", String(taken.address().port))).toEqual({ status: 0, stdout: "open\n" });
    const { port } = taken.address();
    await new Promise<void>(resolve => taken.close(() => resolve()));
    // No process has bound the port now.
    expect(check("the-cluster", String(port))).toEqual({ status: 0, stdout: "open\n" });
  });

  test("responds to only its own cluster", () => {
    expect(check("another-cluster", "47890").stdout).toBe("closed\n");
    // This ID is as long as the responder's own, so it passes the kernel's filter.
    expect(check("one-cluster", "47890").stdout).toBe("closed\n");
  });
});
