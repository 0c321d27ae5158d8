"""Replaces Redis by the image, as a Compose file would, and compares the keys.

Real servers write the volumes, which then get the owner and the modes of Redis' image.
"""
from __future__ import annotations

import base64
import contextlib
import functools
import itertools
import os
import re
import resource
import shlex
import shutil
import statistics
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from rig import ROOT, Rig, peer, run
from rig.builds import LAST_RELEASE, RELEASE_0_7, launcher_of
from rig.image import NO_COMMAND, OPEN, PASSWORD, REDIS_USER, Form, Host, first_reply, new_volume, run_parts
from rig.keys import value_of, write_keys
from rig.servers import Node

OWNERS = {"redis": REDIS_USER, "valkey": "999:1000", "root": "0:0"}
VOLUMES = [*OWNERS, "new"]
MAX_HEALTH_CHECK_SECONDS = 0.5
MAX_NATIVE_PING_SECONDS = 0.02
BULK_KEYS = 100_000
UPGRADED = RELEASE_0_7, LAST_RELEASE

PING = f"redis-cli -a {PASSWORD} ping"
FORMS = [
    Form("redis 7.0", "aof", "redis-server --appendonly yes", "redis-cli ping", {}, None),
    Form("redis 7.0", "rdb", "--save 60 1 --loglevel warning", "redis-cli ping | grep PONG", {}, None),
    Form("redis 8.8", "rdb", """sh -c 'redis-server --requirepass "$PW"'""", 'redis-cli -a "$PW" --no-auth-warning ping',
         {"PW": PASSWORD}),
    Form("redis 8.8", "aof", "redis-server /etc/redis/redis.conf", "redis-cli -n 9 --raw incr ping", {"REDISCLI_AUTH": PASSWORD}),
    Form("valkey", "rdb", "valkey-server --save 30 1 --protected-mode no", "valkey-cli -h localhost -p 6379 ping", {}, None),
    Form("valkey", "aof", "valkey-server", "valkey-cli ping",
         {"VALKEY_EXTRA_FLAGS": f"--appendonly yes --requirepass {PASSWORD}", "VALKEYCLI_AUTH": PASSWORD}),
    Form("redis 7.0", "rdb", 'redis-server --save "" --maxmemory 256mb --maxmemory-policy allkeys-lru --databases 10'
         f" --notify-keyspace-events Ex --requirepass {PASSWORD}", f"redis-cli -u redis://default:{PASSWORD}@localhost:6379/0 ping"),
    Form("redis 8.8", "aof", f'redis-server "--appendonly yes" "--requirepass {PASSWORD}" --save --port 6380 --bind 0.0.0.0'
         " --unixsocket /data/redis.sock --unixsocketperm 770", f"redis-cli -s /data/redis.sock --pass {PASSWORD} ping", port=6380),
    Form("redis 7.0", "aof", """/bin/sh -c 'exec redis-server --appendonly yes --requirepass "$(cat /run/secrets/redis)"'""",
         'redis-cli -a "$(cat /run/secrets/redis)" ping | grep -q PONG && echo PONG'),
    Form("valkey", "aof", f"/etc/redis/redis.conf --user app on >{PASSWORD} ~* +@all", f"redis-cli --user app -a {PASSWORD} -r 1 ping"),
    NO_COMMAND,
    Form("valkey", "rdb", "", PING, {"VALKEY_EXTRA_FLAGS": f"--requirepass {PASSWORD} --log-format legacy"}),
]

OTHER_FORMS = [
    Form("redis 7.0", "aof", "", PING, {"REDIS_PASSWORD": PASSWORD}, mount="/bitnami/redis/data"),
    Form("valkey", "rdb", "/opt/bitnami/scripts/valkey/run.sh --unixsocket /tmp/s --unixsocketgroup valkey", PING,
         {"VALKEY_PASSWORD_FILE": "/run/secrets/redis", "VALKEY_AOF_ENABLED": "no"}, mount="/bitnami/valkey/data"),
    Form("redis 7.0", "aof", "", PING, {"ALLOW_EMPTY_PASSWORD": "yes"}, user="1001:0", mount="/bitnami/redis/data",
         files={"opt/bitnami/redis/mounted-etc/overrides.conf": f"requirepass {PASSWORD}"}),
    Form("redis 7.0", "aof", "", PING, {"REDIS_ARGS": f"--appendonly yes --requirepass {PASSWORD}"}),
    Form("redis 7.0", "rdb", "redis-stack-server --save 60 1", PING, files={"redis-stack.conf": f"dir /opt\nrequirepass {PASSWORD}"}),
    Form("redis 7.0", "aof", "sh -c 'cat /etc/redis/redis.conf | redis-server -'", PING),
]

