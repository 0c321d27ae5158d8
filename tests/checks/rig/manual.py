"""Runs the commands of the manual on the machines of init's cluster, and copies files as an operator would."""
import re
import shutil
import textwrap

from rig import BOUND_SECONDS, ROOT, Process, Rig, run
from rig.network import Machine

# The rest of a configuration, around a server block of the manual.
NGINX = """daemon off; master_process off; pid nginx.pid; events {}
http { access_log off; client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
%s }"""


def blocks(page: str, heading: str, language: str = "sh") -> list[str]:
    """The code blocks of one language between a heading and the next one."""
    return [block for kind, block in all_blocks(page, heading) if kind == language]


def all_blocks(page: str, heading: str) -> list[tuple[str, str]]:
    """Each with its language."""
    section = re.search(rf"(?ms)^##+ {re.escape(heading)}\n(.*?)(?=^##|\Z)", (ROOT / "docs" / page).read_text())
    assert section, f"{page} has no heading {heading}"
    return [(kind, textwrap.dedent(block)) for kind, block in re.findall(r"(?ms)^ *```(\w+)\n(.*?)^ *```", section[1])]


def commands(page: str, heading: str) -> list[str]:
    lines = "".join(blocks(page, heading)).replace("\\\n", "").splitlines()
    assert lines, f"{page} has no command under {heading}"
    return lines


class Operator:
    """Has init's folder. A node's machine has only a copy of its own part."""

    def __init__(self, rig: Rig) -> None:
        self.rig = rig
        self.folder = rig.directory / "cluster"
        self.machines: dict[str, Machine] = {}
        self.daemons: dict[str, Process] = {}

    def hosts(self) -> list[str]:
        return sorted(file.parent.name for file in self.folder.glob("*/heartwood.conf"))

    def machine(self, host: str) -> Machine:
        if host not in self.machines:
            self.machines[host] = Machine(self.rig, host)
        machine = self.machines[host]
        if not machine.home.exists():
            shutil.copytree(self.folder / host, machine.home / "cluster" / host)
        return machine

    def copy_to_machines(self, *names: str) -> None:
        for host in self.hosts():
            for name in names:
                shutil.copy(self.folder / host / name, self.machine(host).home / "cluster" / host)

    def run(self, line: str) -> str:
        """A line that names a node's folder runs on its machine. With & it starts a daemon, named by host or program."""
        node = re.search(r"cluster/([\d.]+)/", line)
        prefix, home = (self.machine(node[1]).prefix, self.machine(node[1]).home) if node else ([], self.rig.directory)
        print(f"  {node[1] if node else ''}$ {line}")
        if not line.endswith("&"):
            return run(*prefix, "timeout", BOUND_SECONDS, "sh", "-ec", line, cwd=home)
        name = node[1] if node else line.removeprefix("heartwood ").split()[0]
        self.daemons[name] = Process(self.rig, name, *prefix, "sh", "-c", f"exec {line[:-1]}", cwd=home)
        return ""

    def follow(self, page: str, heading: str) -> None:
        for line in commands(page, heading):
            self.run(line)

    def start_node(self, host: str) -> None:
        self.run(f"heartwood server cluster/{host}/heartwood.conf &")
