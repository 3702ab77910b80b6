"""Reads an image's config from a registry on loopback that works like Docker Hub: with a token service, an
index of platforms, and blobs that redirect to a storage service."""

import json
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest

from deploy.inspect import registry

LOGIN = {"username": "me", "password": "secret"}
DOCUMENTS = {
    "manifests/sha256:index": {
        "manifests": [
            {"digest": "sha256:attestation", "platform": {"os": "unknown"}},
            {"digest": "sha256:arm", "platform": {"os": "linux", "architecture": "arm64"}},
            {"digest": "sha256:amd", "platform": {"os": "linux", "architecture": "amd64"}},
        ]
    },
    "manifests/sha256:amd": {"config": {"digest": "sha256:config"}},
}


class Registry(BaseHTTPRequestHandler):
    def do_GET(self):
        authorization, path = self.headers.get("Authorization"), self.path.removeprefix("/v2/team/db/")
        if path.startswith("/token?"):
            is_valid = authorization == "Basic bWU6c2VjcmV0" and "scope=repository" in path
            self.reply(200 if is_valid else 401, {"token": "t"})
        elif path == "/storage":
            self.reply(400 if authorization else 200, {"config": {"Volumes": {"/data": {}}}})
        elif authorization != "Bearer t":
            challenge = f'Bearer realm="http://{self.headers["Host"]}/token",scope="repository:team/db:pull"'
            self.reply(401, {}, {"WWW-Authenticate": challenge})
        elif path == "blobs/sha256:config":
            self.reply(307, {}, {"Location": "/storage"})
        else:
            self.reply(200 if path in DOCUMENTS else 404, DOCUMENTS.get(path))

    def reply(self, status, body, headers=None):
        self.send_response(status)
        for name, value in (headers or {}).items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())


@pytest.fixture
def host(monkeypatch):
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    monkeypatch.setattr(
        registry, "ask", lambda *_: {"RegistryConfig": {"InsecureRegistryCIDRs": ["127.0.0.0/8"]}}
    )
    with HTTPServer(("127.0.0.1", 0), Registry) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield f"127.0.0.1:{server.server_port}"
        server.shutdown()


def test_the_config_is_read_and_the_storage_gets_no_login(host):
    assert registry.read_image_config(f"{host}/team/db:1@sha256:index", LOGIN) == {"Volumes": {"/data": {}}}


@pytest.mark.parametrize(("digest", "login", "status"), [("index", {}, "401"), ("other", LOGIN, "404")])
def test_a_refusal_has_the_registrys_response(host, digest, login, status):
    with pytest.raises(registry.RegistryError, match=status):
        registry.read_image_config(f"{host}/team/db@sha256:{digest}", login)
