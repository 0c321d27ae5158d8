"""The verdict of import --check must come true, and its advice must lead to a node that starts.

Each round checks a real server, stops it, and starts a node on its files. After a refusal the server comes back, and the
operator does what the check has printed. So new advice needs a line in Operator.follow, or in Operator.name_cache.
"""
from __future__ import annotations

import re
import shlex
import subprocess
from collections.abc import Sequence
from typing import Any, NamedTuple

import redis

from rig import BOUND_SECONDS, HOST, Process, Rig, peer, require
from rig.servers import attempt

MAX_ROUNDS = 4
MEMORY = "HEARTWOOD_MEMORY=1g"  # Its requests can have 26 MB.
LARGE, HALF = "x" * 30_000_000, "x" * 15_000_000
AOF, VADD = "appendonly yes", "VADD vectors VALUES 2 1 0 a"
PROGRAMS = {"6": ("redis6", "redis-server"), "8": ("redis", "redis-server"), "valkey": ("valkey", "valkey-server")}


class SetUp(NamedTuple):
    server: str
    lines: Sequence[str] = ()
    commands: Sequence[str] = ()
    refusals: int = 0  # How many starts must be refused.
    prints: str = ""  # In the first check.
    gives_config: bool = True
    login: str = ""


SET_UPS = {
    "plain-6": SetUp("6", gives_config=False, prints="lacks CLIENT NO-TOUCH"),
    "plain-7-unseen": SetUp("7", gives_config=False, prints="does not check redis.conf"),
    "cache": SetUp("8", ["maxmemory 100mb", "maxmemory-policy allkeys-lru"], prints="eviction: "),
    "volatile-cache": SetUp("valkey", ["maxmemory 1gb", "maxmemory-policy volatile-lfu"], prints="cache-evicts expiring"),
    "deleted-string": SetUp("7", [AOF], ["SET large LARGE", "DEL large"], 1),
    "deleted-string-unseen": SetUp("8", [AOF], ["SET large LARGE", "DEL large"], prints="Could not check: the append-only file",
                                   gives_config=False),
    "deleted-vectors": SetUp("8", [AOF], [VADD, "DEL vectors", "CONFIG RESETSTAT"], 1),
    "large-mset": SetUp("valkey", [AOF], ["MSET a HALF b HALF"], 1),
    "no-preamble": SetUp("6", [AOF, "aof-use-rdb-preamble no"], ["RPUSH list HALF HALF"], 1),
    "renamed": SetUp("valkey", ['rename-command FLUSHALL ""', 'rename-command FLUSHDB ""'], refusals=1),
    "renamed-unseen": SetUp("8", ['rename-command FLUSHALL ""'], refusals=1, gives_config=False),
    "valkey-exporter": SetUp("valkey", [], ["COMMANDLOG LEN slow"], prints="diagnostic commands", gives_config=False),
    "no-scripting": SetUp("8", ["user app on >secret ~* &* +@all -@scripting"], prints="+function|list", login="app:secret@"),
    "socket-only": SetUp("7", ["port 0"]),
    "idle-times": SetUp("8", [], ["OBJECT IDLETIME kept"], prints="OBJECT IDLETIME is always 0"),
    "far-database": SetUp("7", ["databases 32"], ["SET far 1", "MOVE far 20"], 1, gives_config=False),
    "vectors": SetUp("8", [], [VADD], 1),
    "large-element": SetUp("7", [], ["RPUSH list LARGE"], 1, gives_config=False),
    "large-element-of-a-cache": SetUp("7", ["maxmemory 1gb", "maxmemory-policy allkeys-lru"], ["RPUSH list LARGE"], 1,
                                      prints="may have an element that is too large"),
    "user-of-one-database": SetUp("valkey", ["user app on >secret ~* +@all db=1"], refusals=1),
    "needs-replicas": SetUp("valkey", ["replica-serve-stale-data no"], refusals=1, gives_config=False),
}