# How start scripts read a secret or write a configuration. None has exec.
SECRETS = {"run/secrets/line": f"{PASSWORD}\r\n", "run/secrets/base64": base64.b64encode(PASSWORD.encode()).decode(),
           "run/secrets/env": f"NAME=app\nSECRET={PASSWORD}\n", "etc/redis/template": "requirepass @PW@\n",
           "etc/redis/write.sh": 'set -euo pipefail\necho "save 900 1\\nrequirepass $1" >"$(dirname "$2")/$(basename "$2")"\n'}
START_SCRIPTS = [
    r"""redis-server --requirepass "$(tr -d '\r\n' </run/secrets/line)" """,
    """redis-server --requirepass "$(head -n 1 /run/secrets/redis | xargs)" """,
    """redis-server --requirepass "$(grep ^SECRET= /run/secrets/env | cut -d= -f2-)" """,
    """redis-server --requirepass "$(awk -F= '/^SECRET/ { print $2 }' /run/secrets/env)" """,
    """set -o pipefail; p=$(cat /run/secrets/base64 | base64 -d) && redis-server --requirepass "$p" """,
    """redis-server --requirepass "$(/usr/bin/printenv PW)" """,
    r"""redis-server --requirepass "$(base64 --decode </run/secrets/base64 | head --lines=1 | tr --delete '\n')" """,
    """source /run/secrets/env\n[[ -n "$SECRET" ]]\n/usr/bin/env redis-server --requirepass "$SECRET" """,
    r"""echo "# Generated\nrequirepass $PW" >/tmp/c && redis-server /tmp/c""",
    r"""echo -e "# Generated\nrequirepass $PW" | tee /tmp/c >/dev/null; redis-server /tmp/c""",
    """cp /etc/redis/template /tmp/t && sed -i "s/@PW@/$PW/" /tmp/t && mv /tmp/t /tmp/c && redis-server /tmp/c""",
    """c=$(mktemp)\ncat >"$c" <<END\nrequirepass $PW\nEND\nchmod 644 "$c"\nredis-server "$c" """,
    """sh /etc/redis/write.sh "$PW" /tmp/c.conf && docker-entrypoint.sh /tmp/c.conf""",
]

# Redis' client must do with these what Heartwood's does. The password is in REDISCLI_AUTH.
CLIENT_LINES = [
    "ping", f"-h localhost -p 6379 -a {PASSWORD} PING", f"-s /data/s --user default --pass {PASSWORD} --no-auth-warning ping",
    "-a '' ping", "-a wrong ping", "-e get", "get", "--no-raw mget k none", "--raw mget k none k", "keys none", "echo --pipe",
    "echo 'ü x'", "-n 3 get k", "-n 3 ping", "-n 99 ping", "-n 99 del k", f"-u redis://:{PASSWORD}@localhost/0 get k", "-u redis://localhost/99 del k",
    "-u redis://default:a%2Bpassword@localhost:6379 -a wrong get k", "-u 'redis://[::1]:6379' ping", "-p localhost:6379 ping",
    "-t 60 -r 2 ping", "--json mget k", "-x echo </run/secrets/redis", "--tls --pipe", "--version",
]


def keys_of(clients: Callable[..., Any]) -> dict[object, object]:
    """Reads with plain commands, so it shares no code with the importer's own comparison."""
    found: dict[object, object] = {}
    for database in 0, 3:
        client = clients(db=database)
        keys = set(client.scan_iter(count=10_000))
        bulk = sorted(key for key in keys if key.startswith(b"bulk:"))
        for first in range(0, len(bulk), 5000):
            found |= zip(bulk[first:first + 5000], client.mget(bulk[first:first + 5000]))
        for key in keys.difference(bulk):
            found[database, key] = value_of(client, key), client.execute_command("PEXPIRETIME", key)
    return found | {"function": clients(db=0).execute_command("FCALL", "answer", 0)}


