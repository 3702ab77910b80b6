"""Finds the problems of a running swarm, for `status`, alerts and deployments.

A check belongs here if it changes nothing and needs no deployment plan. Start reading at swarm.py.
"""
