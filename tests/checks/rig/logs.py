"""Finds the logs of a case, and the errors that Heartwood has written to them."""
import os
import re
from pathlib import Path

# As text and with log-format json. The errors of other programs have other shapes.
ERROR = re.compile(r'\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{3} ERROR \[|^\{"time":"[^"]*","level":"ERROR","thread"')


def logs_in(directory: Path) -> list[Path]:
    """Those of the rig's processes, and those of nodes that a tool has started. RocksDB's data ends with .log too."""
    return sorted(Path(folder, name) for folder, _, names in os.walk(directory) for name in names
                  if name.endswith(".log") and (Path(folder) == directory or name.startswith("node")))


def errors_in(log: Path) -> list[str]:
    with open(log, errors="replace") as lines:
        return [line.rstrip() for line in lines if ERROR.search(line)]
