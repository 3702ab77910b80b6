"""Remembers which backups have failed, so that the timer of first backups repeats them.

Data is listed before its backup begins, and is struck off afterwards. So a backup that was killed is repeated
too. The journal cannot hold this list, because earlier versions refuse a journal with unknown fields.
"""

import json
import time
from collections.abc import Collection
from dataclasses import asdict, dataclass, field

from backups.journal import FOLDER, Journal, save_json, try_lock_journal
from backups.ownership import UNFINISHED_SET_UP

FILE = FOLDER / "volume-backups-retries.json"
# The seconds before each repetition. After the last, the data waits for its next scheduled backup.
DELAYS = (600, 900, 1800)
# Stands for all data, until a run has read the plan.
ALL = "*"


@dataclass
class Retries:
    # The keys of the data whose backup has yet to succeed.
    keys: list[str] = field(default_factory=list)
    # How many repetitions have begun.
    count: int = 0
    saved_at: float = 0

    @staticmethod
    def load() -> "Retries":
        return Retries(**json.loads(FILE.read_text())) if FILE.exists() else Retries()

    @property
    def is_due(self) -> bool:
        return (
            bool(self.keys) and self.count < len(DELAYS) and time.time() >= self.saved_at + DELAYS[self.count]
        )

    def save(self, keys: Collection[str]) -> None:
        self.keys, self.saved_at = sorted(keys), time.time()
        save_json(FILE, asdict(self))


def note_refused_writes(reason: str) -> None:
    """Records that this node was set up although the bucket refuses writes. `status` and the alerts report
    that until a backup has been able to write."""
    save_json(UNFINISHED_SET_UP, reason)
    # A backup that is running reports the refusal itself.
    if try_lock_journal(may_wait=False):
        journal = Journal.load()
        journal.unreported = reason
        journal.save()
        Retries().save([ALL])
