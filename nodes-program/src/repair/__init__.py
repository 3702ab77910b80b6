"""Repairs a Docker engine that cannot start, or cannot create containers, because a file is damaged.

The repair makes no diagnosis. It renames some of the files that Docker can rebuild, and tries the engine. If
that does not help, it puts those files back. It never touches the swarm folder or a volume's data.
shared/engine-repair.sh decides whether a host may be repaired. Afterwards a manager checks with verify.py
that the node can start tasks.
"""


class RepairError(Exception):
    pass
