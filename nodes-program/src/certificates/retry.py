"""Makes the proxy on this manager order its missing certificates, and renew those that are running out."""

import fcntl
import json
import os
import pwd
import subprocess
import time
from collections.abc import Collection, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import Optional

from certificates.schedule import Missing, Schedule, is_nearly_expired
from certificates.store import FOLDER, DamagedStoreError, read_store, write_privately
from checks.proxy import Proxy, addresses_of
from client.containers import list_containers
from client.inspect import list_objects
from client.update import update_service
from model.service import UpdateState
from model.spec import ServiceSpec
from model.traefik import hosts_in_rules
from shared.engine import Json
from shared.locks import DEPLOYING, try_lock
from shared.progress import say, wait_until
from shared.service_labels import INGRESS_LABEL, RETRY_LABEL

STATE = Path(os.environ.get("CERTIFICATE_RETRIES", "/var/lib/digitalocean-swarm/certificate-retries.json"))
# The default of `letsEncrypt.retrySeconds`.
RETRY_SECONDS = 720
# A proxy that is younger than this may still be renewing its certificates.
RENEWAL_SECONDS = 120
RESTART_SECONDS = 30
EXEC_SECONDS = 20
LOOKUPS_AT_A_TIME = 32

FAILURES = (DamagedStoreError, OSError, subprocess.SubprocessError)


@dataclass(frozen=True)
class LocalProxy:
    """A proxy without a load balancer whose container runs on this node."""

    spec: ServiceSpec
    is_updating: bool
    container_id: str
    started_at: float
    volume: Path


def find_ingress(node: str) -> Optional[Json]:
    return next(iter(list_objects(node, "services", label=[INGRESS_LABEL])), None)


def local_proxy(service: Json) -> Optional[LocalProxy]:
    spec = ServiceSpec(service["Spec"])
    if not Proxy(spec).is_direct:
        return None

    update = UpdateState((service.get("UpdateStatus") or {}).get("State", ""))
    for container in list_containers(f"com.docker.swarm.service.id={service['ID']}"):
        for mount in container["Mounts"]:
            if mount["Destination"] == FOLDER:
                volume = Path(mount["Source"])
                return LocalProxy(spec, not update.is_over, container["Id"], container["Created"], volume)
    return None


def retry_certificates(node: str, proxy: LocalProxy, is_deployment: bool) -> bool:
    """Does what the schedule asks for. A deployment retries missing certificates whatever the schedule says.
    Returns whether the proxy has just been restarted for a renewal."""
    hosts = {
        host
        for service in list_objects(node, "services")
        for host in hosts_in_rules(ServiceSpec(service["Spec"]))
    }
    with locked_schedule() as last:
        now = time.time()
        _, expiries = read_store(proxy.volume)
        missing = hosts - expiries.keys()
        expiring = {host for host in hosts - missing if is_nearly_expired(expiries[host], now)}
        leading_here = names_leading_to(Proxy(proxy.spec).address, missing | expiring)

        schedule = last.observe(missing, leading_here, now)
        first_pause = int(proxy.spec.label(RETRY_LABEL) or RETRY_SECONDS)
        if missing and (is_deployment or schedule.is_retry_due(first_pause, now)):
            # Saved first, so that a full disk cannot lead to an order each minute.
            schedule = replace(schedule, retried_at=now)
            save(schedule)
            say(node, f"the proxy orders the certificates of {', '.join(sorted(missing))} again")
            change_configuration(proxy)
        elif schedule != last:
            save(schedule)

        renewable = sorted(expiring & leading_here)
        is_settled = not proxy.is_updating and (is_deployment or now - proxy.started_at > RENEWAL_SECONDS)
        if renewable and is_settled and schedule.may_restart(now):
            with without_deployments() as is_alone:
                if is_alone:
                    # Saved first, so that an interruption cannot lead to a second restart.
                    schedule = replace(schedule, restarted_at=now)
                    save(schedule)
                    restart(node, proxy, renewable)
        return now - schedule.restarted_at < RENEWAL_SECONDS


def names_leading_to(address: str, names: Collection[str]) -> set[str]:
    with ThreadPoolExecutor(LOOKUPS_AT_A_TIME) as pool:
        return {name for name, found in zip(names, pool.map(addresses_of, names)) if address in found}


def change_configuration(proxy: LocalProxy) -> None:
    """Gives Traefik a new middleware that nothing uses. Traefik then orders every missing certificate."""
    middleware = json.dumps({"http": {"middlewares": {f"at-{time.time_ns()}": {"compress": {}}}}})
    command = ["docker", "exec", proxy.container_id, "sh", "-c", 'echo "$0" >/dynamic/retry.yaml', middleware]
    result = subprocess.run(command, capture_output=True, text=True, timeout=EXEC_SECONDS, check=False)
    if result.returncode != 0:
        raise OSError(f"the proxy's shell has failed: {(result.stderr or result.stdout).strip()}")


def restart(node: str, proxy: LocalProxy, hosts: list[str]) -> None:
    say(node, f"note: restarting the proxy, to renew the certificate of {', '.join(hosts)}")
    update_service(node, proxy.spec.name, ServiceSpec.forced)

    def serves_again() -> bool:
        service = find_ingress(node)
        successor = service and local_proxy(service)
        is_new = successor and successor.container_id != proxy.container_id
        return bool(is_new and Proxy(proxy.spec).certificate(hosts[0]))

    wait_until(node, RESTART_SECONDS, "the proxy to restart", serves_again)


@contextmanager
def without_deployments() -> Iterator[bool]:
    """Keeps deployments from starting, and yields whether none is running. A deployment requests its URLs,
    and would be rolled back if the proxy were restarting. The lock is in the SSH user's home folder."""
    with ExitStack() as files:
        locks = {Path(user.pw_dir, "swarm-stacks", DEPLOYING).resolve() for user in pwd.getpwall()}
        opened = [files.enter_context(lock.open("rb")) for lock in locks if os.path.isfile(lock)]
        yield all(try_lock(file.fileno()) for file in opened)


@contextmanager
def locked_schedule() -> Iterator[Schedule]:
    """Yields the saved schedule. The timer and the deployments of several stacks take turns, and each of
    them has a time limit."""
    STATE.parent.mkdir(parents=True, exist_ok=True)
    with STATE.with_suffix(".lock").open("ab") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        schedule = Schedule()
        # Without its file, the schedule only starts again.
        with suppress(FileNotFoundError, ValueError):
            saved = json.loads(STATE.read_bytes())
            missing = {name: Missing(**entry) for name, entry in saved["missing"].items()}
            schedule = Schedule(missing, saved["retried_at"], saved["restarted_at"])
        yield schedule


def save(schedule: Schedule) -> None:
    write_privately(STATE, json.dumps(asdict(schedule)))
