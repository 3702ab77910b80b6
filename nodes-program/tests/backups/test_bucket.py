"""How the nodes' S3 client explains errors, repeats requests and pages through listings."""

import io
import time
from unittest.mock import Mock

import pytest
from helpers.backup_node import serving
from helpers.s3_bucket import ACCESS_KEY_ID, BUCKET, Fault, S3Bucket

from backups import BackupError
from backups.bucket import SHORT_SECONDS, Bucket
from shared.storage import Storage
from shared.swarm_backups import newest_backup, put_backup


@pytest.fixture
def server():
    with serving(S3Bucket()) as server:
        server.storage = Storage(server.endpoint, "us-east-1", BUCKET, "shop", ACCESS_KEY_ID, "the secret")
        yield server


@pytest.fixture(autouse=True)
def pauses(monkeypatch):
    pauses = []
    monkeypatch.setattr(time, "sleep", pauses.append)
    return pauses


@pytest.mark.parametrize(
    ("status", "code", "advice", "is_repeated"),
    [
        (403, "InvalidAccessKeyId", "check `SETTING.accessKeyId`", False),
        (403, "SignatureDoesNotMatch", "check `SETTING.secretAccessKey`", False),
        (403, "AccessDenied", "storage limit", False),
        (403, "RequestTimeTooSkewed", "clock", False),
        (404, "NoSuchBucket", "`SETTING.endpoint` names the bucket's region", False),
        (507, "XMinioStorageFull", "is full", False),
        (400, "SomethingNew", "Check the bucket", False),
        (503, "SlowDown", "limits the rate", True),
        (429, "TooManyRequests", "limits the rate", True),
        (500, "InternalError", "status page", True),
    ],
)
def test_an_error_keeps_its_code_and_gets_its_advice(server, capsys, status, code, advice, is_repeated):
    server.faults.append(Fault(status=status, code=code))
    with pytest.raises(BackupError, match=rf"\({code}\)\. .*{advice.replace('SETTING', 'volumeBackups')}"):
        Bucket(server.storage).write("probe", {})
    assert (len(server.requests) > 1) == is_repeated

    with pytest.raises(SystemExit):
        newest_backup("n0", server.storage)
    error = capsys.readouterr().err.splitlines()[-1]
    assert code in error
    assert advice.replace("SETTING", "backup") in error


@pytest.mark.parametrize(
    ("limits", "least", "most"),
    [({"seconds": SHORT_SECONDS}, 7, 12), ({}, 60, 120), ({"throttled_seconds": 900}, 900, 960)],
)
def test_the_wait_for_a_throttled_bucket_is_bounded(server, monkeypatch, pauses, limits, least, most):
    monkeypatch.setattr("shared.s3.time", Mock(monotonic=lambda: 0, sleep=pauses.append))
    server.faults.append(Fault(status=503, code="SlowDown"))
    with pytest.raises(BackupError, match="SlowDown"):
        Bucket(server.storage, **limits).read("owner")
    assert least <= sum(pauses) <= most


def test_a_throttled_upload_of_the_swarms_state_is_sent_again(server, tmp_path):
    (tmp_path / "backup").write_text("the state")
    server.faults.append(Fault("PUT", status=503, code="SlowDown", times=3))
    put_backup("n0", server.storage, "shop/backup", str(tmp_path / "backup"))
    assert server.objects == {"shop/backup": b"the state"}


@pytest.mark.parametrize("prefix", ["shop", "R&D <1>"])
def test_every_listing_reaches_its_last_page(server, prefix):
    storage, keys = server.storage._replace(prefix=prefix), [f"here.volume.v{number}" for number in range(5)]
    server.page_size = 2
    server.objects |= {f"{prefix}/data/{key}/config": b"abc" for key in keys}
    server.objects |= {f"{prefix}/2026010{day}T000000Z.tar.gz.age": b"" for day in range(1, 6)}

    assert newest_backup("n0", storage) == f"{prefix}/20260105T000000Z.tar.gz.age"
    assert Bucket(storage).repositories() == keys
    assert Bucket(storage).objects("data") == {f"{key}/config": 3 for key in keys}


@pytest.mark.parametrize(
    "page",
    [b"", b"<html>Welcome</html>", b"<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>"],
)
def test_a_response_that_is_no_whole_listing_is_not_an_empty_bucket(server, page):
    server.listing = lambda _: page
    with pytest.raises(BackupError, match="list of"):
        Bucket(server.storage).repositories()


def test_a_download_that_ends_early_is_not_damage(server, monkeypatch):
    class Response(io.BytesIO):
        # The bytes that the header has announced, and that have not arrived.
        length = 5

    monkeypatch.setattr("backups.bucket.request_storage", lambda *_: Response(b"half"))
    with pytest.raises(BackupError, match="transfer"):
        Bucket(server.storage).digest("pack")
