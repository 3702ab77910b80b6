"""Converts arguments and results to JSON and back, by their type annotations.

A worker may be compromised, so a result only becomes the type that its function declares, and printable text.
"""

# The types are known only at run time.
# ruff: noqa: ANN401

import json
import math
from collections import abc
from dataclasses import fields, is_dataclass
from enum import Enum
from functools import cache
from ipaddress import IPv4Address, IPv6Address, ip_address
from typing import Any, Optional, Union, get_args, get_origin, get_type_hints

from nodes import CallFailedError, NodeError
from shared.words import printable

MOST_BYTES = 2**20
LONGEST_TEXT = 4096
# Docker splits long lines of a log, so a message is printed in parts, each after one of these prefixes.
PART = "+"
LAST_PART = "="
PART_LENGTH = 8000

hints_of = cache(get_type_hints)


def encode(value: object) -> str:
    """Returns a value as JSON. The value may contain dataclasses, enums and IP addresses."""

    def to_json_value(part: object) -> object:
        """Converts a dataclass, enum or IP address to a value that JSON can represent."""
        if is_dataclass(part):
            return {field.name: getattr(part, field.name) for field in fields(part)}
        if isinstance(part, Enum):
            return part.value
        if isinstance(part, (IPv4Address, IPv6Address)):
            return str(part)
        raise TypeError(f"{type(part)} cannot be sent to or from a node")

    return json.dumps(value, default=to_json_value)


def result_in(message: str, kind: Any) -> Any:
    """Returns the result in a node's JSON message as the type `kind`, or raises the error in the message."""
    try:
        parsed = checked(json.loads(message), dict)
        if "error" in parsed:
            raise CallFailedError(decode(parsed["error"], str))
        return decode(parsed["result"], kind)
    except (ValueError, TypeError, KeyError, RecursionError, OverflowError) as error:
        raise NodeError("the node's response is malformed") from error


def decode(value: Any, kind: Any, is_trusted: bool = False) -> Any:
    """Converts a JSON value to the type `kind`, and raises an error if the value does not fit. Unless the
    value is trusted, strings are truncated and made printable."""

    def decode_part(item: Any, item_kind: Any) -> Any:
        return decode(item, item_kind, is_trusted)

    origin = get_origin(kind)
    type_arguments = get_args(kind)
    if IPv4Address in type_arguments:
        # An IPv6 address may end in any text.
        return ip_address(decode_part(value, str).partition("%")[0])
    if origin is Union:
        return None if value is None else decode_part(value, type_arguments[0])
    if origin in (list, tuple, abc.Sequence):
        return (tuple if origin is tuple else list)(
            decode_part(item, type_arguments[0]) for item in checked(value, list)
        )
    if origin in (dict, abc.Mapping):
        return {
            decode_part(key, str): decode_part(item, type_arguments[1])
            for key, item in checked(value, dict).items()
        }

    if issubclass(kind, Enum):
        return kind(value)
    if hasattr(kind, "__dataclass_fields__"):
        # A node with newer scripts may report further fields.
        field_names = checked(value, dict).keys() & hints_of(kind).keys()
        return kind(**{name: decode_part(value[name], hints_of(kind)[name]) for name in field_names})
    if kind is str and not is_trusted:
        return printable(checked(value, str)[:LONGEST_TEXT])
    return checked(float(value) if kind is float and type(value) is int else value, kind)


def checked(value: Any, kind: type) -> Any:
    if type(value) is not kind or (isinstance(value, (int, float)) and not math.isfinite(value)):
        raise ValueError(f"expected {kind}")
    return value


class Messages:
    """Joins the parts that `run_call` prints."""

    def __init__(self) -> None:
        self.begun = ""
        # The last line that is no message, such as the end of a traceback.
        self.noise = ""

    def add(self, line: str) -> Optional[str]:
        """Reads one line of a task's log, and returns the whole message if the line is its last part.

        A part begins with the character PART or LAST_PART. Any other line is saved in `noise`, for error
        messages."""
        if not line.startswith((PART, LAST_PART)):
            self.noise = printable(line.strip()[:200]) or self.noise
            return None

        message = self.begun + line[1:].rstrip("\n")
        if len(message) > MOST_BYTES:
            raise NodeError("the node's response is too long")
        self.begun = message if line.startswith(PART) else ""
        return None if line.startswith(PART) else message
