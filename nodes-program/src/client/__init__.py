"""Reads Docker's objects into the types of `model`, updates services, and reads this host's timers.

Code that has to run a function on another node belongs in `nodes` or above.
"""
