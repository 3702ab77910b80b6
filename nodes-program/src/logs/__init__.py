"""Keeps the logs that Docker deletes, for `logRetention`.

`keeper` gives each log file a second name, as a hard link. That costs no space, and a file with one name left
is exactly one that Docker has deleted. `store` then compresses it, and keeps it within the limits.

Hard links need no restart of the engine. The log driver journald is no alternative: all containers would
share one limit on rate and size, so a noisy service would displace a quiet service.
"""
