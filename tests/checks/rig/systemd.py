"""Restarts a node as systemd does with the unit of the Debian package."""
import re
import signal
import time
from collections.abc import Sequence

from rig import ROOT
from rig.servers import Node

DEFAULTS = {"StartLimitIntervalSec": "10", "StartLimitBurst": "5"}
UNIT = DEFAULTS | dict(re.findall(r"(?m)^(\w+)=(.*)", (ROOT / "tools/dist/src/main/deb/heartwood.service").read_text()))
FINAL_CODES = {0, -signal.SIGHUP, -signal.SIGINT, -signal.SIGTERM, -signal.SIGPIPE,
               *map(int, f"{UNIT['SuccessExitStatus']} {UNIT['RestartPreventExitStatus']}".split())}


class Service:
    """The check fails where systemd would leave the node stopped."""

    def __init__(self, node: Node, program: Sequence[str]) -> None:
        assert UNIT["Restart"] == "on-failure"
        self.node, self.program = node, program
        self.starts: list[float] = []
        self.due: float | None = 0
        self.supervise()

    def supervise(self) -> None:
        """Must be called often."""
        now, node = time.monotonic(), self.node
        if self.due is None and (code := node.process.poll()) is not None:
            assert code not in FINAL_CODES, f"systemd does not restart {node.name} after exit code {code}"
            node.process.kill()
            self.due = now + float(UNIT["RestartSec"])
        elif self.due is not None and now >= self.due:
            recent = sum(now - start < float(UNIT["StartLimitIntervalSec"]) for start in self.starts)
            assert recent < int(UNIT["StartLimitBurst"]), f"{node.name} has reached systemd's start limit"
            node.start(program=self.program)
            node.process.is_watched = False
            self.starts.append(now)
            self.due = None
