"""Reads the config of an image directly from its registry, because the Engine API cannot do that:
https://github.com/opencontainers/distribution-spec/blob/v1.1.0/spec.md#pull"""

import base64
import http.client
import json
import re
import socket
import ssl
from collections.abc import Mapping
from ipaddress import ip_address, ip_network
from pathlib import Path
from typing import Optional
from urllib.error import HTTPError
from urllib.parse import urlencode
from urllib.request import Request, urlopen

from deploy.model.logins import DOCKER_HUB, registry_of, server_key
from shared.engine import Json, ask

REQUEST_SECONDS = 10
MAX_RESPONSE_BYTES = 4 * 2**20
CERTIFICATES = Path("/etc/docker/certs.d")
MANIFEST_TYPES = (
    "application/vnd.oci.image.index.v1+json",
    "application/vnd.oci.image.manifest.v1+json",
    "application/vnd.docker.distribution.manifest.list.v2+json",
    "application/vnd.docker.distribution.manifest.v2+json",
)


class RegistryError(Exception):
    pass


def read_image_config(image: str, credentials: Mapping[str, str]) -> Json:
    """Downloads an image's config from its registry. `image` must include a digest."""
    host = registry_of(image)
    name, _, digest = image.removeprefix(f"{host}/").partition("@")
    repository = name.partition(":")[0]
    if server_key(host) == DOCKER_HUB:
        host = "registry-1.docker.io"
        repository = repository if "/" in repository else f"library/{repository}"

    failure: Optional[Exception] = None
    for scheme, context in connections_to(host):
        try:
            return Repository(f"{scheme}://{host}/v2/{repository}", context, credentials).config_of(digest)
        except (OSError, http.client.HTTPException, ValueError, KeyError, IndexError) as error:
            failure = error

    raise RegistryError(f"{host}: {failure}")


def connections_to(host: str) -> list[tuple[str, ssl.SSLContext]]:
    """Returns the ways to connect to a registry, trusting the same certificates as the engine. An insecure
    registry is tried with any certificate first, and then without TLS."""
    context = ssl.create_default_context()
    if is_insecure(host):
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        return [("https", context), ("http", context)]

    try:
        for file in (CERTIFICATES / host).glob("*.crt"):
            context.load_verify_locations(file)
    except OSError as error:
        raise RegistryError(f"{CERTIFICATES / host}: {error}") from error
    return [("https", context)]


def is_insecure(host: str) -> bool:
    """Returns whether the Docker engine is configured to treat a registry as insecure."""
    config = ask("GET", "/info").get("RegistryConfig") or {}
    if host in (config.get("IndexConfigs") or {}):
        return not config["IndexConfigs"][host]["Secure"]

    try:
        address = ip_address(socket.gethostbyname(host.partition(":")[0]))
    except OSError as error:
        raise RegistryError(f"{host}: {error}") from error
    return any(address in ip_network(cidr) for cidr in config.get("InsecureRegistryCIDRs") or [])


class Repository:
    def __init__(self, url: str, context: ssl.SSLContext, credentials: Mapping[str, str]) -> None:
        self.url = url
        self.context = context
        login = f"{credentials.get('username', '')}:{credentials.get('password', '')}"
        self.basic = f"Basic {base64.b64encode(login.encode()).decode()}" if "password" in credentials else ""
        self.authorization = ""

    def config_of(self, digest: str) -> Json:
        """Downloads an image's config. For a multi-platform image, prefers linux/amd64."""
        manifest = self.get(f"manifests/{digest}")
        if "manifests" in manifest:
            linux = [
                entry for entry in manifest["manifests"] if entry.get("platform", {}).get("os") == "linux"
            ]
            linux.sort(key=lambda entry: entry["platform"].get("architecture") != "amd64")
            manifest = self.get(f"manifests/{linux[0]['digest']}")
        return self.get(f"blobs/{manifest['config']['digest']}").get("config") or {}

    def get(self, path: str) -> Json:
        """Fetches a path of the repository, and authenticates if the registry responds with 401."""
        try:
            return self.fetch(f"{self.url}/{path}", self.authorization)
        except HTTPError as error:
            if error.code != 401 or self.authorization:
                raise
            self.authorization = self.authorization_for(error.headers.get("WWW-Authenticate", ""))
        return self.fetch(f"{self.url}/{path}", self.authorization)

    def authorization_for(self, challenge: str) -> str:
        """Returns the Authorization header for a registry's authentication challenge:
        https://distribution.github.io/distribution/spec/auth/token/"""
        if not challenge.lower().startswith("bearer"):
            return self.basic

        fields = dict(re.findall(r'(\w+)="([^"]*)"', challenge))
        realm = fields.pop("realm")
        if not realm.startswith(("https://", f"{self.url.partition(':')[0]}://")):
            raise ValueError(f"its token service, {realm}, does not use HTTPS")

        token = self.fetch(f"{realm}{'&' if '?' in realm else '?'}{urlencode(fields)}", self.basic)
        return f"Bearer {token.get('token') or token['access_token']}"

    def fetch(self, url: str, authorization: str) -> Json:
        """Sends a GET request to a registry, and returns the JSON object in the response."""
        # Cloudflare, which is in front of Docker Hub, refuses Python's default user agent.
        request = Request(
            url, headers={"User-Agent": "digitalocean-swarm", "Accept": ", ".join(MANIFEST_TYPES)}
        )
        if authorization:
            # Do not send the Authorization header after a redirect. Registries redirect blob requests to a
            # storage service, which must not receive the credentials.
            request.add_unredirected_header("Authorization", authorization)

        with urlopen(request, timeout=REQUEST_SECONDS, context=self.context) as response:
            body = json.loads(response.read(MAX_RESPONSE_BYTES))
        if not isinstance(body, dict):
            raise ValueError("the registry's response is not a JSON object")
        return body
