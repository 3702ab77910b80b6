"""Fetches each node's own findings from the port that alerts.sh opens. `status` gets them over SSH."""

import socket
from concurrent.futures import ThreadPoolExecutor

from checks.violation import Rule, Violation
from model.swarm import Node, Swarm

# components/network/ports.ts has the same number.
REPORT_PORT = 7947
SECONDS, LONGEST_REPORT = 10, 8192


def host_problems(swarm: Swarm) -> list[Violation]:
    nodes = [node for node in swarm.nodes if node.is_ready and node.name and not node.is_retiring]
    with ThreadPoolExecutor(32) as pool:
        return [problem for found in pool.map(problems_of, nodes) for problem in found]


def problems_of(node: Node) -> list[Violation]:
    try:
        with socket.create_connection((node.address, REPORT_PORT), SECONDS) as connection:
            lines = connection.makefile(errors="replace").read(LONGEST_REPORT).splitlines()
        if "end" not in lines:
            raise ConnectionError("its report is incomplete")
    except OSError as error:
        todo = f"Run `pulumi up`, and check that no firewall on that node closes {REPORT_PORT}/tcp"
        what = f"{node.name} does not report on its disks ({error})"
        return [Violation(Rule.NODE, node.name, what, todo, node_id=node.id)]
    rows = (line.split("\t") for line in lines)
    return [Violation(Rule.DISK, f"{node.name} {row[1]}", row[2], row[3]) for row in rows if len(row) == 4]
