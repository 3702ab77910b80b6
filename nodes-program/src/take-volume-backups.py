"""Backs up this node's volumes: see backups/main.py."""

from backups.main import main

main()
