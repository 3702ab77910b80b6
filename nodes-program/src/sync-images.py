"""Runs on every manager of a cluster with `imageStore`: each minute, and when another manager asks."""

from images.sync import sync
from shared.progress import run_step

run_step(sync)