class Volume:
    def __init__(self, rig: Rig, name: str, form: Form, bulk_keys: int = 0, owner: str = REDIS_USER) -> None:
        self.node = Node(rig, name, "--appendonly", "yes" if form.kind == "aof" else "no")
        self.path = self.node.directory
        self.path.mkdir()
        self.program = {"redis 7.0": "/usr/bin/redis-server", "redis 8.8": peer("redis", "redis-server"),
                        "valkey": peer("valkey", "valkey-server")}[form.server]
        assert form.server.replace("redis ", "v=") in run(self.program, "--version").lower(), f"{self.program} is not {form.server}"
        with self.in_redis():
            client: Any = self.node.client()
            client.execute_command("FUNCTION", "LOAD", "#!lua name=lib\nredis.register_function('answer', function() return 42 end)")
            write_keys(client, "early")
            for first in range(0, bulk_keys, 5000):
                client.mset({f"bulk:{n}": f"{n:0100}" for n in range(first, first + 5000)})
            if form.kind == "aof":
                client.save()  # An outdated dump, which Redis ignores.
                client.bgrewriteaof()
                rig.until("the rewrite", lambda: not client.info("persistence")["aof_rewrite_in_progress"])
            write_keys(client, "late")
            write_keys(self.node.client(db=3), "other")
            self.keys = keys_of(self.node.client)
            if form.kind == "rdb":
                client.save()
        run("chown", "-R", owner, self.path)
        run("chmod", "-R", "go=", *self.path.iterdir())
        self.files = {file: file.read_bytes() for file in self.path.rglob("*") if file.is_file()}

    @contextlib.contextmanager
    def in_redis(self, *flags: str) -> Iterator[None]:
        self.node.start("--save", "", *flags, program=[self.program])
        self.node.await_reply()
        yield
        self.node.process.stop()

    def expect_untouched(self) -> None:
        assert all(file.read_bytes() == content for file, content in self.files.items()), "a file of Redis has changed"
        with self.in_redis():
            assert keys_of(self.node.client) == self.keys, "Redis has other keys afterwards"


def check_form(rig: Rig, host: Host, name: str, form: Form, owner: str | None) -> None:
    """Without an owner, the volume is new."""
    volume = Volume(rig, name, form, owner=owner) if owner else None
    path = volume.path if volume else new_volume(rig, host, name)
    with host.running(path, form) as process:
        health = host.shell(path, form, form.health_check)
        assert (health.returncode, health.stdout) == (0, "1\n" if "incr" in form.health_check else "PONG\n"), health
        assert not volume or keys_of(host.clients(form)) == volume.keys, f"other keys after {form.command}"
        assert host.clients(form)().incr("new") == 1
        server = host.clients(form)().info("server")
        assert server["redis_mode"] == "standalone"
        assert form.user or Path(f"/proc/{server['process_id']}").stat().st_uid == 999, "the server does not run as user 999"
        if form.password:
            assert first_reply(host.address, form).startswith("-NOAUTH"), f"{form.command} needs no password"
        if "allkeys-lru" in form.command:
            host.rig.until("the warning about eviction", lambda: "then cache-max-bytes 256mb" in process.log.read_text())
        else:
            assert "nothing is evicted" not in process.log.read_text()
    assert host.shell(path, form, form.health_check).returncode != 0, "a stopped node is healthy"
    if volume:
        volume.expect_untouched()
    shutil.rmtree(path)
    print(f"ok: {name}, {form.kind}: {form.command or 'no command'} {' '.join([*form.environment, *form.files])}")


def check_forms(kind: str, rig: Rig, host: Host) -> None:
    """Only the image changes. Each kind of volume begins at another form."""
    assert rig.options
    step = rig.options.step
    for number, form in list(enumerate(FORMS))[VOLUMES.index(kind) % step::step]:
        server = {"valkey": "valkey", "redis": form.server.replace("valkey", "redis 7.0")}.get(kind, form.server)
        check_form(rig, host, f"{kind}-volume-{number}", form._replace(server=server), OWNERS.get(kind))


def check_plain_tag(rig: Rig, host: Host) -> None:
    for number, form in enumerate(FORMS[:-2]):
        check_form(rig, host, f"plain-tag-{number}", form.for_plain_tag([REDIS_USER, "redis", "valkey", "0:0"][number % 4]), REDIS_USER)


