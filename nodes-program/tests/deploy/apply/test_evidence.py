"""The last rows of a failure show its error and one action, whatever else the log contains."""

import json
from dataclasses import replace

import pytest
from helpers.cluster import Cluster, request, service

from client.excerpt import excerpt, fold
from deploy.apply.evidence import Finding, TaskLog, closing_lines, masked_lines, show_deleted_logs
from deploy.console import Console

SYMPTOM = "https://shop.example.com responds with 500, but it worked before this release"
WORDS = ("cache", "routes", "views", "events", "queue", "mail", "cart", "users", "orders", "search")
START = [f"Loading {word}" for word in WORDS]
REQUESTS = [
    '10.0.1.6 -  03/Jan/2027:11:17:49 +0000 "GET /PATH.php" 500',
    '10.0.1.6 - - [03/Jan/2027:11:17:49 +0000] "GET /PATH/error HTTP/1.1" 500 21 "-" "curl/8.5.0"',
    'INFO:     10.0.1.6:5120 - "GET /PATH HTTP/1.1" 500 Internal Server Error',
    "GET /PATH \x1b[31m500\x1b[0m 3.120 ms - 148",
    '{"level":"info","method":"GET","path":"/PATH","status":500,"error":null}',
]
# Each log has the text "no owner" in the line that explains the failure.
LOGS = {
    "Node.js": [
        "/app/node_modules/pg/lib/client.js:545",
        "      Error.captureStackTrace(err)",
        "            ^",
        "",
        "error: no owner",
        *(f"    at {word} (/app/node_modules/pg-protocol/dist/parser.js:283:98)" for word in WORDS),
        "    at TCP.onStreamRead (node:internal/stream_base_commons:189:23) {",
        "  severity: 'ERROR',",
        *(f"  {word}: undefined," for word in WORDS),
        "  routine: 'errorMissingColumn'",
        "}",
        "Node.js v24.16.0",
        *(f"npm error {word}" for word in ("code 1", "path /app", "command failed")),
    ],
    "Python": [
        "Traceback (most recent call last):",
        *(line for word in WORDS for line in (f'  File "/app/{word}.py", line 5, in run', "    raise error")),
        "shop.models.Cart.DoesNotExist: no owner",
        "[2027-01-03 11:17:36 +0000] [1] [ERROR] Worker (pid:7) exited with code 3",
        "gunicorn.errors.HaltServer: <HaltServer 'Worker failed to boot.' 3>",
    ],
    "PHP": [
        "NOTICE: PHP message: PHP Fatal error:  Uncaught Error: no owner in /var/www/index.php:3",
        "Stack trace:",
        *(f"#{index} /var/www/{word}.php(12): run()" for index, word in enumerate(WORDS)),
        "  thrown in /var/www/index.php on line 3",
    ],
    "Java": [
        "org.springframework.beans.factory.BeanCreationException: " + "Error creating bean; " * 30,
        *(f"\tat org.shop.{word}.Main.run(Main.java:12)" for word in WORDS),
        "Caused by: org.postgresql.util.PSQLException: ERROR: no owner",
        "  Position: 8",
        *(f"\tat org.postgresql.{word}.Query.run(Query.java:12)" for word in WORDS),
        "\t... 48 common frames omitted",
    ],
    "Go": ["panic: no owner", "goroutine 1 [running]:", *(f"\t/app/{word}.go:12 +0x1d" for word in WORDS)],
    "JSON": [
        json.dumps({"level": 50, "req": dict.fromkeys(WORDS, "x" * 99), "err": {"message": "no owner"}}),
        *(json.dumps({"level": 30, "msg": f"closed {word}"}) for word in WORDS),
    ],
    "no word for an error": ["no owner"],
}


def failure(log: list[str], *volumes: str, fate: str = "runs", hidden: str = "") -> str:
    """Returns the end of a failure. fate: what has become of the task with this log."""
    cluster = Cluster()
    cluster.deploy(request({"web": service(*volumes)}))
    web = cluster.swarm.services["shop_web"]
    task = web.tasks[0] if fate == "runs" else replace(web.tasks[0], id="failed", container_id="c0ffee")
    swarm = replace(cluster.swarm, services={}) if fate == "removed" else cluster.swarm

    console = Console(request({}, hidden=[hidden]))
    findings = [Finding(SYMPTOM, logs=[TaskLog(web.spec, task, masked_lines(console, log), "Its log:")])]
    show_deleted_logs(console, swarm, findings)
    return "\n".join(closing_lines(console, swarm, findings))


@pytest.mark.parametrize("access_log", ["", *REQUESTS])
@pytest.mark.parametrize("language", LOGS)
def test_the_error_and_the_action_fit_in_twelve_rows(language: str, access_log: str) -> None:
    requests = [access_log.replace("PATH", word) for word in WORDS]
    text = failure([*START, *[*LOGS[language], *requests] * (20 if access_log else 1)])

    lines = text.splitlines()
    assert "no owner" in text
    assert lines[0] == SYMPTOM
    assert lines[-1].startswith("    digitalocean-swarm ")
    assert sum(1 + (len(line) - 1) // 80 for line in lines) <= 12


@pytest.mark.parametrize("access_log", ["", *REQUESTS])
def test_a_log_without_an_error_leads_into_the_container(access_log: str) -> None:
    assert failure([access_log]).endswith("\n    digitalocean-swarm exec shop_web")
    assert failure([access_log], "storage", fate="stopped").endswith("exec shop_web")
    assert "docker cp c0ffee:PATH" in failure([access_log], fate="stopped")
    assert failure([access_log], fate="removed").endswith("--entrypoint sh web")


def test_the_log_of_a_removed_service_is_printed_instead_of_advised(
    capsys: pytest.CaptureFixture[str],
) -> None:
    assert "digitalocean-swarm logs" not in failure([*START, *LOGS["Node.js"]], fate="removed")
    assert START[0] in capsys.readouterr().err


def test_a_harmless_exception_does_not_displace_the_last_line() -> None:
    assert "no owner" in failure(["ConnectionError: retrying", *START, "no owner"])


def test_requests_are_folded_by_their_status() -> None:
    log = ["GET /a 500", "GET /up 200", "GET /b 500"]
    assert excerpt(fold(log), 7) == ["GET /up 200", "GET /b 500 (and 1 similar)"]


def test_a_shortened_line_has_no_part_of_a_secret() -> None:
    secret = "s3cret" * 300
    assert "s3cret" not in failure([f"Error: {secret}", json.dumps({"msg": secret})], hidden=secret)
