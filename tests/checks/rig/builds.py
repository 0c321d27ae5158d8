"""Builds earlier releases, the image, and the Java programs among the tests."""
import atexit
import os
import shlex
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Optional

from rig import ROOT, Failed, Rig, Skipped, checkout, require, run

LAST_RELEASE = "a960094d5"  # 0.12.0
RELEASE_0_11 = "9616230e7"  # Its data has the old defaults of the mode and of +@all. It cannot share a cluster with this build.
RELEASE_0_10 = "6979ece40"  # It stores a lone * after another pattern.
RELEASE_0_9 = "9d810e45"  # It has no cache.
RELEASE_0_8 = "643af762"  # It keeps no copy of vectors.
RELEASE_0_7 = "6bc00cbd"  # It has cluster version 8 and state format 11.
RELEASE_0_6 = "cd3cf22c"
RELEASE_0_5 = "48bccfa8"
RELEASE_0_1 = "4cef067a"
BUILD_HELP = "a commit, or the path of a heartwood command"
JAVA = os.path.join(os.environ["JAVA_HOME"], "bin/java") if os.environ.get("JAVA_HOME") else "java"

_images: dict[tuple[str, ...], Path] = {}


def launcher_of(build: str) -> list[str]:
    """Returns the command of a build, which has then been compiled."""
    command = shlex.split(build)
    if not shutil.which(command[0]):
        command = [str(_sources_of(build) / "heartwood")]
    run(*command, "--version")
    return command


def _image_jdk() -> Optional[Path]:
    if given := os.environ.get("IMAGE_JAVA_HOME"):
        return Path(given)
    return next(Path("/usr/lib/jvm").glob("temurin-25-jdk*"), None)


def require_image_jdk() -> Path:
    if not (jdk := _image_jdk()):
        raise Skipped("it needs Temurin's JDK 25 in IMAGE_JAVA_HOME")
    return jdk


def build_image(rig: Rig) -> None:
    """Writes the image into the rig's folder. It gets the JDK of a release, if this machine has that.

    Training the AOT cache takes minutes, so the cases of one run share the image until a source changes.
    """
    run(*rig.heartwood, "--version")  # The usual JDK compiles.
    inputs = checkout.describe(ROOT), *map(str, rig.heartwood)
    if inputs not in _images:
        folder = tempfile.mkdtemp(prefix="heartwood-image-")
        atexit.register(shutil.rmtree, folder)
        variables = {"JAVA_HOME": str(jdk)} if (jdk := _image_jdk()) else {}
        run(*rig.heartwood, "dist", "--only", "image", "--out", folder, is_shown=True, env=os.environ | variables)
        _images[inputs] = Path(folder)
    run("cp", "-Rp", *_images[inputs].iterdir(), rig.directory)


def _sources_of(commit: str) -> Path:
    require("git", "tar", "mvn")
    if not (ROOT / ".git").exists():
        raise Skipped(f"it builds commit {commit}, so it needs a git clone")
    git = ["git", "-C", str(ROOT)]
    found = subprocess.run([*git, "rev-parse", "--quiet", "--verify", f"{commit}^{{commit}}"], capture_output=True, text=True)
    if found.returncode != 0:
        if run(*git, "rev-parse", "--is-shallow-repository").strip() == "true":
            raise Skipped(f"this shallow clone lacks commit {commit}: run git fetch --unshallow")
        raise Failed(f"{commit} is neither a program nor a commit")
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "heartwood-releases")
    sources = cache / found.stdout.strip()
    if not sources.exists():
        print(f"building {commit} in {sources}")
        cache.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=cache) as partial:
            run(*git, "archive", "--prefix=sources/", f"--output={partial}/tar", commit)
            run("tar", "-xf", "tar", cwd=partial)
            Path(partial, "sources").rename(sources)
    return sources


def maven(module: str, *arguments: str) -> None:
    """Packages a module and those that it needs, without the compiler checks.

    The launcher's build comes first, because it knows when TeaVM must run. An earlier phase than its "package" would have
    folders on the class path in place of jars, and so make Maven compile all modules again.
    """
    run(ROOT / "heartwood", "--version")
    run("mvn", "-B", "-ntp", "-Dquick", "-Dteavm.phase=none", "-pl", module, "-am", "package", *arguments, cwd=ROOT, is_shown=True)


def java_with_tests_of(module: str) -> list[str]:
    """Compiles the tests in a module's folder, and returns a java command with their class path."""
    maven(module, "-q", "-DskipTests", "dependency:build-classpath", "-Dmdep.outputFile=target/test-classpath.txt")
    target = ROOT / module / "target"
    return [JAVA, "-Xmx2g", "--add-opens=java.base/java.nio=ALL-UNNAMED", "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "-cp", f"{target}/test-classes:{target}/classes:{(target / 'test-classpath.txt').read_text()}"]
