"""Tracks which node has each volume or host path, and pins services to the nodes that have their data.

Code that reads or writes this information belongs here. The rules that need no I/O are in `model`.
"""