def check_other_images(rig: Rig, host: Host) -> None:
    for number, form in enumerate(OTHER_FORMS):
        check_form(rig, host, f"other-image-{number}", form, "1001:0" if "bitnami" in form.mount else "0:0")
    code, output = host.to_end(new_volume(rig, host, "refused"), NO_COMMAND._replace(environment={"REDIS_TLS_ENABLED": "yes"}))
    assert code == 2 and "REDIS_TLS_ENABLED" in output, output


def check_addresses(rig: Rig, host: Host) -> None:
    """Both ends of the private bridge get further addresses. A client uses the one in its server's subnet."""
    for subnet in "192.0.2.{}/24", "2001:db8::{}/64 nodad", "fd77::{}/64 nodad":
        run("ip", "address", "add", *subnet.format(1).split(), "dev", "lan")
        run(*host.machine.prefix, "ip", "address", "add", *subnet.format(11).split(), "dev", "eth0")
    private, public = {host.address, f"::ffff:{host.address}", "fd77::11"}, {"192.0.2.11", "::ffff:192.0.2.11", "2001:db8::11"}
    volume, form = new_volume(rig, host, "addresses"), NO_COMMAND

    def admitted() -> set[str]:
        rig.until("the port on IPv6", lambda: host.listens(form.port, "fd77::11"))
        return {address for address in private | public if not first_reply(address, form).startswith("-DENIED")}

    for strict in (form._replace(command="--protected-mode yes"),
                   form._replace(command="--loglevel notice", environment={"REDIS_PASSWORD": PASSWORD})):
        with host.running(volume, strict):
            assert admitted() == set(), strict
    with host.running(volume, form):
        assert admitted() == private
        rig.until("the warning", lambda: "warning_NoPassword" in host.clients(form)().info("server"))
        rig.until("a refused address", lambda: "It has refused" in str(host.clients(form)().info("server")))
        status = host.shell(volume, form, "heartwood status").stdout
        assert "No password is in effect" in status and "HEARTWOOD_PROTECTED_MODE to no" in status, status
        host.clients(form)().config_set("requirepass", PASSWORD)
        assert admitted() == private | public
        host.clients(form._replace(password=PASSWORD))().config_set("requirepass", "")
        rig.until("the full protected mode", lambda: not admitted())
    with host.running(volume, form):
        assert admitted() == set(), "a volume that has had a password is open"
        assert "CONFIG SET requirepass" in host.shell(volume, form, "heartwood status").stdout
    print("ok: without a password, only private addresses get in, and none if a password is unused or gone")


def check_tools(rig: Rig, host: Host) -> None:
    form = NO_COMMAND
    volume = Volume(rig, "tools", form, 2500, "0:0")
    for name in "etc", "etc/passwd":
        (volume.path / f"redis-link-{Path(name).name}").symlink_to(f"/{name}")
    (volume.path / "postgres").mkdir()
    os.chown(volume.path / "postgres", 70, 70)
    with host.running(volume.path, form) as process:
        def output_of(line: str) -> str:
            result = host.shell(volume.path, form, line)
            assert result.returncode == 0, result
            return result.stdout

        assert (volume.path / "postgres").stat().st_uid == 70, "the start has taken another service's folder"
        assert "chown" not in process.log.read_text(), "the start has tried to change the read-only target of a link"
        assert set(output_of("redis-cli --scan --pattern 'bulk:*'").split()) == {key.decode() for key in host.clients(form)().keys("bulk:*")}
        assert output_of("echo 'return {KEYS[1], ARGV[1]}' >/tmp/s && redis-cli --eval /tmp/s key , value") == "key\nvalue\n"
        assert output_of("heartwood cli -x echo </proc/self/oom_score_adj").strip() == "1000", "the kernel would kill the node before a tool"
        for line in "redis-cli --rdb copy.rdb", "heartwood export -p 6379 --to export.rdb":
            output_of(line)
            assert not run("find", volume.path, "-user", 0), f"{line} has left files of root"
    with volume.in_redis("--dbfilename", "copy.rdb"):
        assert keys_of(volume.node.client) == volume.keys
    print("ok: --scan, --eval and --rdb work, and tools leave no files of root")


