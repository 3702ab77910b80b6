"""Checks that the services and routes that run in the swarm are working as planned."""
