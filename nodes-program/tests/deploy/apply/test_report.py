"""The advice for a failed task."""

import pytest

from deploy.apply.report import explain_exec_format


@pytest.mark.parametrize(
    ("line", "is_explained"),
    [
        ("exec /usr/local/bin/python3: exec format error", True),
        ("bash: ./server: cannot execute binary file: Exec format error", True),
        ("exec /server: no such file or directory", False),
    ],
)
def test_exec_format_error_is_explained(line: str, is_explained: bool) -> None:
    advice = explain_exec_format(["task: non-zero exit (255)", line])
    assert ("a different architecture" in advice) is is_explained
