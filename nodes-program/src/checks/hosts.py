"""Fetches each node's own findings from the port that alerts.sh opens. `status` gets them over SSH."""

import socket
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

from checks.violation import Rule, Violation
from client.containers import Containers
from client.inspect import inspect_nodes
from model.swarm import Node
from nodes import NodeError
from nodes.messages import MOST_BYTES, result_in
from nodes.observed import use_report
from shared.words import printable

# components/network/ports.ts has the same number.
REPORT_PORT = 7947
SECONDS = 10
MOST_ROWS = 20


def host_problems(who: str) -> list[Violation]:
    """Fetches the reports of the ready nodes in parallel, and returns their problems."""
    nodes = [node for node in inspect_nodes(who) if node.is_ready and node.name and not node.is_retiring]
    with ThreadPoolExecutor(32) as pool:
        return [problem for problems in pool.map(problems_of, nodes) for problem in problems]


def problems_of(node: Node) -> list[Violation]:
    """Fetches a node's report, and returns its disk problems. Also passes the report's list of containers to
    nodes/observed.py."""
    try:
        with socket.create_connection((node.address, REPORT_PORT), SECONDS) as connection:
            lines = read_report(connection)
        if "end" not in lines:
            raise ConnectionError("its report is incomplete")
    except OSError as error:
        fix = f"Run `pulumi up`, and check that no firewall on that node closes {REPORT_PORT}/tcp"
        what = f"{node.name} does not report on its disks ({error})"
        return [Violation(Rule.NODE, node.name, what, fix, node_id=node.id)]

    # A node without Python, or with older scripts (LEGACY), reports only on its disks.
    with suppress(NodeError):
        use_report(node.id, result_in(lines[-1], Containers))

    # A problem is a line of four tab-separated cells. The last three are its subject, its description and its
    # fix.
    rows = ([printable(cell[:1000]) for cell in line.split("\t")] for line in lines[:MOST_ROWS])
    return [Violation(Rule.DISK, f"{node.name} {row[1]}", row[2], row[3]) for row in rows if len(row) == 4]


def read_report(connection: socket.socket) -> list[str]:
    """Returns the lines of a node's report that arrive in time. If Docker hangs on the node, only the lines
    about the disks arrive."""
    deadline = time.monotonic() + SECONDS
    report = b""
    with suppress(socket.timeout):
        while len(report) < MOST_BYTES and time.monotonic() < deadline and (part := connection.recv(2**16)):
            report += part
    return report.decode(errors="replace").splitlines()
