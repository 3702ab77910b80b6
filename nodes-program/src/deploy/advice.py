"""Limits advice that needs no action to the deployments in which its subject changes. The text names its
subject, so another subject gives another text. components/last-state/advice.ts does the same for previews."""

import hashlib
from pathlib import Path

from deploy.console import Console
from deploy.plan.operations import Plan, PlanWarning

# In the stack's folder. A new manager lacks the file, and gives the advice once more.
GIVEN_ADVICE = Path("given-advice")


def hash_of(warning: PlanWarning) -> str:
    return hashlib.sha256(warning.text.encode()).hexdigest()


def warnings_to_print(plan: Plan) -> list[PlanWarning]:
    """Returns the plan's warnings, without the advice that the last successful deployment had too."""
    given = GIVEN_ADVICE.read_text().split() if GIVEN_ADVICE.is_file() else []
    return [warning for warning in plan.warnings if not (warning.is_advice and hash_of(warning) in given)]


def record_advice(console: Console, plan: Plan) -> None:
    """Stores the advice of a deployment that has succeeded."""
    hashes = [hash_of(warning) for warning in plan.warnings if warning.is_advice]
    try:
        if hashes:
            GIVEN_ADVICE.write_text("\n".join(hashes))
        else:
            GIVEN_ADVICE.unlink(missing_ok=True)
    except OSError as error:
        console.say(f"the next deployment may repeat this one's warnings: {error}")
