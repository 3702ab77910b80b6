"""Groups a container's data files by the folders at which volumes could protect them."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from posixpath import dirname

from files.kinds import CODE_EXTENSIONS, DATABASE_FOLDERS, UPLOAD_EXTENSIONS, Kind
from files.layers import ContainerFiles
from model.mounts import contains_path

# If a folder contains more findings of one kind, they are merged into one finding.
MOST_FINDINGS = 10
# The limit for uploads, except in the working directory and general folders, whose subfolders are unrelated.
MOST_RELATED_UPLOADS = 3
# Folders of the file system hierarchy that are too general for a mount, even if the image has them empty.
GENERAL_FOLDERS = ("/home", "/mnt", "/opt", "/root", "/srv", "/usr", "/var", "/var/lib", "/var/www")
# A volume may cover the image's files with these extensions. Any other file may be a part of the program.
DATA_EXTENSIONS = (*UPLOAD_EXTENSIONS, ".jpg", ".jpeg", ".png", ".gif", ".webp", ".mp4", ".pdf", ".csv")
# The same beside files of other formats, which often start from a sample in the image.
SAMPLE_EXTENSIONS = (*DATA_EXTENSIONS, ".json", ".jsonl", ".md", ".txt", ".xml", ".yaml", ".yml")


@dataclass(frozen=True)
class FileFinding:
    kind: Kind
    # The database, or one of the files.
    path: str
    # Where a volume would protect it.
    folder: str
    # Whether a volume there would also cover files of the image, which releases would then not update.
    has_image_files: bool = False
    # Whether the folder may contain code.
    has_program: bool = False
    # LEGACY: whether version 0.13.0 would have let a release drop these files.
    is_newly_counted: bool = False
    # Where the node has an archive of its folder.
    archive: str = ""
    # Why its folder could not be saved.
    save_error: str = ""
    # How many findings were merged into this finding, and the first of their places.
    count: int = 1
    examples: tuple[str, ...] = ()
    # The name that Docker has generated, if the folder is an anonymous volume.
    volume: str = ""

    @property
    def is_merged(self) -> bool:
        return self.count > 1

    @property
    def is_single_file(self) -> bool:
        """Whether the finding stands only for the file at `path`, if its folder cannot get a volume."""
        return self.kind is not Kind.UPLOAD and not self.is_merged

    @property
    def must_move(self) -> bool:
        """Whether the files need a new folder, because a volume at their folder would hide the image's
        files."""
        return self.has_program or (self.has_image_files and self.kind is Kind.DATABASE)

    @property
    def can_be_copied(self) -> bool:
        """Whether a deployment can copy the files into a new volume. It copies a single file to another
        folder, but no uploads."""
        return not self.must_move or self.is_single_file

    @property
    def place(self) -> str:
        """The path that identifies these files in the label `ignore-files`. This is their folder, or the file
        itself for a single file whose folder cannot get a volume."""
        return self.path if self.must_move and self.is_single_file else self.folder


def parents_of(path: str) -> Iterator[str]:
    """Yields the folders above an absolute path, from the inside out."""
    while path != "/":
        path = dirname(path)
        yield path


def is_general(folder: str, working_dir: str) -> bool:
    return folder in GENERAL_FOLDERS or contains_path(folder, working_dir)


def mountable_parents(path: str, working_dir: str) -> Iterator[str]:
    """Yields the folders that a volume could cover, from the inside out."""
    for folder in parents_of(path):
        if is_general(folder, working_dir):
            return
        yield folder


@dataclass(frozen=True)
class Grouping:
    files: ContainerFiles
    databases: Collection[str]
    # The folders in or below which the container has written code.
    code_folders: Collection[str]
    # Its data files that are neither databases nor uploads.
    others: Collection[str]

    def findings(self, upload_paths: Iterable[str]) -> list[FileFinding]:
        """Returns the findings for the container's databases, uploads and other files, in that order. Files
        of different kinds are never merged."""
        databases = self.findings_of(Kind.DATABASE, sorted(self.databases), [])
        uploads = self.findings_of(Kind.UPLOAD, upload_paths, databases)
        others = self.findings_of(Kind.OTHER, sorted(self.others), [*databases, *uploads])
        return [*databases, *uploads, *(replace(finding, is_newly_counted=True) for finding in others)]

    def findings_of(
        self, kind: Kind, paths: Iterable[str], earlier: Sequence[FileFinding]
    ) -> list[FileFinding]:
        """Groups files of one kind into findings, each with the folder at which a volume would protect the
        files. Skips a file below a folder that is already proposed for a volume, here or in `earlier`. The
        folder of a finding with `must_move` cannot get a volume."""
        protected = {finding.folder for finding in earlier if not finding.must_move}
        findings = []
        for path in paths:
            if protected.isdisjoint(parents_of(path)):
                finding = self.finding_for(kind, path)
                findings.append(finding)
                if not finding.must_move:
                    protected.add(finding.folder)
        return self.merge_crowded(kind, findings)

    def finding_for(self, kind: Kind, path: str) -> FileFinding:
        """Returns the finding for one file, with the folder at which a volume should be mounted to protect
        it.

        If the folder also has files of the image, the finding says so, and whether they may be code.
        Except for a database, the folder is widened to the outermost parent without mounts, code or files of
        the image."""
        folder = dirname(path)
        # Redis keeps its log in a subfolder of its data.
        if folder.endswith("/appendonlydir") and not self.has_image_files(dirname(folder)):
            folder = dirname(folder)
        if folder == "/" or self.has_image_files(folder):
            return self.finding_beside_image(kind, path, folder)

        # Uploads are often sorted into subfolders, such as one for each month.
        for outer in mountable_parents(folder, self.files.working_dir) if kind is not Kind.DATABASE else ():
            if self.has_mount(outer) or outer in self.code_folders or self.has_image_files(outer):
                break
            folder = outer
        return FileFinding(kind, path, folder)

    def finding_beside_image(self, kind: Kind, path: str, folder: str) -> FileFinding:
        """Returns the finding for a file in a folder that also has files of the image."""
        if kind is not Kind.OTHER:
            has_program = contains_path(folder, self.files.working_dir) or any(
                name.endswith(CODE_EXTENSIONS) for name in self.files.image_files(folder)
            )
        elif database := self.database_folder_in_image(path):
            folder = database
            has_program = False
        else:
            has_program = not self.has_only_data(folder, SAMPLE_EXTENSIONS)
        return FileFinding(kind, path, folder, has_image_files=True, has_program=has_program)

    def database_folder_in_image(self, path: str) -> str:
        """Returns the outermost folder above a file in which the image has a database, as after the
        installation of Debian's PostgreSQL. Returns an empty string if there is none."""
        for folder in reversed(list(mountable_parents(path, self.files.working_dir))):
            for names in DATABASE_FOLDERS:
                if all(self.files.is_in_image(f"{folder}/{name}") for name in names):
                    return folder
        return ""

    def merge_crowded(self, kind: Kind, findings: Sequence[FileFinding]) -> list[FileFinding]:
        """Merges the findings of each folder that has too many to list. The deepest folders are merged first,
        so that a finding outside a crowded folder keeps its advice.

        A finding describes files outside named volumes. Each folder passes its findings up to its parent, so
        `/` ends up with the result."""
        by_folder: dict[str, list[FileFinding]] = defaultdict(list)
        for finding in findings:
            by_folder[finding.folder].append(finding)
        folders = {*by_folder, *(parent for folder in by_folder for parent in parents_of(folder))}

        for folder in sorted(folders, reverse=True):
            inside = sorted(by_folder.pop(folder), key=lambda finding: finding.path)
            are_related = kind is Kind.UPLOAD and not is_general(folder, self.files.working_dir)
            if len(inside) > (MOST_RELATED_UPLOADS if are_related else MOST_FINDINGS):
                inside = [self.merge(folder, inside)]
            by_folder[dirname(folder)] += inside
        return by_folder["/"]

    def merge(self, folder: str, findings: Sequence[FileFinding]) -> FileFinding:
        """Returns one finding that stands for all these findings in or below a folder."""
        kind = findings[0].kind
        extensions = SAMPLE_EXTENSIONS if kind is Kind.OTHER else DATA_EXTENSIONS
        examples = [finding.folder if kind is Kind.UPLOAD else finding.path for finding in findings]

        return replace(
            findings[0],
            folder=folder,
            has_image_files=self.has_image_files(folder),
            has_program=not self.has_only_data(folder, extensions),
            count=sum(finding.count for finding in findings),
            examples=tuple(examples[: MOST_FINDINGS if kind is Kind.DATABASE else MOST_RELATED_UPLOADS]),
        )

    def has_only_data(self, folder: str, extensions: tuple[str, ...]) -> bool:
        """Returns whether a volume at a folder would cover only the container's data, and the image's files
        with these extensions."""
        return (
            not is_general(folder, self.files.working_dir)
            and folder not in self.code_folders
            and not self.has_mount(folder)
            and all(
                path in self.databases or path in self.others or path.lower().endswith(extensions)
                for path in self.files.image_files(folder)
            )
        )

    def has_mount(self, folder: str) -> bool:
        return any(contains_path(folder, mount) for mount in self.files.mounts)

    def has_image_files(self, folder: str) -> bool:
        return any(path not in self.databases for path in self.files.image_files(folder))
