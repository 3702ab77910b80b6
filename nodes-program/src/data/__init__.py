"""Tracks which node has each volume or host path, and pins services to the nodes that have their data.

Code that reads or writes this information belongs here. The rules that need no I/O are in `model`.

The location is a node label, because a node label survives its service and stack, and a replacement droplet
lacks it. Each join reports its host's volumes, and record-data.py corrects the labels before any deployment.
"""
