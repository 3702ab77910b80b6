"""Overwrites a part of a file, or of each file in a folder, with random bytes.

Arguments: the path, and the seed.
"""

import random
import sys
from pathlib import Path

MIN_BYTES = 16


def corrupt(file: Path, generator: random.Random) -> None:
    # A Raft log is allocated in advance, and Docker does not read the zeros at its end.
    used = len(file.read_bytes().rstrip(b"\0"))
    count = max(MIN_BYTES, used // 4)
    with file.open("r+b") as content:
        content.seek(int(generator.random() * max(0, used - count)))
        content.write(generator.randbytes(count))


def main(path: Path, seed: str) -> None:
    generator = random.Random(seed)
    for file in [path, *sorted(path.rglob("*"))]:
        if file.is_file():
            corrupt(file, generator)


main(Path(sys.argv[1]), sys.argv[2])
