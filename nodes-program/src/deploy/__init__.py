"""Deploys a compose file to a swarm. Start at main.py.

A deployment has four steps, each of which is a package:

inspect  reads the swarm and the registries into the typed values of `model`, and changes no stack.
plan     is a pure function from the request and those values to operations, warnings and refusals.
apply    carries the operations out in stages, monitors the tasks, and rolls back after a failure.
verify   checks the running services. The command `status` uses the same checks.

prepare.py runs the first two steps, and deployment.py runs the last two.
"""
