"""Runs the shell scripts that check the packages and the Helm chart. Each script says what it checks."""
from rig import ROOT, Rig, require, require_linux, run
from rig.builds import build_image

SCRIPTS = ROOT / "tools/dist/checks"


def on_package(rig: Rig, script: object, kind: str, as_root: bool = False) -> None:
    rig.option("packages", None, "what heartwood dist --out has written; default: a new package", nargs="?")
    packages = rig.parse(runs_heartwood=False).packages
    require_linux(as_root)
    if not packages and kind == "image":
        build_image(rig)
    elif not packages:
        run(*rig.heartwood, "dist", "--only", kind, "--out", rig.directory, is_shown=True)
    run(script, packages or rig.directory, is_shown=True)


def arm64(rig: Rig) -> None:
    on_package(rig, SCRIPTS / "arm64", "tar")


def helm_pods(rig: Rig) -> None:
    on_package(rig, ROOT / "deploy/helm/check-pods", "image", as_root=True)


def helm(rig: Rig) -> None:
    rig.parse(runs_heartwood=False)
    require("git")
    run(ROOT / "deploy/helm/check", is_shown=True)


def helm_peers(rig: Rig) -> None:
    rig.parse()
    require("git")
    run(ROOT / "deploy/helm/check-peers", *rig.heartwood, is_shown=True)


def helm_rollouts(rig: Rig) -> None:
    rig.parse(runs_heartwood=False)
    run(ROOT / "deploy/helm/check-rollouts", is_shown=True)


def memory(rig: Rig) -> None:
    rig.option("megabytes", 512, "the node's memory", nargs="?")
    options = rig.parse(runs_heartwood=False)
    require_linux()
    run(SCRIPTS / "memory", *rig.heartwood, options.megabytes, is_shown=True)
