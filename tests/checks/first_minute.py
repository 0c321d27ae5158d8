"""The image's AOT cache: the CPU time of a node's first minute with it, and that it does no harm where it does not fit.

The CPU time includes the JIT compiler and the launcher. Busy polling is off, because it would count as work.
"""
import platform
import re
import shutil
import statistics
from pathlib import Path
from typing import Optional

from rig import Process, Rig, require, run
from rig.builds import require_image_jdk
from rig.clients import bullmq_command
from rig.image import NO_COMMAND, Host, isolated_image, parse_with_packages
from rig.servers import start_server

FITTING: list[dict[str, str]] = [
    {}, {"HEARTWOOD_MEMORY": "384m", "HEARTWOOD_OPTS": "-XX:TieredStopAtLevel=1"}, {"HEARTWOOD_MEMORY": "64g"}]
OTHER_FLAGS = ["-Xmx40g", "-XX:+UseZGC", "-XX:+UseSerialGC", "-XX:+UseParallelGC", "-XX:+UseShenandoahGC", "-XX:G1HeapRegionSize=32m",
               "-XX:+UseCompactObjectHeaders", "--add-opens=java.base/java.lang=ALL-UNNAMED", "-Xshare:off"]
JVM_LINE = re.compile(r"(?m)^(\[[\d.]+s\]|OpenJDK|WARNING:).*")


def empty_volume(rig: Rig) -> Path:
    shutil.rmtree(volume := rig.directory / "volume", ignore_errors=True)
    volume.mkdir()
    return volume


def measure(host: Host, jobs: int) -> tuple[float, float]:
    form = NO_COMMAND._replace(environment={"HEARTWOOD_MEMORY": "1g", "HEARTWOOD_BUSY_POLL_US": "0", "HEARTWOOD_OPTS": ""})
    with host.running(empty_volume(host.rig), form) as node:
        assert host.clients(form)().set("first", "write")
        start = node.cpu_seconds()
        run(*host.machine.prefix, *bullmq_command(), "flow", form.port, jobs)
        return start, node.cpu_seconds() - start


def uses_cache(node: Process) -> bool:
    return "heartwood.aot" in Path(f"/proc/{node.pid}/maps").read_text()


def serve(host: Host, variables: dict[str, str], command: str = "") -> bool:
    """Returns whether the node has used the cache."""
    form, volume = NO_COMMAND._replace(environment={"HEARTWOOD_OPTS": ""} | variables, command=command), empty_volume(host.rig)
    with host.running(volume, form) as node:
        assert host.clients(form)().eval("return redis.call('incr', 'n')", 0) == 1
        tool = host.shell(volume, form, "heartwood cli GET n")
        assert tool.stdout == "1\n", tool
        assert not (line := JVM_LINE.search(node.log.read_text() + tool.stderr)), line
        print(f"ok: {'with' if uses_cache(node) else 'without'} the cache: {command or variables}", flush=True)
        return uses_cache(node)


def check_misfits(host: Host) -> None:
    for variables in FITTING:
        assert serve(host, variables), "the cache should fit"
    serve(host, {}, "sh -c 'cd /etc/redis && redis-server --dir /data'")
    for flag in OTHER_FLAGS:
        serve(host, {"HEARTWOOD_OPTS": flag})
    serve(host, {"JAVA_TOOL_OPTIONS": "-XX:+UseZGC"})
    assert not serve(host, {"_JAVA_OPTIONS": "-Xshare:off"})
    for name in "HEARTWOOD_OPTS", "JAVA_TOOL_OPTIONS":
        assert serve(host, {name: "-XX:MaxRAMFraction=2 -XX:-UseBiasedLocking"}), "flags of JDK 17 should be ignored"
    (host.image.root / "opt/heartwood/lib/heartwood.jar").touch()  # Some builders set all times.
    assert not serve(host, {})


def check_old_processor(host: Host) -> None:
    """The emulator has no AVX or SVE. It runs Java through a script, which takes the place of the image's program."""
    processor = {"x86_64": "Nehalem", "aarch64": "cortex-a53"}[platform.machine()]
    require(emulator := f"qemu-{platform.machine()}")
    rig, root = host.rig, host.image.root
    (java := rig.directory / "emulated/bin/java").parent.mkdir(parents=True)
    java.write_text(f'#!/bin/sh\nexec {emulator} -cpu {processor} "{root}/opt/java/bin/java" "$@"\n')
    java.chmod(0o755)
    (rig.directory / "emulated/lib").symlink_to(root / "opt/java/lib")
    node = start_server(rig, "emulated-node", program=[
        "env", "-C", f"{root}/data", f"JAVA_HOME={java.parents[1]}", "HEARTWOOD_MEMORY=512m",
        "HEARTWOOD_OPTS=-Xlog:aot+codecache+init=debug", f"{root}/opt/heartwood/bin/heartwood", "server"])
    assert node.client().eval("for i = 1, 100 do redis.call('zadd', 'z', i / 3, i) end return redis.call('zcard', 'z')", 0) == 100
    assert uses_cache(node.process) and "AOT Code Cache is empty" in node.process.log.read_text()
    node.process.kill()
    print(f"ok: the cache has no machine code, and works on an emulated {processor}")


def isolated_host(rig: Rig, packages: Optional[str]) -> Optional[Host]:
    """Only the run inside the private network gets the host."""
    if not packages:
        require_image_jdk()
    image = isolated_image(rig, packages)
    return Host(rig, image, 1) if image else None


def first_minute(rig: Rig) -> None:
    rig.option("--rounds", 3, "each with a new node")
    rig.option("--jobs", 9000, "of BullMQ, in each round")
    options = parse_with_packages(rig)
    if host := isolated_host(rig, options.packages):
        start, jobs = map(statistics.median, zip(*(measure(host, options.jobs) for _ in range(options.rounds))))
        print(f"medians of CPU time: {start:.2f} s to the first write, and {jobs:.2f} s for {options.jobs:,} jobs")


def aot_cache(rig: Rig) -> None:
    if host := isolated_host(rig, parse_with_packages(rig).packages):
        check_old_processor(host)
        check_misfits(host)
