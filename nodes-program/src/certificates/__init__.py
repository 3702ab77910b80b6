"""Looks after the certificates of a proxy without a load balancer, which orders them itself.

Traefik retries a missing certificate only when its configuration changes, and a renewal only at its start and
once a day. `schedule` decides when to help it, and `retry` does so. `store` reads and writes Traefik's file.
"""
