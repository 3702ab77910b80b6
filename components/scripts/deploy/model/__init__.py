"""Immutable values that describe the request."""
