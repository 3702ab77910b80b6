"""Immutable values that describe a swarm, and the rules that all operations share. Nothing here does I/O.

Is this data?               mounts.py, and records.py for the copies on a node
Does it fit on that node?   constraints.py and capacity.py
Is it healthy?              health.py
Is it a one-off?            one_offs.py
May it be stopped?          one_offs.py for a task, and quorum.py for a manager
"""
