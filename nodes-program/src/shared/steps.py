"""Runs independent steps, so that the failure of one step does not stop the others."""

import traceback
from collections.abc import Callable
from dataclasses import dataclass

from shared.engine import EngineError
from shared.progress import say


@dataclass
class Steps:
    who: str
    has_failed: bool = False

    def run(self, what: str, step: Callable[[], object], only_warns: bool = False) -> bool:
        """Runs a step, reports any failure, and returns whether the step has succeeded.

        what: completes the sentence "could not ...".
        only_warns: whether an error of the engine or the disk is a warning, and leaves `has_failed` alone."""
        try:
            step()
        except (EngineError, OSError) as error:
            say(self.who, f"{'warning' if only_warns else 'error'}: could not {what}: {error}")
            self.has_failed |= not only_warns
        except SystemExit:
            # The step has called `fail`, which has printed the reason.
            self.has_failed = True
        except Exception:
            say(self.who, f"error: could not {what}:\n{traceback.format_exc().rstrip()}")
            self.has_failed = True
        else:
            return True
        return False
