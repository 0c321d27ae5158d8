"""Names and copies the sources of a checkout, with its uncommitted changes."""
import fnmatch
import hashlib
import os
import shutil
import subprocess
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Optional

from rig import Skipped, run

DIGITS = 12


def copy(root: Path, target: Path) -> None:
    if not (root / ".git").exists():
        raise Skipped("it needs a git clone")
    for name in run("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", cwd=root).split("\0"):
        if (root / name).is_file():
            (target / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(root / name, target / name)


def describe(root: Path) -> str:
    """Other sources get another name."""
    try:
        commit = _git(root, "rev-parse", "HEAD")[:DIGITS]
        changed = _git(root, "diff", "HEAD", "--name-only", "--no-renames", "-z") + _git(root, "ls-files", "--others", "--exclude-standard", "-z")
    except (OSError, subprocess.CalledProcessError):
        ignored = (root / ".gitignore").read_text().splitlines() if (root / ".gitignore").exists() else []
        return f"unknown, files {_digest(root, _files_in(root, ['.git', 'target', *ignored]))}"
    files = [root / name for name in changed.split("\0") if name]
    return f"{commit}, dirty {_digest(root, files)}" if files else commit


def commit_count(root: Path) -> Optional[int]:
    """Returns None if the checkout lacks its history."""
    try:
        is_shallow = _git(root, "rev-parse", "--is-shallow-repository").strip() == "true"
        return None if is_shallow else int(_git(root, "rev-list", "--count", "HEAD"))
    except (OSError, subprocess.CalledProcessError):
        return None


def _git(root: Path, *words: str) -> str:
    # With --git-dir, git does not search the folders above an unpacked archive.
    return os.fsdecode(subprocess.run(["git", "--git-dir=.git", *words], cwd=root, capture_output=True, check=True).stdout)


def _files_in(folder: Path, ignored: list[str]) -> Iterator[Path]:
    for path in folder.iterdir():
        if not any(fnmatch.fnmatch(path.name, pattern.rstrip("/")) for pattern in ignored):
            yield from _files_in(path, ignored) if path.is_dir() and not path.is_symlink() else [path]


def _digest(root: Path, files: Iterable[Path]) -> str:
    states = [(str(file.relative_to(root)), file.is_file() and (os.access(file, os.X_OK), hashlib.sha256(file.read_bytes()).hexdigest()))
              for file in sorted(files)]
    return hashlib.sha256(repr(states).encode()).hexdigest()[:DIGITS]
