"""Keeps the logs that Docker deletes, for `logRetention`.

`keeper` gives each log file a second name, as a hard link. That costs no space, and a file with one name left
is exactly one that Docker has deleted. `store` then compresses it, and keeps it within the limits.
"""
