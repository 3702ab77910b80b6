"""Shortens a log for an error message, so that requests and stack frames do not displace the log's error."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from enum import IntEnum
from typing import Optional

# How many characters of a quoted line fit in a row of a terminal with 80 columns.
ROW_WIDTH = 76
ROWS_OF_ERROR = 4
ROWS_OF_OTHER_LINE = 2
# Only this many characters of a line are searched, which bounds the time of the regular expressions.
SEARCHED_LENGTH = 1000


def any_of(*patterns: str) -> re.Pattern[str]:
    return re.compile("|".join(patterns))


TERMINAL_CODE = re.compile(r"\x1b\[[0-9;?]*[A-Za-z]|[\x00-\x08\x0b-\x1f]")
FRAME = any_of(
    r"\s+at \S",  # Node.js, Java and .NET
    r"\s+\.\.\. \d+ ",
    r"\s+from \S+:\d",  # Ruby
    r"\S+:\d+:in [`'][^']*'$",
    r"#\d+ (/|\{main\}|\[internal)",  # PHP
    r"\s+\d+ +\S+\.php:\d+$",
)
PYTHON_FRAME = re.compile(r'\s+File ".*", line \d')
REQUEST = re.compile(r"\b(?:GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS)\b.*?[\s:=]([1-5]\d\d)(?:[\s,}]|$)")
EXCEPTION = any_of(
    r"\w(Error|Exception)(: | \(| \[|\)$|$)",
    r"\bError(: | \(| \[)",
    r"^(error|ERROR|FATAL|fatal|panic|Exception|Caused by): ",
    r"(Fatal|Parse) error|SQLSTATE\[",
)
ERROR_WORD = re.compile(
    r'(?<![\w/-])(error|exception|fatal|panic|critical|emerg|failed)\b(?![./]\w|": ?(null|false|""))'
    r'|"level": ?[56]0',
    re.IGNORECASE,
)
JSON_MESSAGE = re.compile(
    r'"(?:level|msg|message|event|err|error|exception)": ?(?:"(?:[^"\\]|\\.)*"|\d+)', re.IGNORECASE
)
# Times, addresses and IDs differ between lines that say the same.
VARIABLE_PART = re.compile(r"\b[0-9a-f-]{8,}\b|\d+")


class Rank(IntEnum):
    """How likely a line is to explain a failure."""

    REQUEST = 0
    ORDINARY = 1
    ERROR = 2
    EXCEPTION = 3


@dataclass
class Line:
    text: str
    rank: Rank
    # How many similar lines this line stands for, apart from itself.
    similar: int = 0

    @property
    def formatted(self) -> str:
        """The text with the number of similar lines, truncated to the rows that its rank allows."""
        count = f" (and {self.similar} similar)" if self.similar else ""
        rows = ROWS_OF_ERROR if self.rank >= Rank.ERROR else ROWS_OF_OTHER_LINE
        length = rows * ROW_WIDTH - len(count)
        return (self.text if len(self.text) <= length else f"{self.text[: length - 3]}...") + count


def without_terminal_codes(text: str) -> str:
    return TERMINAL_CODE.sub("", text)


def fold(log: Sequence[str]) -> list[Line]:
    """Condenses a log: keeps one frame of each stack trace, and the last line of each group of similar lines,
    with a count. HTTP requests are similar if they have the same status. Other lines are similar if they
    differ only in numbers and IDs."""
    groups: dict[str, Line] = {}
    for line in without_traces([shorten(text) for text in log if text.strip()]):
        request = REQUEST.search(line.text) if line.rank is Rank.REQUEST else None
        key = request[1] if request else VARIABLE_PART.sub("#", line.text)
        if earlier := groups.pop(key, None):
            line.similar = earlier.similar + 1
        groups[key] = line
    return list(groups.values())


def shorten(text: str) -> str:
    """Reduces a long line of JSON to its level and messages, which may follow many other fields."""
    is_long_json = text.startswith('{"') and len(text) > ROWS_OF_OTHER_LINE * ROW_WIDTH
    if is_long_json and (fields := JSON_MESSAGE.findall(text)):
        text = "{" + ",".join(dict.fromkeys(fields)) + ",...}"
    return text[:SEARCHED_LENGTH].rstrip().expandtabs(4)


def rank_of(text: str) -> Rank:
    """Returns how likely a line of a log is to explain a failure."""
    if EXCEPTION.search(text):
        return Rank.EXCEPTION
    if ERROR_WORD.search(text.replace("500 Internal Server Error", "")):
        return Rank.ERROR
    return Rank.REQUEST if REQUEST.search(text) else Rank.ORDINARY


def without_traces(log: Sequence[str]) -> list[Line]:
    """Shortens each stack trace in a log to its message and its innermost frame. Returns the remaining lines
    in their original order, each with a rank that says how well the line explains a failure.

    Python prints the innermost frame last, and then the message. Other languages print the message, and then
    the innermost frame. For those languages, `trace_end` is the length of the result after a frame was kept.
    Further frames are dropped until another kind of line has been added."""
    lines: list[Line] = []
    trace_end = -1
    in_python_trace = False
    for text in without_error_fields(log):
        if PYTHON_FRAME.match(text):
            # Python prints the innermost frame last, and the message below it.
            if in_python_trace:
                lines.pop()
            lines.append(Line(text, Rank.ORDINARY))
            in_python_trace = True
        elif in_python_trace:
            if not text.startswith(" ") and rank_of(text) is not Rank.REQUEST:
                lines.append(Line(text, Rank.EXCEPTION))
                in_python_trace = False
        elif not FRAME.match(text):
            lines.append(Line(text, rank_of(text)))
        elif len(lines) > trace_end:
            if message := message_above(lines[max(trace_end, 0) :]):
                message.rank = Rank.EXCEPTION
            lines.append(Line(text, Rank.ORDINARY))
            trace_end = len(lines)
    return lines


def message_above(lines: Sequence[Line]) -> Optional[Line]:
    """Returns the message of the stack trace that follows these lines. Indented lines are quoted code."""
    nearest = [line for line in reversed(lines[-15:]) if not line.text.startswith(" ")]
    return max(nearest, key=lambda line: line.rank, default=None)


def without_error_fields(log: Sequence[str]) -> Iterator[str]:
    """Yields a log without the fields that Node.js prints in braces after an error's last stack frame. Keeps
    the fields that explain the error, such as `detail` and `hint`."""
    in_fields = False
    for text in log:
        if in_fields and text.startswith((" ", "}")):
            in_fields = text.startswith(" ")
            if re.match(r"""\s+((detail|hint): ['"`]|(\S+: )?\w*([eE]rror|Exception): \w+ )""", text):
                yield text
        else:
            in_fields = bool(FRAME.match(text)) and text.endswith(" {")
            yield text.removesuffix(" {") if in_fields else text


def highest_rank(lines: Sequence[Line]) -> Rank:
    return max((line.rank for line in lines), default=Rank.REQUEST)


def excerpt(lines: Sequence[Line], rows: int) -> list[str]:
    """Returns the most telling lines that fit in `rows` rows of a terminal, in their original order."""
    everything = [line.formatted for line in lines]
    if count_terminal_rows(everything) <= rows:
        return everything

    first, *others = indexes_by_importance(lines)
    chosen = {first}
    for index in others[: 2 * rows]:
        if count_terminal_rows(with_gaps(lines, chosen | {index})) <= rows:
            chosen.add(index)
    return with_gaps(lines, chosen)


def indexes_by_importance(lines: Sequence[Line]) -> list[int]:
    """Returns the indexes of the lines, the most important first: the errors of the highest rank, the log's
    last message, and then the lines around the main error."""
    latest_first = range(len(lines) - 1, -1, -1)
    ranked = sorted(latest_first, key=lambda index: -lines[index].rank)
    main = ranked[0]
    errors = [index for index in ranked if lines[index].rank >= Rank.ERROR]
    if not errors:
        return [main, *latest_first]

    # An exception may have been harmless, or may only report that a child process has failed.
    last_message = next(index for index in latest_first if lines[index].rank is not Rank.REQUEST)
    nearest = sorted(latest_first, key=lambda index: abs(index - main))
    return list(dict.fromkeys([*errors[:2], last_message, max(errors), *nearest[:3], *errors[:4], *nearest]))


def with_gaps(lines: Sequence[Line], chosen: set[int]) -> list[str]:
    """Returns the lines at the chosen indexes, with `...` wherever lines between them are omitted."""
    output: list[str] = []
    for index in sorted(chosen):
        if output and index - 1 not in chosen:
            output.append("...")
        output.append(lines[index].formatted)
    return output


def count_terminal_rows(texts: Sequence[str]) -> int:
    return sum(1 + (len(text) - 1) // ROW_WIDTH for text in texts)
