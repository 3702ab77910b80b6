"""The asset volumes of one node, in real folders. The engine fills only an empty volume, as Docker does."""

import os
import shutil

import pytest

from files import FilesError
from files.assets import Folder, Gaps, exchange_files, files_in
from model.assets import ASSETS_OF_LABEL, VOLUME_PREFIX
from shared.engine import EngineError


class Engine:
    def __init__(self, root):
        self.root = root
        self.mounted = set()
        self.is_disk_full = False
        (root / "volumes").mkdir()

    def build(self, image, *paths):
        """Each file contains the name of its image."""
        (self.root / image).mkdir()
        for path in paths:
            (self.root / image / path).parent.mkdir(parents=True, exist_ok=True)
            (self.root / image / path).write_text(image)

    def data(self, image, service="web"):
        return self.root / "volumes" / name_of(image, service) / "_data"

    def files(self, image):
        return {path: (self.data(image) / path).read_text() for path in files_in(self.data(image))}

    def volumes(self):
        return sorted(name.removeprefix(VOLUME_PREFIX) for name in os.listdir(self.root / "volumes"))

    def describe(self, name):
        data = self.root / "volumes" / name / "_data"
        if not data.exists():
            raise EngineError(404, "no such volume")
        return {"Name": name, "Mountpoint": str(data), "Labels": {ASSETS_OF_LABEL: name.split(".")[1]}}

    def create(self, body):
        if not (self.root / body["Image"]).exists():
            raise EngineError(404, "No such image")
        data = self.root / "volumes" / body["HostConfig"]["Mounts"][0]["Source"] / "_data"
        data.mkdir(parents=True, exist_ok=True)
        if self.is_disk_full:
            (data / "half").touch()
            raise EngineError(500, "no space left on device")
        if not os.listdir(data):
            shutil.copytree(self.root / body["Image"], data, symlinks=True, dirs_exist_ok=True)
        return {"Id": "container"}

    def ask(self, method, path, body=None, **_):
        kind, _, name = path[1:].partition("/")
        if kind == "containers":
            return self.create(body) if method == "POST" else None
        if not name:
            unused = set(os.listdir(self.root / "volumes")) - self.mounted
            return {"Volumes": list(map(self.describe, unused))}
        if method == "DELETE" and name in self.mounted:
            raise EngineError(409, "volume is in use")
        return self.describe(name) if method == "GET" else shutil.rmtree(self.root / "volumes" / name)


def name_of(image, service="web"):
    return f"{VOLUME_PREFIX}{service}.{image}"


def exchange(*images, service="web"):
    return exchange_files([Folder(service, "/assets", {name_of(image, service): image for image in images})])


@pytest.fixture
def engine(tmp_path, monkeypatch):
    engine = Engine(tmp_path)
    for module in ("files.assets", "files.images"):
        monkeypatch.setattr(f"{module}.ask", engine.ask)
    return engine


def test_each_version_gets_the_other_files_and_its_own_files_win(engine):
    engine.build("a", "app-a.css", "old/logo-a.png", "robots.txt", "main.js", "main.js.gz")
    engine.build("b", "app-b.css", "app-b.css.gz", "robots.txt", "main.js")
    (engine.root / "a/old").chmod(0o750)

    for _ in range(2):
        assert exchange("b", "a") == Gaps([], [])
        both = {"app-a.css": "a", "old/logo-a.png": "a", "app-b.css": "b", "app-b.css.gz": "b"}
        assert engine.files("a") == {**both, "robots.txt": "a", "main.js": "a", "main.js.gz": "a"}
        assert engine.files("b") == {**both, "robots.txt": "b", "main.js": "b"}
    assert (engine.data("b") / "old").stat().st_mode & 0o777 == 0o750


def test_no_manifest_is_shared(engine):
    manifests = [
        ".manifest.json",
        f".sprockets-manifest-{'5e' * 16}.json",
        f"manifest-{'5e' * 16}.json",
        ".vite/manifest.json",
        "manifest.json",
        "manifest.json.gz",
        "mix-manifest.json",
        "staticfiles.json",
    ]
    assets = [f"manifest-{'5e' * 32}.js", "manifest-5e5e5e5e.json", "id/_buildManifest.js"]
    engine.build("a", *manifests, *assets)
    engine.build("b", "b.css")

    exchange("b", "a")
    assert engine.files("b").keys() == {"b.css", *assets}


def test_files_and_volumes_do_not_pile_up_over_releases(engine):
    engine.build("other", "other.css")
    exchange("other", service="admin")
    engine.mounted.add(name_of("0"))
    release_all(engine, 9)

    assert styles_of(engine, "8") == "345678"
    assert engine.volumes() == ["admin.other", "web.0", "web.7", "web.8"]


def release_all(engine: Engine, count: int) -> None:
    for number in range(count):
        engine.build(str(number), f"{number}.css")
        exchange(str(number), str(max(0, number - 1)))


def styles_of(engine: Engine, image: str) -> str:
    return "".join(sorted(path.removesuffix(".css") for path in engine.files(image)))