class Operator:
    """Has one folder and one redis.conf, for the server and for the node."""

    server: Process

    def __init__(self, rig: Rig, set_up: SetUp) -> None:
        self.rig, self.set_up, self.port = rig, set_up, next(rig.ports)
        self.file, self.socket, data = rig.directory / "redis.conf", rig.directory / "socket", rig.directory / "data"
        data.mkdir(mode=0o700)
        self.lines = [f"bind {HOST}", f"port {self.port}", f"unixsocket {self.socket}", f"dir {data}", *set_up.lines]
        self.client: Any = redis.Redis(unix_socket_path=str(self.socket), socket_timeout=BOUND_SECONDS)
        self.client.set_response_callback("OBJECT", int)  # Its own one needs an option of client.object.
        self.heartwood = ["env", MEMORY, *rig.heartwood]

    def write_file(self) -> None:
        self.file.write_text("".join(f"{line}\n" for line in self.lines))

    def start_redis(self) -> None:
        self.write_file()
        program = peer(*PROGRAMS[self.set_up.server]) if self.set_up.server in PROGRAMS else "/usr/bin/redis-server"
        self.server = Process(self.rig, "redis", program, self.file)
        self.rig.until("Redis", lambda: attempt(lambda: [self.client.dbsize()]))

    def send(self, line: str) -> None:
        self.client.execute_command(*({"LARGE": LARGE, "HALF": HALF}.get(word, word) for word in shlex.split(line)))

    def check(self) -> str:
        url = f"unix://{self.socket}" if "port 0" in self.lines else f"redis://{self.set_up.login}{HOST}:{self.port}"
        config = ["--config", str(self.file)] if self.set_up.gives_config else []
        done = subprocess.run([*self.heartwood, "import", "--check", url, *config], text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, timeout=BOUND_SECONDS)
        assert done.returncode == int("Found no obstacle" not in done.stdout) and "A node would" in done.stdout, done.stdout
        return done.stdout

    def try_switch(self) -> str:
        """Returns the node's refusal, or nothing once it has all keys."""
        keys = sorted(self.client.keys())
        self.server.stop()
        node = Process(self.rig, "node", *self.heartwood, "redis-server", self.file, is_watched=False)
        self.rig.until("the node's start or its end", lambda: node.poll() is not None or attempt(lambda: [self.client.dbsize()]))
        if node.poll() is None:
            assert "heartwood_version" in self.client.info("server")
            assert sorted(self.client.keys()) == keys and self.client.get("kept") == b"value"
            return ""
        node.kill()
        refusal = node.log.read_text()
        self.rig.clear_logs(of="node")
        return refusal

    def follow(self, text: str) -> set[str]:
        """Does what a text advises, in Redis and in its file. Returns the advice that it has recognized."""
        found = set()

        def says(advice: str) -> bool:
            if advice in text:
                found.add(advice)
            return advice in text

        if says("delete the keys that"):
            self.client.delete(*re.findall(r'key "(\w+)"', text))
        if says("MOVE the keys of databases above 15"):
            with redis.Redis(unix_socket_path=str(self.socket), db=int(re.findall(r"database (\d+): ", text)[0])) as far:
                for key in far.keys():
                    far.move(key, 0)
        if says("Set databases to 16"):
            self.lines = [re.sub(r"^databases .*", "databases 16", line) for line in self.lines]
        if says("the ACL rule"):
            self.lines.append("user default on nopass ~* &* +@all " + " ".join(re.findall(r"the ACL rule (-\w+)", text)))
        if says("emove this directive"):
            names = re.findall(r"(?m)(?:line \d+: '|settings: (?:the server lacks .*? after )?)([a-z-]+)[ :].*emove this directive", text)
            self.lines = [line for line in self.lines if line.split()[0] not in names]
        if says("restrict its keys instead"):
            self.lines = [re.sub(r"~\* (.*) db=\d+", r"~app:* \1", line) for line in self.lines]
        self.write_file()
        self.write_data(says("un SAVE"), says("Run BGREWRITEAOF"), "aof-use-rdb-preamble yes" in text)
        if says("To check edited settings, restart Redis"):
            self.server.stop()
            self.start_redis()
        return found

    def name_cache(self, text: str) -> dict[str, str]:
        """Gives the node the advised settings of a cache, as variables because Redis reads the file too. Returns them."""
        advice = re.search(r"settings: cache-keys (\S+) or cache-databases NUMBER, (.*?)\. All matching keys lose their history", text)
        assert advice, text
        settings = {"cache-keys": advice[1].replace("PREFIX", "page"), **dict(re.findall(r"then ([a-z-]+) (\w+)", advice[2]))}
        self.heartwood[1:1] = [f"HEARTWOOD_{name.upper().replace('-', '_')}={value}" for name, value in settings.items()]
        return settings

    def write_data(self, saves: bool, rewrites: bool, with_preamble: bool) -> None:
        if with_preamble:
            self.client.config_set("aof-use-rdb-preamble", "yes")
        if saves:
            self.client.save()
        if rewrites:
            self.client.bgrewriteaof()
            self.rig.until("the rewrite", lambda: not self.client.info("persistence")["aof_rewrite_in_progress"])


def switch_one(rig: Rig, set_up: SetUp) -> None:
    operator = Operator(rig, set_up)
    operator.start_redis()
    for line in "SET kept value", *set_up.commands:
        operator.send(line)
    report = operator.check()
    assert set_up.prints in report, report
    cache = {}
    if "eviction: " in report:
        cache = operator.name_cache(report) | {"cache-max-bytes": str(operator.client.info("memory")["maxmemory"])}
        report = operator.check()
        assert "cache-keys" not in report and "eviction: " not in report, report
    for refusals in range(MAX_ROUNDS):
        if "A node would start, as far as" in report and operator.follow(report):
            report = operator.check()
        refusal = operator.try_switch()
        assert bool(refusal) == ("A node would not start" in report), f"{report}\nThe node: {refusal or 'started'}"
        if not refusal:
            assert refusals == set_up.refusals, f"{refusals} refusals (expected: {set_up.refusals})"
            assert cache.items() <= operator.client.config_get("cache-*").items(), f"the node lacks {cache}"
            return
        operator.start_redis()
        advice = operator.follow(report)
        if "Set databases to 16" in advice:  # The start words that remedy for any directive.
            advice.add("Remove this directive")
        assert any(each in refusal for each in advice), f"the start names none of the remedies {advice}:\n{refusal}"
        report = operator.check()
    raise AssertionError(f"the advice leads to no start:\n{report}")


def switch(rig: Rig) -> None:
    rig.option("--only", list(SET_UPS), "the set-ups", choices=list(SET_UPS))
    options = rig.parse()
    require("/usr/bin/redis-server")
    for name in options.only:
        with rig.part(name) as part:
            switch_one(part, SET_UPS[name])
        print(f"ok: {name}: the node started, after {SET_UPS[name].refusals} foretold refusals", flush=True)
