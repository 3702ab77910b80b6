"""Finds the problems of a running swarm, on a manager. swarm.py runs all checks. They change nothing."""