def check_scripts(rig: Rig, host: Host) -> None:
    def form_of(script: str) -> Form:
        """It ends with a comment and a line break, as a block of YAML may."""
        return Form("redis 7.0", "aof", shlex.join(["sh", "-ec", f"{script} --appendonly yes --loglevel warning\n  # the end\n"]), "",
                    {"PW": PASSWORD}, files=SECRETS)

    for number, script in enumerate(START_SCRIPTS):
        form = form_of(script)
        volume = Volume(rig, f"script-{number}", form)
        with host.running(volume.path, form) as process:
            assert first_reply(host.address, form).startswith("-NOAUTH"), f"{script} sets no password"
            host.clients(form)().set("last", "write")
            process.stop()
        assert "files for Redis are current" in process.log.read_text() and "not found" not in process.log.read_text()
        with volume.in_redis():
            assert volume.node.client().exists("last"), f"Redis lacks the last write after {script}"
    print(f"ok: {len(START_SCRIPTS)} start scripts set the password and stop cleanly, and Redis then has the last write")

    path = new_volume(rig, host, "no-password")
    for script, reply in (('redis-server --requirepass "$(no-such-program | cat)"', "-DENIED"), ('redis-server --requirepass "$UNSET"', ":0"),
                          ("setpriv --bounding-set -all redis-server --dir /tmp", ":0")):
        with host.running(path, form_of(script)) as process:
            assert first_reply(host.address, form).startswith(reply), script
            rig.until("the warning", lambda: ("empty password" if "requirepass" in script else "NoPassword") in process.log.read_text())
    print("ok: a missing program does not open the node, an empty password is named, and root needs no capability")

    for line in (r"""SH -c 'echo "a\tb" "$0"; echo -n "\x41\n$1"' zero one""", r"""echo 'echo "a\nb"' | SH -e""", "SH -c -- 'exit 3'",
                 r"""cd /tmp; echo 'echo $0 $#; false; echo late' >s; SH -o errexit s 'a b'; SH -n s""", "SH -uc ''; SH -c missing"):
        ours, released = (host.shell(path, form, line.replace("SH", name)) for name in ("sh", "dash"))
        assert (ours.returncode, ours.stdout) == (released.returncode, released.stdout), (ours, released)
    print("ok: sh has the options and the echo of dash")

    subcommands = re.findall(r"(?m)^### heartwood (\S+)$", (ROOT / "docs/reference/command-line.md").read_text())
    for name in set(subcommands) & {program.name for program in (host.image.root / "bin").iterdir()}:
        assert f"heartwood {name}" in host.to_end(path, form._replace(command=f"{name} --help"))[1]
        print(f"ok: the command {name} is Heartwood's, and not BusyBox's")


def check_client(rig: Rig, host: Host) -> None:
    form = Form("", "", f"--requirepass {PASSWORD} --unixsocket /data/s", "redis-cli ping", {"REDISCLI_AUTH": PASSWORD})
    volume = new_volume(rig, host, "client")
    with host.running(volume, form):
        def result_of(line: str) -> tuple[int, str, str]:
            result = host.shell(volume, form, line)
            return result.returncode, result.stdout, result.stderr.strip()

        assert "errors: 0, replies: 1000" in result_of("seq 1000 | sed 's/^/RPUSH list /' | redis-cli --pipe")[1]
        assert "has 1000 items" in result_of("redis-cli -i 0.01 --bigkeys")[1]
        host.clients(form)().set("k", "v")
        for line in CLIENT_LINES:
            results = [result_of(f"{program} {line}") for program in ("redis-cli", "heartwood redis-cli")]
            assert results[0] == results[1], (line, results)
        print(f"ok: --pipe and --bigkeys work, and {len(CLIENT_LINES)} command lines do what they do with Heartwood's client")
        # Entering the container is counted only once.
        seconds = cpu_seconds(lambda: host.shell(volume, form, "for n in $(seq 50); do sh -c 'redis-cli ping'; done | uniq")) / 50
    print(f"redis-cli ping takes {1000 * seconds:.1f} ms of CPU time, with its shell")
    rig.verdict.target(seconds < MAX_NATIVE_PING_SECONDS, "redis-cli ping takes too much CPU time")


