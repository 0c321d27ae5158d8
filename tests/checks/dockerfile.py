"""Builds the last commit with buildah, compares both targets with the images of heartwood dist, and runs drop-in on them.

No registry of images is asked: debootstrap and this machine's JDK 25 stand in for the base images. The build itself
downloads Debian's packages and Maven's libraries, as it does for a user.
"""
import hashlib
import json
import os
import shutil
import stat
from pathlib import Path

from rig import ROOT, Rig, checkout, require, require_linux, run
from rig.builds import require_image_jdk
from rig.image import Image

TARGETS: dict[str, list[str]] = {"image": ["--target", "server"], "redis": []}
LEFTOVERS = ["tools/target/classes/heartwood/Stale.class", "docs/examples/node_modules/stale.js", "cluster/archive-password",
             "deploy/proxy/node.key", "docs/examples/.env", "deploy/helm/heartwood/my-values.yaml"]


class Buildah:
    def __init__(self, rig: Rig) -> None:
        driver = "overlay" if run("stat", "-f", "-c", "%T", rig.directory).strip() in ("ext2/ext3", "xfs") else "vfs"
        # Its mounts end with each command.
        self.command = ["unshare", "--mount", "buildah", "--root", rig.directory / "storage", "--runroot", rig.directory / "run",
                        "--storage-driver", driver]

    def add_image(self, name: str, root: Path) -> None:
        container = run(*self.command, "from", "scratch").strip()
        run(*self.command, "copy", container, root, "/")
        run(*self.command, "commit", "--quiet", "--rm", container, f"localhost/{name}")
        shutil.rmtree(root)

    def build(self, context: Path, *options: object) -> None:
        run(*self.command, "build", "--layers", "--pull-never", "--isolation", "chroot", "--format", "docker",
            "--build-arg", "DEBIAN_IMAGE=localhost/debian", "--build-arg", "JDK_IMAGE=localhost/jdk", *options, context, is_shown=True)

    def take(self, context: Path, stage: str, folder: str, target: Path) -> Path:
        """Copies a folder out of a stage."""
        self.build(context, "--quiet", "--tag", f"localhost/{stage}", "--target", stage)
        container = run(*self.command, "from", "--pull-never", f"localhost/{stage}").strip()
        target.mkdir()
        run(*self.command, "run", "--isolation", "chroot", "--volume", f"{target}:/mnt", container, "cp", "-a", f"{folder}/.", "/mnt")
        return target


def add_stand_ins(buildah: Buildah, root: Path, jdk: Path) -> None:
    run("unshare", "--mount", "debootstrap", "--variant=minbase", "bookworm", root)
    buildah.add_image("debian", root)
    shutil.copytree(jdk, root / "opt/java/openjdk", ignore=shutil.ignore_patterns("src.zip"))
    buildah.add_image("jdk", root)


def copy_as_on_windows(clone: Path, target: Path) -> None:
    """It has CRLF, no file modes, no .git, and what earlier work has left."""
    checkout.copy(clone, target)
    for file in filter(Path.is_file, target.rglob("*")):
        file.chmod(0o755)
        if b"\0" not in (content := file.read_bytes()):
            file.write_bytes(content.replace(b"\n", b"\r\n"))
    for name in LEFTOVERS:
        (target / name).parent.mkdir(parents=True, exist_ok=True)
        (target / name).write_text("stale")


def files_of(root: Path) -> set[tuple[object, ...]]:
    """Java's archives are valid only if the jars keep their times."""
    files: set[tuple[object, ...]] = set()
    for path in root.rglob("*"):
        status = path.lstat()
        content = os.readlink(path) if path.is_symlink() else path.is_file() and hashlib.sha256(path.read_bytes()).hexdigest()
        files.add((str(path.relative_to(root)), stat.filemode(status.st_mode), status.st_uid, status.st_gid, content,
                   path.suffix == ".jar" and status.st_mtime))
    return files


def settings_of(image: Image, tag: str) -> dict[str, object]:
    """Leaves out empty fields, and what a builder notes about itself."""
    config = image.configs[tag]
    labels = {name: value for name, value in config["Labels"].items() if not name.startswith("io.buildah.")}
    return {name: value for name, value in config.items() if value and name not in ("Hostname", "Image")} | {
        "Env": sorted(config["Env"]), "Labels": labels}


def check_build(rig: Rig, buildah: Buildah, sources: Path, out: Path) -> None:
    for tag, options in TARGETS.items():
        buildah.build(sources, "--tag", f"localhost/{tag}", *options)
        (archive := out / f"heartwood-built-{tag}.tar").unlink(missing_ok=True)
        run(*buildah.command, "push", "--quiet", f"localhost/{tag}", f"docker-archive:{archive}")
    packages = buildah.take(sources, "build", "/packages", rig.directory / "packages")
    with rig.part("built") as first, rig.part("dist") as second:
        built, expected = Image(first, out), Image(second, packages)
        for tag in TARGETS:
            settings = settings_of(built, tag)
            print(json.dumps(settings))
            rig.verdict.expect(settings == settings_of(expected, tag), f"heartwood dist has other settings: {settings_of(expected, tag)}")
        files = files_of(built.root)
        differences = sorted(map(str, files ^ files_of(expected.root)))
        print(f"{len(files)} files, and {len(differences)} differences from the image of heartwood dist")
        rig.verdict.expect(not differences, f"these files differ: {differences[:10]}")
        rig.verdict.expect((built.root / "opt/java/lib/heartwood.aot").exists(), "the image has no AOT cache")


def check_windows(rig: Rig, buildah: Buildah, clone: Path) -> None:
    copy_as_on_windows(clone, windows := rig.directory / "windows")
    expected, found = (files_of(buildah.take(each, "sources", "/sources", each.with_suffix(".seen"))) for each in (clone, windows))
    print(f"{len(found)} sources from Windows, and {len(expected ^ found)} differences from those of the clone")
    shipped = [name for name in run("git", "ls-files", cwd=clone).splitlines() if name.startswith(("docs/", "deploy/")) or "/src/main/" in name]
    lacking = [name for name in shipped if not (clone.with_suffix(".seen") / name).exists()]
    rig.verdict.expect(not lacking, f".dockerignore leaves out {lacking}")
    rig.verdict.expect(expected == found, f"these sources differ on Windows: {sorted(map(str, expected ^ found))[:10]}")


def dockerfile(rig: Rig) -> None:
    rig.option("--out", None, "a folder that keeps the images, for other cases")
    rig.option("--parts", [], "of drop-in; default: all")
    rig.option("--step", 1, "as in drop-in", choices=[1, 2, 3, 4])
    options = rig.parse(runs_heartwood=False)
    require_linux(as_root=True)
    require("buildah", "debootstrap", "git", "unshare")
    os.umask(0o022)
    buildah, out = Buildah(rig), Path(options.out or rig.directory).resolve()
    out.mkdir(parents=True, exist_ok=True)
    add_stand_ins(buildah, rig.directory / "stand-in", require_image_jdk())
    run("git", "clone", "--quiet", ROOT, clone := rig.directory / "clone")
    check_build(rig, buildah, clone, out)
    check_windows(rig, buildah, clone)
    shutil.rmtree(rig.directory / "storage")  # The rig would read the logs of dpkg in it.
    run(ROOT / "tests/check", "drop-in", out, "--step", options.step, *["--parts"] * bool(options.parts), *options.parts,
        is_shown=True, env=os.environ | {"CI": "true"})  # A skip fails.
