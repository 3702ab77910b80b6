"""Keeps services running when a node is drained: prepare.py acts before the drain, and tasks.py after it."""
