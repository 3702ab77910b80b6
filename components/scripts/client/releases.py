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
from model.releases import ReleaseRecord, ServiceRecord, Settings, Summary, Version
from shared.engine import Json
from shared.progress import retry
from shared.releases import PROTECTED_RECORDS, label_of, record_configs
from shared.service_labels import RELEASE_LABEL, STACK_LABEL

KEPT_RECORDS = 50

Part = TypeVar("Part", ServiceRecord, Settings, Summary, Version)


def read_releases(who: str, stack: str) -> list[ReleaseRecord]:
    """Returns the records, oldest first. The last one is live."""
    return [parse_record(config) for config in record_configs(who).get(stack, [])]


def parse_record(config: Json) -> ReleaseRecord:
    body = json.loads(zlib.decompress(base64.b64decode(config["Spec"]["Data"])))
    services = {
        name: parse(ServiceRecord, {**service, "version": parse(Version, service["version"])})
        for name, service in body["services"].items()
    }
    return ReleaseRecord(
        parse(Summary, label_of(config)), parse(Settings, body["settings"]), services, body["steps"]
    )


def parse(kind: type[Part], values: Json) -> Part:
    return kind(**{field.name: values[field.name] for field in fields(kind) if field.name in values})


def write_release(who: str, stack: str, record: ReleaseRecord) -> None:
    body = asdict(record)
    label = {key: value for key, value in body.pop("summary").items() if value is not None}
    label["images"] = sorted({service.version.image for service in record.services.values()})
    labels = {STACK_LABEL: stack, RELEASE_LABEL: json.dumps(label)}
    # The name of a config must end with a letter or a digit.
    name = f"release-{record.summary.number}-{stack}{'' if stack[-1].isalnum() else '.stack'}"

    def attempt() -> None:
        if not find_config(name):
            create_config(name, zlib.compress(json.dumps(body).encode()), labels)
        for config in record_configs(who).get(stack, [])[:-KEPT_RECORDS]:
            remove("configs", config["ID"])

    retry(who, attempt)


def protected_configs(who: str, stack: str) -> set[str]:
    """Returns the names of the configs that a rollback may need."""
    records = map(parse_record, record_configs(who).get(stack, [])[-PROTECTED_RECORDS:])
    services = (service for record in records for service in record.services.values())
    return {str(config["ConfigName"]) for service in services for config in service.version.configs}


def timestamp() -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
