"""The format of a deployment's messages, which components/common/messages.ts describes and reads."""

from collections.abc import Callable

from shared.progress import kind_prefix


def framed(message: str, mask: Callable[[str], str]) -> str:
    """Masks the text of a message, and indents the lines after the first. The kind is never masked, although
    an env file may have a value such as `warning`."""
    prefix = kind_prefix(message)
    first, *rest = mask(message.removeprefix(prefix)).split("\n")
    further = [line if line.startswith(" ") else f"  {line}" for line in rest if line.strip()]

    return "\n".join([prefix + first, *further])
