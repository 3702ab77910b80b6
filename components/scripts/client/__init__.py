"""Reads the swarm into the values of `model`, and updates services, through a manager's engine."""
