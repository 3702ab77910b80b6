"""Checks what runs."""
