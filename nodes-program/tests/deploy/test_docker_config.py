import os

import pytest

from deploy.model.logins import docker_config_file


@pytest.mark.parametrize(("has_logged_in", "owner"), [(True, "admin"), (False, "root")])
def test_under_sudo_the_login_of_the_ssh_user_comes_first(tmp_path, monkeypatch, has_logged_in, owner):
    monkeypatch.delenv("DOCKER_CONFIG", raising=False)
    monkeypatch.setenv("SUDO_USER", "admin")
    monkeypatch.setattr("pathlib.Path.home", lambda: tmp_path / "root")
    monkeypatch.setattr(os.path, "expanduser", lambda path: path.replace("~", f"{tmp_path}/"))
    if has_logged_in:
        (tmp_path / "admin/.docker").mkdir(parents=True)
        (tmp_path / "admin/.docker/config.json").write_text("{}")

    assert docker_config_file() == tmp_path / owner / ".docker/config.json"
