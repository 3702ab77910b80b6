"""The lowest layer: the connection to Docker Engine, progress messages, label names and swarm membership.

Code belongs here if several packages or entry scripts need it, and it imports no other package.
"""
