"""The image store takes only what matches its hashes, and serves only by valid names."""

import base64
import gzip
import hashlib
import io
import json
import os
import threading
import time
import tracemalloc
from http.client import HTTPConnection
from http.server import HTTPServer
from pathlib import Path
from types import SimpleNamespace

import pytest

from images import PREFIX, StoreError, peers, receive, serve, store, sync, usage

NAME = "shop:0123456789abcdef"


@pytest.fixture(autouse=True)
def root(tmp_path, monkeypatch):
    for folder in ("blobs", "names", "partial"):
        (tmp_path / folder).mkdir()
    monkeypatch.setattr(store, "ROOT", tmp_path)
    monkeypatch.setattr(store.shutil, "disk_usage", lambda _: SimpleNamespace(free=2**40))
    monkeypatch.setattr(receive.signal, "alarm", lambda _: 0)
    monkeypatch.setattr(peers, "other_managers", list)
    return tmp_path


def digest(content):
    return f"sha256:{hashlib.sha256(content).hexdigest()}"


def send(content, change=lambda packed: packed, diff_id=None):
    packed = gzip.compress(content, mtime=0)
    receive.Upload(io.BytesIO(change(packed))).layer(diff_id or digest(content), digest(packed), len(packed))


def upload(name, *layers):
    for layer in layers:
        send(layer)
    config = json.dumps({"rootfs": {"diff_ids": list(map(digest, layers))}})
    receive.Upload(None).image(name, base64.b64encode(config.encode()))
    return store.digest_of(name)


@pytest.mark.parametrize("fault", [{"change": lambda packed: packed[::-1]}, {"diff_id": digest(b"other")}])
def test_a_layer_with_a_wrong_hash_gets_no_name(root, fault):
    with pytest.raises(StoreError):
        send(b"layer", **fault)
    assert os.listdir(root / "names") == []
    assert store.has_image(upload(NAME, b"layer"))


def test_an_interrupted_layer_resumes(capsys):
    with pytest.raises(StoreError, match="closed"):
        send(b"layer", lambda packed: packed[:7])
    send(b"layer", lambda packed: packed[7:])
    assert capsys.readouterr().out.splitlines() == ['{"offset": 0}', '{"offset": 7}']
    assert store.digest_of(digest(b"layer"))


@pytest.mark.parametrize("name", ["../blobs/x", "/etc/passwd", f"{NAME}\n", "shop:latest", digest(b"")])
def test_an_invalid_name_is_refused(name):
    with pytest.raises(StoreError, match="not a valid name"):
        upload(name)


def test_a_layer_that_would_fill_the_disk_when_unpacked_is_refused_each_time(monkeypatch):
    monkeypatch.setattr(store.shutil, "disk_usage", lambda _: SimpleNamespace(free=store.SPARE_BYTES + 10**6))
    for _ in range(2):
        with pytest.raises(StoreError, match="MiB free"):
            upload(NAME, bytes(10**7))
        assert store.digest_of(NAME) is None


def test_memory_does_not_grow_with_a_layer():
    content = bytes(64 * 2**20)
    packed = gzip.compress(content, compresslevel=0)
    source = io.BytesIO(packed)
    tracemalloc.start()
    receive.Upload(source).layer(digest(content), digest(packed), len(packed))
    peak = tracemalloc.get_traced_memory()[1]
    tracemalloc.stop()
    assert peak < 8 * 2**20


def test_the_clean_up_keeps_what_is_used_or_new_and_shared_layers(root, monkeypatch):
    old, previous, live = (upload(f"shop:{i:016}", b"base", bytes([i])) for i in range(3))
    for blob in (root / "blobs").iterdir():
        os.utime(blob, (0, 0))
    new = upload(NAME, b"new")
    service = {
        key: {"TaskTemplate": {"ContainerSpec": {"Image": f"{PREFIX}shop:{i:016}@{image}"}}}
        for key, i, image in (("PreviousSpec", 1, previous), ("Spec", 2, live))
    }
    monkeypatch.setattr(usage, "ask", lambda _, path, **__: [service] if path == "/services" else [])
    monkeypatch.setattr(usage, "protected_images", lambda _: {f"{PREFIX}shop:{0:016}@{old}"})
    assert old in {image.digest for image in usage.images_in_use(with_previous=True)}
    monkeypatch.setattr(usage, "protected_images", lambda _: set())
    sync.sync("manager-0")
    assert [store.has_image(image) for image in (old, previous, live, new)] == [False, True, True, True]
    assert store.digest_of(digest(bytes([0]))) is None


def test_nothing_is_deleted_during_a_deployment():
    image = upload(NAME, b"layer")
    store.keep_files("stack shop")
    store.delete_unused(since=time.time() + 100)
    assert store.has_image(image)


@pytest.mark.parametrize(
    ("handler", "request_line", "status"),
    [
        (serve.EngineHandler, "GET /v2/shop/manifests/0123456789abcdef", 200),
        (serve.EngineHandler, "HEAD /v2/shop/manifests/{image}", 200),
        (serve.EngineHandler, "GET /v2/shop/blobs/../names/{name}", 404),
        (serve.EngineHandler, "GET /v2/_catalog", 404),
        (serve.EngineHandler, "PUT /v2/shop/manifests/{image}", 501),
        (serve.MemberHandler, "GET /blobs/{image}", 200),
        (serve.MemberHandler, "GET /v2/shop/manifests/0123456789abcdef", 404),
        (serve.MemberHandler, "GET /blobs/{name}", 404),
        (serve.MemberHandler, "DELETE /blobs/{image}", 501),
    ],
)
def test_http_is_read_only_and_other_nodes_need_a_digest(handler, request_line, status):
    with HTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.handle_request, daemon=True).start()
        connection = HTTPConnection(*server.server_address, timeout=60)
        connection.request(*request_line.format(image=upload(NAME, b"layer"), name=NAME).split())
        assert connection.getresponse().status == status


def test_two_stacks_upload_the_same_layer_at_once(monkeypatch):
    other = "blog:0123456789abcdef"
    read_text = Path.read_text

    def read_after_other_upload(file, *args, **kwargs):
        """Lets the other stack finish its image just before this upload reads the layer's size."""
        if file.suffix == ".size":
            monkeypatch.setattr(Path, "read_text", read_text)
            upload(other, b"shared")
        return read_text(file, *args, **kwargs)

    monkeypatch.setattr(Path, "read_text", read_after_other_upload)

    assert store.has_image(upload(NAME, b"shared"))
    assert store.has_image(store.digest_of(other))
