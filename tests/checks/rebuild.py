"""Edits a copy of the checkout, and checks what ./heartwood builds from it and how long that takes."""
import os
import statistics
import subprocess
import time
import zipfile
from pathlib import Path

from rig import ROOT, Rig, checkout, require, run
from rig.builds import LAST_RELEASE

PARTS = ["stale", "checks", "times"]
EDITED = {"tools": "tools/Main", "server": "server/ServerNode", "server/engine": "server/command/Arguments"}
FROM_SERVER_UP = {"server", "tools", "dist", "tests"}


def rebuild(rig: Rig) -> None:
    rig.option("--parts", PARTS, "times only reports", choices=PARTS)
    rig.option("--against", LAST_RELEASE, "a commit, for times")
    rig.option("--rounds", 3, "edits of each module, for times")
    options = rig.parse(runs_heartwood=False)
    require("git", "mvn")
    rig.verdict.is_report = options.parts == ["times"]
    ours = rig.directory / "ours"
    checkout.copy(ROOT, ours)
    run("git", "clone", "--quiet", "--no-checkout", ROOT, rig.directory / "clone")
    (rig.directory / "clone/.git").rename(ours / ".git")  # A build in a clone also records its commit.
    start(ours)
    if "times" in options.parts:
        other = rig.directory / "other"
        run("git", "clone", "--quiet", "--no-checkout", ROOT, other)
        run("git", "checkout", "--quiet", options.against, cwd=other)
        start(other)
        report_times(ours, other, options.rounds)
    if "stale" in options.parts:
        check_kept_work(ours)
        check_nothing_is_stale(ours)
    if "checks" in options.parts:
        check_null_away(ours)


def start(root: Path) -> float:
    began = time.monotonic()
    run(root / "heartwood", "--version")
    return time.monotonic() - began


def failure_of(root: Path, *command: str) -> str:
    done = subprocess.run(command, cwd=root, text=True, stdin=subprocess.DEVNULL, capture_output=True)
    assert done.returncode != 0, f"{' '.join(command)} has succeeded"
    return done.stdout + done.stderr


def edit(root: Path, module: str) -> None:
    """Adds a constant, because a comment would leave the class as it is."""
    source = root / module / f"src/main/java/heartwood/{EDITED[module]}.java"
    source.write_text(source.read_text("utf-8").removesuffix("}\n") + f"  static final int EDIT_{time.time_ns()} = 0;\n}}\n", "utf-8")


def plant(root: Path, module: str, package: str, name: str, body: str = "") -> Path:
    source = root / module / f"src/main/java/heartwood/{package}/{name}.java"
    source.write_text(f"package heartwood.{package};\npublic class {name} {{ {body} }}\n")
    return source


def planted_in(root: Path, module: str) -> dict[str, bytes]:
    [path] = root.glob(f"{module}/target/*.jar")
    with zipfile.ZipFile(path) as jar:
        return {Path(name).name: jar.read(name) for name in jar.namelist() if "Planted" in name}


def report_times(ours: Path, other: Path, rounds: int) -> None:
    rows = []
    for module in EDITED:
        seconds: dict[Path, list[float]] = {ours: [], other: []}
        for root in [ours, other] * rounds:
            edit(root, module)
            seconds[root].append(start(root))
            print(f"{module}, {root.name}: {seconds[root][-1]:.1f} s")
        new, old = statistics.median(seconds[ours]), statistics.median(seconds[other])
        rows.append(f"| {module} | {new:.1f} | {old:.1f} | {new / old:.2f} |")
    print("\n| seconds after an edit in | this build | the other | ratio |\n|---|---|---|---|", *rows, sep="\n")


def check_kept_work(root: Path) -> None:
    def outputs() -> set[tuple[str, Path, int]]:
        return {(classes.parents[1].name, file, file.stat().st_mtime_ns) for classes in root.glob("**/target/classes")
                for pattern in ("*.class", "core.js") for file in classes.rglob(pattern)}

    before = outputs()
    edit(root, "server")
    start(root)
    rewritten = {module for module, _, _ in outputs() - before}
    assert "server" in rewritten and rewritten <= FROM_SERVER_UP, f"an edit in server has compiled {sorted(rewritten)}"


def check_nothing_is_stale(root: Path) -> None:
    deleted = plant(root, "tools", "tools", "PlantedDeleted", "class Inner {}")
    renamed = plant(root, "tools", "tools", "PlantedOld")
    (resource := root / "tools/src/main/resources/Planted.txt").touch()
    plant(root, "tools", "tools", "Planted", 'public static final String TEXT = "first";')
    plant(root, "tools/dist", "dist", "PlantedUser", "String text = heartwood.tools.Planted.TEXT;")
    start(root)
    assert len(planted_in(root, "tools")) == 5

    for file in deleted, renamed, resource:
        file.unlink()
    plant(root, "tools", "tools", "PlantedNew")
    start(root)
    assert (names := set(planted_in(root, "tools"))) == {"Planted.class", "PlantedNew.class"}, f"the jar has {sorted(names)}"

    os.utime(plant(root, "tools", "tools", "Planted", 'public static final String TEXT = "second";'), (1e9, 1e9))
    start(root)
    assert b"second" in planted_in(root, "tools/dist")["PlantedUser.class"], "an edit with an old time has not reached its user"

    plant(root, "tools", "tools", "Planted")
    (resource := root / "tools/dist/src/main/resources/Planted.txt").touch()
    for _ in range(2):  # The first build leaves a new jar of tools beside the old one of dist.
        assert "PlantedUser" in failure_of(root, "./heartwood", "--version")
    resource.unlink()  # So dist has the sources of its last good build again.
    plant(root, "tools", "tools", "Planted", 'public static final String TEXT = "third";')
    start(root)
    assert set(planted_in(root, "tools/dist")) == {"PlantedUser.class"}, "a resource has outlived a failed build"


def check_null_away(root: Path) -> None:
    plant(root, "server/rdb", "rdb", "Planted", "String text() { return null; }")
    start(root)
    for _ in range(2):  # The first failure has already replaced Maven's records.
        assert "[NullAway]" in failure_of(root, "mvn", "-B", "-Plong", "-pl", ":rdb", "package")
