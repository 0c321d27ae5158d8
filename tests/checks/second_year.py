"""Operates init's cluster with the commands of the manual, while a client writes through HAProxy."""
from __future__ import annotations

import json
import os
import re
import shlex
import shutil
import signal
import ssl
import time
import urllib.error
import urllib.parse
import urllib.request
from pathlib import Path
from typing import Any

import redis

from rig import ROOT, Rig, require, require_linux, run
from rig.manual import NGINX, Operator, blocks, commands
from rig.network import create_network, is_isolated, run_isolated
from rig.writer import Writer

# The manual's addresses. They exist only in the private network.
SHARED, FIRST, DEAD, LEARNER = "10.0.0.10", "10.0.0.1", "10.0.0.3", "10.0.0.21"
PORT, ADMIN_PORT = 6379, 6382

STEPS = ["nginx", "renewal", "new-ca", "rotation", "lost-password", "learner", "replacement", "undo", "defrag", "restore"]
STEPS_THAT_STOP_NODES = ["lost-password", "replacement", "restore"]
WRITES_PER_CONNECTION = 20


def second_year(rig: Rig) -> None:
    rig.option("packages", None, "what heartwood dist --out has written; default: a new tarball", nargs="?")
    rig.option("--steps", STEPS, "what follows the start of nodes, archive, HAProxy and Prometheus", choices=STEPS, metavar="STEP")
    rig.option("--heartwood", None, "a command to use in place of the tarball", type=os.path.abspath)
    options = rig.parse(runs_heartwood=False)
    require_linux(as_root=True)
    require("unshare", "nsenter", "ip", "curl", "haproxy", "nginx", "prometheus")
    if not is_isolated():
        launcher = options.heartwood or install(rig, options.packages)
        run(launcher, "--version")  # A checkout cannot build itself without a network.
        run_isolated(rig, "second-year", "--heartwood", launcher, "--steps", *options.steps)
        return
    create_network(SHARED)
    os.environ["PATH"] = os.path.dirname(options.heartwood) + os.pathsep + os.environ["PATH"]
    assert shutil.which("heartwood") == options.heartwood, "the command must be named heartwood"
    os.environ.setdefault("HEARTWOOD_OPTS", "-Xmx512m")  # The nodes share one machine's memory.
    year = Year(rig)
    for step in ["first-day", *(step for step in STEPS if step in options.steps)]:
        began = time.monotonic()
        print(step)
        getattr(year, step.replace("-", "_"))()
        year.expect_all_well()
        errors, year.writer.errors = year.writer.errors, []
        assert not errors or step in STEPS_THAT_STOP_NODES, f"the client has noticed {step}: {errors[:5]}"
        print(f"  {time.monotonic() - began:.0f} s, {len(errors)} errors, none of {len(year.acknowledged)} writes lost")


def install(rig: Rig, packages: str | None) -> str:
    if not packages:
        run(*rig.heartwood, "dist", "--only", "tar", "--out", rig.directory, is_shown=True)
    [tarball] = Path(packages or rig.directory).glob("heartwood-*.tar.gz")
    run("tar", "-xzf", tarball, "-C", rig.directory, "--strip-components", 1)
    return str(rig.directory / "bin/heartwood")