def check_upgrade(rig: Rig, host: Host) -> None:
    """An earlier release has imported the volume. Or it has started empty, with its image's default command."""
    starts = ("redis-server", REDIS_USER), ("server", "10001:10001")
    for release, (command, owner) in itertools.product(UPGRADED, starts):
        volume = Volume(rig, f"{release}-{command}", NO_COMMAND)
        volume.node.start(program=[*launcher_of(release), command])
        volume.node.await_reply()
        if command == "redis-server":
            write_keys(volume.node.client(), "upgrade")
            volume.keys = keys_of(volume.node.client)
        volume.node.process.stop()
        run("chown", "-R", owner, volume.path)
        for form in NO_COMMAND, NO_COMMAND.for_plain_tag(owner):
            copy = rig.directory / f"{release}-{command}-{form.tag}"
            run("cp", "-a", volume.path, copy)
            with host.running(copy, form):
                assert keys_of(host.clients(form)) == volume.keys
        print(f"ok: both tags have the keys after {command} of {release}")


def check_habits(rig: Rig, host: Host) -> None:
    """An operator revokes a password, repairs the node, and goes back to Redis."""
    form = NO_COMMAND._replace(command="--aclfile users.acl", password=PASSWORD)
    volume = Volume(rig, "habits", form)
    for password in PASSWORD, "the-next":
        (volume.path / "users.acl").write_text(f"user default on >{password} ~* &* +@all\n")
        form = form._replace(password=password)
        with host.running(volume.path, form) as process:
            reply = first_reply(host.address, form, f"AUTH {PASSWORD}")
            assert reply.startswith("+OK" if password == PASSWORD else "-WRONGPASS"), reply
            write_keys(host.clients(form)(), password)
            keys = keys_of(host.clients(form))
            process.stop()
    with volume.in_redis():
        assert keys_of(volume.node.client) == keys, "Redis lacks the new keys"
    print("ok: a revoked password fails at the first connection, and a stop leaves a dump for Redis")

    shutil.rmtree(volume.path / "log")
    code, output = host.to_end(volume.path, form._replace(command="recover --salvage --dir /data --yes"))
    assert code == 0 and not run("find", volume.path, "-user", 0), output
    with host.running(volume.path, form):
        assert keys_of(host.clients(form)) == keys
        assert first_reply(host.address, form).startswith("-NOAUTH")
    print("ok: the same command starts the node after recover --salvage")


def check_first_start(rig: Rig, host: Host) -> None:
    form = FORMS[0]
    volume = Volume(rig, "large", form, BULK_KEYS)
    staging, marker = volume.path / "import.partial", volume.path / "IMPORTED"

    def has_some_keys() -> bool:
        return subprocess.run(["grep", "-rqsF", "bulk:", staging / "new/log"]).returncode == 0

    for moment, condition, pause in ("start", staging.exists, 0.01), ("middle", has_some_keys, 0.05), ("end", marker.exists, 0.001):
        process = host.start(volume.path, form)
        rig.until(f"the import's {moment}", condition, pause)
        assert not host.listens(form.port), "the port is open during the import"
        process.kill()
        assert marker.exists() == (moment == "end"), f"the kill has missed the import's {moment}"
    client = host.clients(form)
    with host.running(volume.path, form):
        assert keys_of(client) == volume.keys, "other keys after the kills"
        client().set("counter", "new")
    volume.expect_untouched()
    with host.running(volume.path, form) as process:
        assert client().get("counter") == b"new", "a second start has imported again"
        client().flushall()
        process.stop()
    with host.running(volume.path, form):
        assert client().dbsize() == 0, "a start after FLUSHALL has imported again"
    print("ok: three kills during the first start, a second start, and one after FLUSHALL")


