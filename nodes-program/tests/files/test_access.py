"""Which volumes a container's program is reported not to be able to write to."""

import os
from pathlib import Path

import pytest

from files import access, layers


@pytest.mark.parametrize(
    ("image_files", "proxy_volume", "is_reported"),
    [
        (["nginx/public/assets/app.css"], "shared", False),
        (["nginx/public/assets/app.css"], "other", True),
        (["nginx/public/.gitkeep"], "shared", True),
        (["nginx/public/logo.png", "php/build/logo.png"], "shared", True),
        ([], "shared", True),
    ],
)
def test_a_volume_that_shares_the_files_of_another_image_need_not_be_writable(
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    image_files: list[str],
    proxy_volume: str,
    is_reported: bool,
) -> None:
    (tmp_path / "shared").mkdir(mode=0o755)
    for file in image_files:
        (tmp_path / file).parent.mkdir(parents=True)
        (tmp_path / file).touch()

    containers = {
        f"/containers/{name}/json": {
            "Id": name,
            "State": {},
            "Config": {"User": "www-data"},
            "GraphDriver": {"Data": {"UpperDir": "", "LowerDir": str(tmp_path / name)}},
            "Mounts": [{"Name": volume, "Source": str(tmp_path / volume), "Destination": target}],
        }
        for name, volume, target in (("php", "shared", "/build"), ("nginx", proxy_volume, "/public"))
    }
    responses = {**containers, "/containers/json": list(containers.values())}
    for module in (access, layers):
        monkeypatch.setattr(module, "ask", lambda _, path: responses[path])
    status = {"Uid": [str(os.getuid() + 1)], "Gid": ["33"], "Groups": []}
    monkeypatch.setattr(access, "status_of_program", lambda _: status)

    assert list(access.access_of("php", [], ["/build"]).unwritable) == (["/build"] if is_reported else [])