class Year(Operator):
    """The steps. Clients, HAProxy and Prometheus have their own copies of the CA and of their secrets."""

    def __init__(self, rig: Rig) -> None:
        super().__init__(rig)
        self.ca = str(rig.directory / "ca.crt")
        self.app_password = "first"
        self.acknowledged: list[int] = []

    def first_day(self) -> None:
        self.run(commands("start/secured-cluster.md", "On three machines")[0])
        self.hand_out("ca.crt")
        self.hand_out("admin-token")
        for host in self.hosts():
            self.start_node(host)
        self.await_ready(*self.hosts())
        for user in "app", "billing":
            self.call("ACL", "SETUSER", user, "on", ">first", "~*", "+@read", "+@write", "+@connection")
        self.start_archive()
        for file in "proxy/haproxy.cfg", "monitoring/alerts.yml":
            shutil.copy(ROOT / "deploy" / file, self.rig.directory)
        [scraping] = blocks("operate/monitoring.md", "Prometheus and Grafana", "yaml")
        (self.rig.directory / "prometheus.yml").write_text("global: { scrape_interval: 3s }\n" + scraping)
        self.follow("operate/monitoring.md", "Prometheus and Grafana")
        self.follow("operate/proxies.md", "One address with HAProxy")
        self.await_log("haproxy", "Loading success", 0)
        self.writer = Writer(self.rig, self.write, 0.1)
        assert "warnings" in json.loads(self.run(commands("operate/monitoring.md", "Who may ask")[0]))
        self.follow("operate/monitoring.md", "Hot keys")

    def nginx(self) -> None:
        self.run(f"heartwood certs --ca cluster --out ops {SHARED}")
        recipe = (ROOT / "deploy/proxy/nginx.conf").read_text()
        recipe = re.sub(r"/etc/ssl/private/[^;]*", "ops/node.key", re.sub(r"/etc/ssl/certs/[^;]*", "ops/node.crt", recipe))
        (self.rig.directory / "nginx.conf").write_text(NGINX % recipe)
        self.run('nginx -e stderr -p "$PWD" -c nginx.conf &')
        for path in "v1/status", "2/metrics":
            self.rig.until(path, lambda: self.get(f"https://{SHARED}/heartwood/{path}", self.secret("admin-token"))[0] == 200)
        self.daemons["nginx"].stop()

    def renewal(self) -> None:
        before = self.certificates()
        self.change_certificates(*commands("operate/certificates.md", "Renew certificates"))
        assert not before & self.certificates(), "a node has kept its certificate"

    def new_ca(self) -> None:
        old = self.secret("ca.crt")
        for block in blocks("operate/certificates.md", "Change the CA"):
            self.change_certificates(*block.splitlines())
            self.hand_out("ca.crt")
            self.reload_haproxy()
            self.daemons["archive"].kill()
            self.start_archive()
            self.writer.await_writes(5)
        assert old not in self.secret("ca.crt"), "the old CA is still trusted"

    def rotation(self) -> None:
        rotate, drop = commands("operate/passwords.md", "Rotate passwords and the token")
        for user in "admin", "archive", "app":
            file = f"{user}-password"
            old = self.app_password if user == "app" else self.secret(file)
            self.run(rotate.replace("admin-password", file))
            assert all(self.logins(user, old) + self.logins(user, self.secret(file))), f"{user} needs both passwords"
            if user == "app":
                with self.writer.paused:
                    self.app_password = self.secret(file)
            elif user == "archive":
                self.daemons["archive"].kill()
                self.start_archive()
            self.run(drop.replace("admin-password", file))
            assert not any(self.logins(user, old)), f"{user} has kept its old password"
        self.copy_to_machines("users.acl")
        old = self.secret("admin-token")
        self.run(rotate.replace("admin-password", "admin-token"))
        assert self.token_statuses(old) == self.token_statuses(self.secret("admin-token")) == {200}
        self.hand_out("admin-token")
        self.run(drop.replace("admin-password", "admin-token"))
        assert self.token_statuses(old) == {401}

    def lost_password(self) -> None:
        start, repair, *rotation = commands("operate/passwords.md", "A lost password")
        lost = self.secret("admin-password")
        (self.folder / "admin-password").unlink()
        self.daemons[FIRST].stop()
        self.run(start)
        self.await_ready(FIRST)
        assert not any(self.logins("rescue", shlex.split(start)[-2])), "rescue works from another machine"
        for line in repair, *rotation:
            self.run(line)
        assert not any(self.logins("admin", lost) + self.logins("admin", "TEMPORARY"))
        assert "rescue password" in self.run(commands("operate/monitoring.md", "In the terminal")[0])
        self.call("CONFIG", "REWRITE")
        self.copy_to_machines("users.acl")
        self.daemons[FIRST].stop()
        self.start_node(FIRST)

    def learner(self) -> None:
        self.follow("start/secured-cluster.md", "Add a learner")
        self.edit("prometheus.yml", "targets: [", f'targets: ["{LEARNER}:{ADMIN_PORT}", ')
        self.daemons["prometheus"].send_signal(signal.SIGHUP)

    def replacement(self) -> None:
        before = self.hosts()
        self.machines[DEAD].unplug()
        self.daemons[DEAD].kill()
        self.await_log("haproxy", "n3 is DOWN", self.daemons["haproxy"].log.stat().st_size)
        self.follow("start/secured-cluster.md", "Replace a dead machine")
        self.copy_to_machines("heartwood.conf")
        [new] = set(self.hosts()) - set(before)
        self.await_ready(new)
        for file in "prometheus.yml", "haproxy.cfg":
            self.edit(file, f"{DEAD}:", f"{new}:")
        self.daemons["prometheus"].send_signal(signal.SIGHUP)
        self.reload_haproxy()

    def undo(self) -> None:
        self.call("HSET", "price:1", "cents", 100)
        self.call("TIMELINE", "PIN", "good", "now")
        with self.connect(SHARED, "billing", "first") as billing:
            billing.client_setname("billing-v2-a")
            billing.hset("price:1", "cents", 0)
        self.writer.await_writes(5)
        # The cluster is not an hour old, and there is no terminal.
        output = self.run(commands("history/undo-recipes.md", "Undo one writer")[0].replace("-1h", "'#good'") + " --yes")
        assert self.call("HGET", "price:1", "cents") == "100", output
        self.run(re.findall("heartwood rewind .* --only-rewound.*", output)[-1] + " --yes")
        assert self.call("HGET", "price:1", "cents") == "0", "the printed command has not undone the undo"

    def defrag(self) -> None:
        self.follow("operate/disk-space.md", "Giving free space back")

    def restore(self) -> None:
        backup, verify = commands("operate/backup.md", "Back up to a file")
        self.run(backup)
        self.run(verify)
        with self.writer.paused:  # Writes after the archive's last upload would be lost with the disks.
            self.await_archive()
            for name in "archive", *self.hosts():
                self.daemons[name].kill()
        for host in self.hosts():
            shutil.rmtree(self.machines[host].home)
        shutil.move(self.rig.directory / "archive", self.machine(FIRST).home)
        self.follow("operate/restore.md", "A cluster of several nodes")
        voters = [host for host in self.hosts() if host != LEARNER]
        for host in voters[1:]:
            self.start_node(host)
        self.await_ready(*voters)
        if LEARNER in self.hosts():
            self.run(f"heartwood init --cluster-dir cluster --replace {LEARNER} {LEARNER}")
            self.start_node(LEARNER)
        self.start_archive()

    def expect_all_well(self) -> None:
        self.await_ready(*self.hosts())
        began = time.time()
        self.writer.await_writes(5)
        expected = set(self.acknowledged)
        for host in self.hosts():
            lost = expected - set(map(int, self.call("SMEMBERS", "numbers", host=host)))
            assert not lost, f"{host} lacks {len(lost)} acknowledged writes"
        members = [dict(zip(member[::2], member[1::2])) for member in self.call("RAFT", "MEMBERS")]
        assert sorted((member["host"], member["vote"]) for member in members) == [
            (host, "learner" if host == LEARNER else "voter") for host in self.hosts()], members
        self.await_archive()
        self.rig.until("Prometheus scrapes all nodes", lambda: self.scraped_since(began) == self.hosts(), 0.5)
        status = self.run(commands("operate/monitoring.md", "In the terminal")[0])
        assert not re.search("unknown|rescue|certificate", status), status

    def write(self, turn: int) -> None:
        """Connects again and again, because an open connection survives a wrong password or certificate."""
        client = self.connect(SHARED, "app", self.app_password)
        try:
            for number in range(turn * WRITES_PER_CONNECTION, (turn + 1) * WRITES_PER_CONNECTION):
                client.sadd("numbers", number)
                self.acknowledged.append(number)
        finally:
            client.connection_pool.disconnect()

    def start_archive(self) -> None:
        self.run(commands("operate/backup.md", "Keep an archive")[0])

    def change_certificates(self, change: str, wait: str) -> None:
        self.run(change)
        self.copy_to_machines("ca.crt", "node.crt", "node.key")
        for host in self.hosts()[1:]:  # The first must notice the files by itself.
            self.daemons[host].send_signal(signal.SIGHUP)
        self.run(wait)

    def reload_haproxy(self) -> None:
        offset = self.daemons["haproxy"].log.stat().st_size
        self.daemons["haproxy"].send_signal(signal.SIGUSR2)
        self.await_log("haproxy", "Loading success", offset)

    def hand_out(self, name: str) -> None:
        os.replace(shutil.copy(self.folder / name, self.rig.directory / "draft"), self.rig.directory / name)

    def edit(self, name: str, old: str, new: str) -> None:
        file = self.rig.directory / name
        file.write_text(file.read_text().replace(old, new))

    def await_log(self, daemon: str, text: str, offset: int) -> None:
        self.rig.until(f"{daemon} logs {text}", lambda: text.encode() in self.daemons[daemon].log.read_bytes()[offset:])

    def await_ready(self, *hosts: str) -> None:
        for host in hosts:
            self.rig.until(f"{host} is ready", lambda: self.get(f"https://{host}:{ADMIN_PORT}/readyz")[0] == 200, 0.5)

    def await_archive(self) -> None:
        index = max(self.call("INFO", "raft", host=host)["raft_commit_index"] for host in self.hosts())
        self.rig.until("the archive", lambda: self.call("INFO", "persistence")["archive_last_index"] >= index, 0.5)

    def secret(self, name: str) -> str:
        return (self.folder / name).read_text()

    def certificates(self) -> set[str]:
        return {ssl.get_server_certificate((host, PORT)) for host in self.hosts()}

    def logins(self, user: str, password: str) -> list[bool]:
        def logs_in(host: str) -> bool:
            with self.connect(host, None, None) as client:
                try:
                    return bool(client.execute_command("AUTH", user, password))
                except redis.RedisError as error:
                    assert "invalid username-password" in str(error), error
                    return False

        return [logs_in(host) for host in self.hosts()]

    def token_statuses(self, token: str) -> set[int]:
        return {self.get(f"https://{host}:{ADMIN_PORT}/metrics", token)[0] for host in self.hosts()}

    def scraped_since(self, moment: float) -> list[str]:
        query = urllib.parse.quote(f'up{{job="heartwood"}} == 1 and timestamp(up) > {moment}')
        status, body = self.get(f"http://{SHARED}:9090/api/v1/query?query={query}")
        rows = json.loads(body)["data"]["result"] if status == 200 else []
        return sorted(row["metric"]["instance"].split(":")[0] for row in rows)

    def get(self, url: str, token: str = "") -> tuple[int, bytes]:
        """The status is 0 if there is no response."""
        request = urllib.request.Request(url, headers={"Authorization": f"Bearer {token}"} if token else {})
        try:
            with urllib.request.urlopen(request, timeout=15, context=ssl.create_default_context(cafile=self.ca)) as response:
                return response.status, response.read()
        except OSError as error:
            return error.code if isinstance(error, urllib.error.HTTPError) else 0, b""

    def call(self, *words: object, host: str = FIRST) -> Any:
        with self.connect(host, "admin", self.secret("admin-password")) as client:
            return client.execute_command(*words)

    def connect(self, host: str, user: str | None, password: str | None) -> redis.Redis[str]:
        return redis.Redis(host, PORT, username=user, password=password, ssl=True, ssl_ca_certs=self.ca,
                           ssl_check_hostname=True, socket_timeout=15, decode_responses=True)
