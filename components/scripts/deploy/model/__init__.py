"""Immutable values that describe the request and the swarm."""
