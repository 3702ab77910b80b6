"""Reads what the planner needs to know."""