def check_access(rig: Rig, host: Host) -> None:
    """Checks the tag without -redis."""
    for owner, advice in (REDIS_USER, f'user: "{REDIS_USER}"'), ("0:0", "chown -R 10001:10001"):
        volume = Volume(rig, f"of-{owner}", NO_COMMAND, owner=owner).path
        for form in NO_COMMAND, FORMS[1]:
            code, output = host.to_end(volume, form._replace(tag="image"))
            assert code == 1 and advice in output, output
    print("ok: a volume of another user ends the node with advice")

    volume, form = new_volume(rig, host, "new"), Form("", "", "redis-server", "redis-cli ping", {}, None, tag="image")
    with host.running(volume, form):
        reply = first_reply(host.address, form)
        assert reply.startswith("-DENIED") and "HEARTWOOD_PROTECTED_MODE=no" in reply, reply
        print("ok: without a password and the variable, another address is refused")
        seconds = statistics.median(cpu_seconds(lambda: host.shell(volume, form, form.health_check)) for _ in range(5))
    print(f"a health check takes {seconds:.2f} s of CPU time")
    rig.verdict.target(seconds < MAX_HEALTH_CHECK_SECONDS, "a health check takes too much CPU time")

    form = Form("", "", "", "", OPEN, None, tag="image")
    with host.running(new_volume(rig, host, "default"), form):
        assert host.clients(form)().config_get("save") == {"save": ""}, "it has the save points of a drop-in"
    print("ok: the default command is still heartwood server")


def cpu_seconds(health_check: Callable[[], subprocess.CompletedProcess[str]]) -> float:
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    assert health_check().stdout == "PONG\n"
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def check_salvage(rig: Rig, host: Host) -> None:
    """A tar of the running volume starts. Root salvages a damaged row through the entry point, and is killed twice."""
    form = NO_COMMAND._replace(command="redis-server --log-max-bytes 1mb --overlay-max-bytes 1mb")
    source, volume, client = rig.directory / "live", rig.directory / "untarred", host.clients(form)()
    source.mkdir()
    volume.mkdir()
    with host.running(source, form):
        client.set("bad", "a-value-that-rots")
        for number in range(100):
            client.set(f"filler{number}", os.urandom(50_000))
        client.execute_command("FUNCTION", "LOAD", "#!lua name=kept\nredis.register_function('answer', function() return 1 end)")
        write_keys(client, "kept")
        rig.until("a compacted log", lambda: client.info("raft")["raft_first_log_index"] > 10)
        client.execute_command("ACL", "SETUSER", "checkpoint")
        expected = keys_of(host.clients(form))
        run("sh", "-c", 'tar -cf - -C "$0" --exclude "SYNCED-*" . | tar -xf - -C "$1"', source, volume)
        mark = (source / "log/SYNCED-0").read_bytes()
        for _ in range(2):
            client.set("too-late", 1)
            mark = rig.until("a later sync mark", lambda: (now := (source / "log/SYNCED-0").read_bytes()) != mark and now)
        run("cp", "-p", *source.glob("log/SYNCED-*"), volume / "log")
    with host.running(volume, form) as process:
        assert keys_of(host.clients(form)) == expected
        rig.until("the standing warning", lambda: "name=Salvaged" in process.log.read_text())
    state = next(volume.glob("state/*/data.mdb"))
    state.write_bytes(state.read_bytes().replace(b"that-rots", b"that-rotp"))  # One bit would be corrected.
    (volume / "RUNNING").write_text("1 failed")  # In place of a scrub.
    code, log = host.to_end(volume, form)
    command = log.splitlines()[-1].partition("run: heartwood ")[2]
    assert code == 1 and command == "recover --salvage --dir /data" and "other node" not in log, log
    for step in "copying the intact rows", "Type yes":
        process = host.start(volume, form._replace(command=command))
        rig.until(step, lambda: step in process.log.read_text())
        process.kill()
    code, log = host.to_end(volume, form._replace(command=command + " --yes"))
    assert code == 0 and '"bad" in database 0' in log, log
    assert {path.stat().st_uid for path in volume.rglob("*")} == {999}
    with host.running(volume, form):
        assert host.clients(form)().set("bad", "a-value-that-rots", nx=True) and keys_of(host.clients(form)) == expected


def drop_in(rig: Rig) -> None:
    rig.option("--step", 1, "give a volume only every nth form; with 4, each form runs once", choices=[1, 2, 3, 4])
    parts: dict[str, Callable[[Rig, Host], None]] = {
        **{f"{kind}-volume": functools.partial(check_forms, kind) for kind in VOLUMES},
        "salvage": check_salvage, "scripts": check_scripts, "client": check_client,
        "other-images": check_other_images, "addresses": check_addresses, "tools": check_tools, "upgrade": check_upgrade,
        "habits": check_habits, "first-start": check_first_start, "plain-tag": check_plain_tag, "access": check_access}
    run_parts(rig, parts, {"upgrade": UPGRADED})
