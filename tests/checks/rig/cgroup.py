"""The memory and CPU limits of a container, in control groups of version 1 or 2. Needs root."""
import tempfile
from pathlib import Path

from rig import Rig

MOUNT = Path("/sys/fs/cgroup")
PERIOD_MICROS = 100_000


class Cgroup:
    def __init__(self, rig: Rig, megabytes: int, millicores: int) -> None:
        own = {controller: line.split(":", 2)[2][1:] for line in Path("/proc/self/cgroup").read_text().splitlines()
               for controller in line.split(":")[1].split(",")}
        self.rig, quota = rig, PERIOD_MICROS * millicores // 1000
        self.prefix: list[str] = []  # It runs a command under the limits.
        if "memory" in own:
            self._memory = self._create(MOUNT / "memory" / own["memory"], {"memory.limit_in_bytes": megabytes << 20, "memory.swappiness": 0})
            self._create(MOUNT / "cpu" / own["cpu"], {"cpu.cfs_period_us": PERIOD_MICROS, "cpu.cfs_quota_us": quota})
        else:  # In version 2, a group with processes can have no children with limits.
            self._memory = self._create(MOUNT / Path(own[""]).parent,
                                        {"memory.max": megabytes << 20, "memory.swap.max": 0, "cpu.max": f"{quota} {PERIOD_MICROS}"})

    def _create(self, parent: Path, settings: dict[str, object]) -> Path:
        group = Path(tempfile.mkdtemp(prefix="heartwood-check-", dir=parent))
        self.rig.callback(group.rmdir)
        group.chmod(0o755)
        for name, value in settings.items():
            (group / name).write_text(str(value))
        self.prefix += ["sh", "-c", 'echo 0 >"$0" && exec "$@"', str(group / "cgroup.procs")]
        return group

    def anonymous_megabytes(self) -> int:
        """The memory that the kernel cannot reclaim."""
        fields = dict(line.split() for line in (self._memory / "memory.stat").read_text().splitlines())
        return int(fields.get("anon") or fields["rss"]) >> 20
