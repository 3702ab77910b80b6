"""Reads the planner's inputs from the swarm and from the registries."""
