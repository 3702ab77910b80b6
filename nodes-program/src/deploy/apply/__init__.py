"""Carries out a plan. Code that changes a stack, monitors its tasks or rolls it back belongs here."""
