"""Installs Heartwood outside the checkout, and follows the README's failover and undo. Only ports and the folder differ."""
import re
import shlex
from pathlib import Path

from rig import ROOT, Rig, require_linux, run
from rig.manual import blocks

SOURCES = ["tarball", "git"]
README_BASE_PORT = 7000


def readme(rig: Rig) -> None:
    rig.option("--sources", SOURCES, "git clones and builds the last commit", choices=SOURCES)
    options = rig.parse()
    require_linux()
    for source in options.sources:
        home = rig.directory / source
        if source == "git":
            run("git", "clone", "--quiet", "--depth", 1, ROOT.as_uri(), home)
        else:
            run(*rig.heartwood, "dist", "--only", "tar", "--out", rig.directory / "packages")
            home.mkdir()
            run("tar", "-xf", *rig.directory.glob("packages/*.tar.gz"), "--strip-components", 1, cwd=home)
        follow(rig, home if source == "git" else home / "bin", rig.directory / f"{source}-cluster")


def follow(rig: Rig, folder: Path, cluster: Path) -> None:
    base = rig.base_port()
    [transcript] = blocks("../README.md", "Quick start", "console")
    transcript = re.sub(r"\b7\d0\d\b", lambda port: str(int(port[0]) - README_BASE_PORT + base), transcript)
    transcript = transcript.replace("cluster start", f"cluster start --base-port {base}").replace("/tmp/hw", shlex.quote(str(cluster)))
    rig.callback(lambda: cluster.exists() and run("./heartwood", "cluster", "stop", "--dir", cluster, cwd=folder))
    for step in transcript.split("$ ")[1:]:
        command, _, expected = step.partition("\n")
        if not command.startswith("rm "):  # The rig reads the logs first.
            shell = ["script", "-qe", "/dev/null", "-c"] if " cli " in command else ["sh", "-c"]  # Tables need a terminal.
            shown = re.sub(r"\x1b\[[\d;]*m", "", run(*shell, command, cwd=folder))
            print(f"$ {command}\n{shown}", end="")
            assert without_moments(expected) in without_moments(shown), f"the README has:\n{expected}"


def without_moments(text: str) -> str:
    """Revisions and times differ in each run."""
    return " ".join(re.sub(r"@\d+|\d{4}-\S+Z|(?<=3\) \(integer\) )\d+", "*", text).split())
