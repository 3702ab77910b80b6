"""Prints the progress and the errors of a deployment, without secrets."""

import base64
import re
import threading
from contextlib import suppress
from typing import NoReturn

from deploy.messages import framed
from deploy.model.request import Request
from shared.progress import fail, say

# The minimum length of a secret that is masked. Shorter values, such as "1" or "on", occur in almost every
# message.
SHORTEST_SECRET = 4

# Checks warn from several threads.
printing = threading.RLock()


class Console:
    def __init__(self, request: Request, knows_secrets: bool = True) -> None:
        """Builds the pattern that matches each line of the request's secrets, longest first."""
        # Without all secrets to mask, messages must quote no logs and no commands.
        self.knows_secrets = knows_secrets
        self.stack = request.name
        self.who = f"stack {request.name}"
        self.setting = request.setting
        values = [
            *(set(request.hidden) - set(request.plain)),
            *(login["password"] for login in request.registries),
            *(
                base64.b64decode(data).decode(errors="replace")
                for data in request.contents["secrets"].values()
            ),
        ]
        lines = {line.strip() for value in values for line in value.splitlines()}
        secrets = sorted((line for line in lines if len(line) >= SHORTEST_SECRET), key=len, reverse=True)
        self.pattern = "|".join(map(re.escape, secrets))

    def mask(self, text: str) -> str:
        return re.sub(self.pattern, "[secret]", text) if self.pattern else text

    def say(self, text: str) -> None:
        """Prints a progress message. If `pulumi up` was interrupted, the message is dropped and the
        deployment continues."""
        with printing, suppress(BrokenPipeError):
            say(self.who, framed(text, self.mask))

    def warn(self, text: str) -> None:
        """Prints a warning. components/swarm/commands/result.ts finds these lines, and shows them as Pulumi
        warnings."""
        self.say(f"warning: {text}")

    def fail(self, text: str) -> NoReturn:
        fail(self.who, self.mask(text))
