"""Reads and writes the records of a stack's releases. They have the stack's label, and are removed with it.

The CLI and the deployments may be of different versions, so a reader ignores unknown fields.
"""

import base64
import json
import time
import zlib
from dataclasses import asdict, fields
from typing import TypeVar

from client.state import create_config, find_config, remove
from model.hashing import hash_of
from release.index import label_of, protected_records, record_configs
from release.legacy import with_derived_hold
from release.parts import without_tag
from release.record import Hold, ReleaseRecord, ServiceRecord, Settings, Summary, Version, Versions
from shared.engine import Json
from shared.progress import retry
from shared.service_labels import RELEASE_LABEL, STACK_LABEL

KEPT_RECORDS = 50

Part = TypeVar("Part", ServiceRecord, Settings, Summary, Version)


def read_releases(who: str, stack: str) -> list[ReleaseRecord]:
    """Returns a stack's stored releases, oldest first. The last release is live."""
    records = {
        record.summary.number: record for record in map(parse_record, record_configs(who).get(stack, []))
    }
    return [with_derived_hold(record, records) for record in records.values()]


def parse_record(config: Json) -> ReleaseRecord:
    """Decodes a release from the swarm config that stores it."""
    body = json.loads(zlib.decompress(base64.b64decode(config["Spec"]["Data"])))
    services = {
        name: parse(ServiceRecord, {**service, "version": parse(Version, service["version"])})
        for name, service in body["services"].items()
    }
    hold = body.get("hold", asdict(Hold()))
    return ReleaseRecord(
        parse(Summary, label_of(config)),
        parse(Settings, body["settings"]),
        services,
        body["steps"],
        Hold(
            parse_versions(hold["rejected"]),
            parse_versions(hold["interrupted"]),
            hold["steps"],
            hold["step_codes"],
            hold["redeploy"],
        ),
        body.get("step_codes", ()),
    )


def parse_versions(versions: Json) -> Versions:
    return {name: parse(Version, version) for name, version in versions.items()}


def parse(kind: type[Part], values: Json) -> Part:
    return kind(**{field.name: values[field.name] for field in fields(kind) if field.name in values})


def write_release(who: str, stack: str, record: ReleaseRecord) -> None:
    """Stores a release as a swarm config, and removes all but the stack's newest KEPT_RECORDS releases.

    The summary and the images go into a label, so that releases can be listed without decoding their data.
    The label's hashes let the cleanup tell which releases have the same images and configs."""
    body = asdict(record)
    label = {key: value for key, value in body.pop("summary").items() if value is not None}
    versions = [version for _, version in sorted(record.versions.items())]
    images = sorted({version.source or without_tag(version.image) for version in versions})
    label["images"] = sorted({version.image for version in record.needed_versions})
    label["imagesHash"] = hash_of(images)
    label["versionHash"] = hash_of([images, [version.configs for version in versions]])

    labels = {STACK_LABEL: stack, RELEASE_LABEL: json.dumps(label)}
    name = config_name(f"release-{record.summary.number}", stack)

    def create_and_prune() -> None:
        """Creates the release's config if it is missing, and removes the configs of the oldest releases."""
        if not find_config(name):
            create_config(name, zlib.compress(json.dumps(body).encode()), labels)
        for config in record_configs(who).get(stack, [])[:-KEPT_RECORDS]:
            remove("configs", config["ID"])

    retry(who, create_and_prune)


def config_name(prefix: str, stack: str) -> str:
    """Returns the name for a stack's config. Docker requires that it ends with a letter or a digit."""
    return f"{prefix}-{stack}{'' if stack[-1].isalnum() else '.stack'}"


def protected_configs(who: str, stack: str) -> set[str]:
    """Returns the names of the configs that a rollback may need."""
    records = map(parse_record, protected_records(record_configs(who).get(stack, [])))
    versions = (version for record in records for version in record.needed_versions)
    return {str(config["ConfigName"]) for version in versions for config in version.configs}


def timestamp() -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
