"""Reads the planner's inputs from the swarm and from the registries, and what a plan would do to files."""
