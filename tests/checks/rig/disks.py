"""Small disks for nodes in a Cgroup, where a tmpfs would count as the node's memory. Needs root."""
from pathlib import Path

from rig import Rig, run


def mount_ext4(rig: Rig, folder: Path, megabytes: int) -> None:
    image = rig.directory / f"{folder.name}.ext4"
    run("mkfs.ext4", "-q", "-m", 0, "-b", 4096, image, f"{megabytes}M")
    run("mount", "-o", "loop", image, folder)
    rig.callback(run, "umount", folder)