def test_failed_releases_displace_no_version_that_was_live(engine: Engine) -> None:
    release_all(engine, 6)
    for image in "abcdef":
        engine.build(image, f"{image}.css")
        exchange(image, "5")
    assert styles_of(engine, "5") == "012345def"

    engine.build("6", "6.css")
    exchange("6", "5")
    assert styles_of(engine, "6") == "123456"


def test_a_version_that_was_rolled_back_counts_as_recent(engine: Engine) -> None:
    release_all(engine, 8)
    exchange("6", "7")
    assert styles_of(engine, "6") == "234567"

    engine.build("8", "8.css")
    exchange("8", "6")
    assert styles_of(engine, "8") == "345678"


def test_a_file_stays_for_five_versions_after_the_last_image_that_had_it(engine: Engine) -> None:
    for number in range(9):
        engine.build(str(number), f"{number}.css", *["logo.png"] * (number < 3))
        exchange(str(number), str(max(0, number - 1)))
        assert engine.files(str(number)).get("logo.png") == (str(min(number, 2)) if number < 8 else None)


def test_a_listed_file_that_was_never_linked_is_not_passed_on(engine: Engine) -> None:
    engine.build("host", "secret")
    engine.build("a", "packs/secret", "a.css")
    engine.build("b", "b.css")
    (engine.root / "b/packs").symlink_to(engine.root / "host")
    engine.build("c", "c.css")

    exchange("b", "a")
    exchange("c", "b")
    assert styles_of(engine, "c") == "abc"


def test_files_do_not_pile_up_over_failed_releases(engine):
    engine.build("live", "live.css", "common.js")
    for number in range(6):
        engine.build(str(number), f"{number}/app.css", "common.js", "vendor.js")
        exchange(str(number), "live")

    recent = map(str, range(3, 6))
    assert set(os.listdir(engine.data("live"))) == {"live.css", "common.js", "vendor.js", *recent}


def test_a_symbolic_link_of_an_image_is_never_followed(engine):
    engine.build("host", "secret")
    engine.build("a", "packs/a.js", "name/a.js")
    engine.build("b", "b.css", "name")
    (engine.root / "b/packs").symlink_to(engine.root / "host")
    (engine.root / "b/link").symlink_to(engine.root / "host/secret")

    exchange("b", "a")
    assert os.listdir(engine.root / "host") == ["secret"]
    assert engine.files("a").keys() == {"packs/a.js", "name/a.js", "b.css"}


def test_a_volume_that_docker_has_not_filled_gets_no_files(engine):
    engine.build("a", "a.css")
    engine.build("empty")

    assert exchange("b", "empty", "a") == Gaps([name_of("b")], [name_of("empty")])
    assert engine.files("empty") == {}

    engine.build("b", "b.css")
    exchange("b", "a")
    assert engine.files("b").keys() == {"a.css", "b.css"}


def test_a_damaged_list_is_an_error_that_a_deployment_expects(engine):
    engine.build("a", "a.css")
    exchange("a")
    engine.data("a").with_name("borrowed.json").write_text("{")

    with pytest.raises(FilesError, match="is damaged"):
        exchange("a")


def test_a_volume_that_is_filled_in_part_is_removed(engine):
    engine.build("a", "a.css")
    engine.is_disk_full = True

    with pytest.raises(EngineError, match="no space"):
        exchange("a")
    assert engine.volumes() == []


def fill_in_part(engine: Engine) -> None:
    """Leaves a volume with one complete file, and one file that is cut short."""
    engine.build("new", "a.css", "js/a.js", "js/b.js", "fonts/a.woff")
    (engine.data("new") / "js").mkdir(parents=True)
    (engine.data("new") / "a.css").write_text("new")
    (engine.data("new") / "js/a.js").write_text("n")


@pytest.mark.parametrize("is_mounted", [False, True])
def test_a_volume_whose_filling_was_interrupted_is_completed(engine: Engine, is_mounted: bool) -> None:
    fill_in_part(engine)
    if is_mounted:
        engine.mounted.add(name_of("new"))

    assert exchange("new") == Gaps([], [])
    assert engine.files("new") == dict.fromkeys(["a.css", "js/a.js", "js/b.js", "fonts/a.woff"], "new")
    assert engine.volumes() == ["web.new"]


def test_a_mounted_volume_is_not_marked_as_complete_on_a_full_disk(engine: Engine) -> None:
    fill_in_part(engine)
    engine.mounted.add(name_of("new"))
    engine.is_disk_full = True

    assert "no space" in exchange("new").incomplete[name_of("new")]
    assert os.listdir(engine.data("new").parent) == ["_data"]
    assert engine.volumes() == ["web.new"]


def test_a_complete_file_of_a_mounted_volume_is_not_replaced(engine: Engine) -> None:
    fill_in_part(engine)
    engine.mounted.add(name_of("new"))
    inode = (engine.data("new") / "a.css").stat().st_ino

    exchange("new")
    assert (engine.data("new") / "a.css").stat().st_ino == inode


def test_a_mounted_volume_is_not_marked_as_complete_without_its_image(engine: Engine) -> None:
    fill_in_part(engine)
    engine.mounted.add(name_of("new"))
    shutil.rmtree(engine.root / "new")

    assert exchange("new") == Gaps([name_of("new")], [])
    assert os.listdir(engine.data("new").parent) == ["_data"]
