"""Decides what a deployment does. Nothing here does I/O or changes its arguments. Start at planner.py."""
