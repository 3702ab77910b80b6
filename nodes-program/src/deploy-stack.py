"""Deploys a stack: see deploy/main.py."""

from deploy.main import main

main()
