"""Reads the samples that `npm run keep-state` has made of what released commits store."""

import json
from pathlib import Path

import pytest

SAMPLES = Path(__file__).parents[3] / "tests" / "upgrade" / "samples"

for_each_commit = pytest.mark.parametrize(
    "commit", sorted(folder.name for folder in SAMPLES.iterdir() if folder.is_dir())
)


def sample(commit, file):
    return json.loads((SAMPLES / commit / file).read_text())


def samples_in(commit, folder):
    return [json.loads(file.read_text()) for file in sorted((SAMPLES / commit / folder).iterdir())]
