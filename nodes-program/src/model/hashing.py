"""The hash function for labels and names. Running services already carry these hashes, so the function must
never change."""

import hashlib
import json

HASH_LENGTH = 12


def hash_of(value: object) -> str:
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()[:HASH_LENGTH]
